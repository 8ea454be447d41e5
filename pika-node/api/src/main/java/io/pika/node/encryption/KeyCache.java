package io.pika.node.encryption;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of keyrings. An entry is fetched again when the cluster's key epoch has changed. If the manager does not answer, the old
 * entry stays in use, so an outage does not stop a running table. Thread-safe.
 */
final class KeyCache {
  private static final int MAX_ENTRIES = 10_000;
  /** How long a caller waits for a refresh before it uses the old entry. */
  private static final long REFRESH_WAIT_MS = 200;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * One attempt to fetch a keyring.
   *
   * @param usable the result of the call, or the previous keyring if the call is slow or fails
   */
  private record Fetch(long epoch, long startedNanos, CompletableFuture<UnwrappedKeyring> call,
      CompletableFuture<UnwrappedKeyring> usable) {
    CompletableFuture<UnwrappedKeyring> best() {
      return call.state() == Future.State.SUCCESS ? call : usable;
    }
  }

  private final LongSupplier epoch;
  private final SequencedMap<String, Fetch> entries = new LinkedHashMap<>(16, 0.75f, true);

  KeyCache(LongSupplier epoch) {
    this.epoch = epoch;
  }

  /** Refusals are not cached. The request must not block. */
  synchronized CompletableFuture<UnwrappedKeyring> get(String key,
      Supplier<CompletableFuture<UnwrappedKeyring>> request) {
    long now = epoch.getAsLong();
    Fetch last = entries.get(key);
    if (last == null) {
      return put(key, now, request.get(), null);
    }
    CompletableFuture<UnwrappedKeyring> known = last.best();
    if (!known.isDone()) {
      return known;
    }
    if (known.isCompletedExceptionally() || known.resultNow().isEmpty()) {
      return put(key, now, request.get(), null);
    }
    boolean retry = last.call.isCompletedExceptionally()
        && System.nanoTime() - last.startedNanos > RETRY_NANOS;
    return last.epoch == now && !retry ? known : put(key, now, request.get(), known.resultNow());
  }

  /** Adds a keyring that was requested in the given epoch. */
  synchronized void offer(String key, long requestEpoch, UnwrappedKeyring keyring) {
    var _ = put(key, requestEpoch, CompletableFuture.completedFuture(keyring), null);
  }

  private CompletableFuture<UnwrappedKeyring> put(String key, long requestEpoch,
      CompletableFuture<UnwrappedKeyring> call, @Nullable UnwrappedKeyring previous) {
    Fetch fetch = new Fetch(requestEpoch, System.nanoTime(), call, previous == null
        ? call
        : call.exceptionally(_ -> previous).completeOnTimeout(previous, REFRESH_WAIT_MS,
            TimeUnit.MILLISECONDS));
    entries.put(key, fetch);
    if (entries.size() > MAX_ENTRIES) {
      entries.pollFirstEntry();
    }
    return fetch.usable;
  }

  /** The predicate gets null for a keyring that has not arrived. */
  synchronized void removeIf(BiPredicate<String, @Nullable UnwrappedKeyring> unwanted) {
    entries.entrySet().removeIf(entry -> {
      CompletableFuture<UnwrappedKeyring> known = entry.getValue().best();
      return unwanted.test(entry.getKey(), known.state() == Future.State.SUCCESS ? known.resultNow() : null);
    });
  }
}
