package io.pika.node.objectstore;

import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What a storage server's checks have shown about its object store, and whether its node is ready with that. Thread-safe. */
public final class StoreHealth {
  /** Why a check has failed. */
  public enum Failure {
    /** The store does not answer, or is full. That may pass by itself. */
    OUTAGE,
    /** Such as wrong credentials, or a missing bucket. */
    MISCONFIGURED,
    /** It lacks a required behavior. */
    UNSUITABLE
  }

  private record Failed(Failure failure, String cause) {}

  private final CompletableFuture<Boolean> firstResult = new CompletableFuture<>();
  private volatile @Nullable Failed lastFailure;
  private volatile boolean passedOnce;

  public void passed() {
    passedOnce = true;
    firstResult.complete(true);
  }

  public void failed(Failure failure, String cause) {
    lastFailure = new Failed(failure, cause);
    firstResult.complete(false);
  }

  public boolean passedOnce() {
    return passedOnce;
  }

  /** Until this is true, the absence of an error says nothing about the store. */
  public boolean isChecked() {
    return firstResult.isDone();
  }

  /** Runs the listener, which must not block, once the store has passed or failed its first check. */
  public void onFirstCheck(Runnable listener) {
    var _ = firstResult.thenRun(listener);
  }

  /**
   * Blocks readiness until the store has passed its check, unless it has worked before: an outage must not hold up a restart. A serverless
   * table proves that it has, because the manager creates none on a store that fails. A marker proves only that it was reachable.
   */
  public Optional<String> readinessBlocker(Topology topology) {
    if (passedOnce) {
      return Optional.empty();
    }
    Optional<Failed> last = Optional.ofNullable(lastFailure);
    boolean hasTables = topology.tables().stream().anyMatch(Table::isServerless);
    boolean ready = last.map(failed -> switch (failed.failure()) {
      case OUTAGE -> hasTables || !topology.config().objectStoreId().isEmpty();
      case MISCONFIGURED -> hasTables;
      case UNSUITABLE -> false;
    }).orElse(hasTables);
    return ready
        ? Optional.empty()
        : Optional
            .of("the object store to pass its check" + last.map(failed -> ": " + failed.cause()).orElse(""));
  }
}
