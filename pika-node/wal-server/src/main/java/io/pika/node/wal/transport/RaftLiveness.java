package io.pika.node.wal.transport;

import io.pika.core.time.TimeoutClock;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether one member takes its leader, or its followers, for lost. Ratis's timeouts are fixed and count pauses, so on a busy machine all
 * members would agree that a slow leader is dead. This class only delays pre-votes and step-downs, on which safety does not depend.
 * Thread-safe.
 */
final class RaftLiveness {
  /** Below Ratis's shortest election timeout, so that it delays no election on an idle machine. */
  static final Duration LEADER_TIMEOUT = Duration.ofMillis(400);
  /** A refused connection takes less. Below the time for which a candidate waits for votes. */
  private static final long PROBE_WAIT_MS = 200;
  private static final long MAX_FOLLOWER_EXTENSION_NANOS = Duration.ofMillis(1500).toNanos();

  private final TimeoutClock clock;
  private final LongSupplier nanoTime;
  private final IntPredicate isGone;
  private final Map<Integer, Reply> replies = new ConcurrentHashMap<>();
  private volatile @Nullable Heartbeat heartbeat;
  private @Nullable Probe probe;

  /** The last request of a leader, with the extension of the leader's own timeouts. */
  private record Heartbeat(int leader, long atNanos, long extensionNanos) {}

  /** Ratis notes a reply later than this class does, and until then counts from the previous one. */
  private record Reply(long atNanos, long atRealNanos, long previousRealNanos) {}

  private record Probe(Heartbeat after, CompletableFuture<Boolean> isGone) {}

  /**
   * Knows no leader yet.
   *
   * @param nanoTime real time, as Ratis measures it
   * @param isGone asks a node, and may block; true if it has certainly stopped leading
   */
  RaftLiveness(TimeoutClock clock, LongSupplier nanoTime, IntPredicate isGone) {
    this.clock = clock;
    this.nanoTime = nanoTime;
    this.isGone = isGone;
  }

  void heardLeader(int leader, long extensionMs) {
    heartbeat = new Heartbeat(leader, clock.nanos(), TimeUnit.MILLISECONDS
        .toNanos(Math.clamp(extensionMs, 0, TimeoutClock.MAX_EXTENSION.toMillis())));
  }

  void heardReply(int node) {
    long now = nanoTime.getAsLong();
    replies.compute(node,
        (_, previous) -> new Reply(clock.nanos(), now, previous == null ? now : previous.atRealNanos));
  }

  /** Refuses to send or grant a pre-vote while the leader may be merely slow. */
  void checkPreVote(int candidate) throws IOException {
    Heartbeat last = heartbeat;
    if (last == null || last.leader == candidate) {
      return;
    }
    long overdueNanos = clock.nanos() - last.atNanos - LEADER_TIMEOUT.toNanos();
    if (overdueNanos < 0
        || (overdueNanos < Math.max(clock.extensionNanos(), last.extensionNanos) && !isKnownGone(last))) {
      throw new IOException("it still expects to hear from node " + last.leader);
    }
  }

  private boolean isKnownGone(Heartbeat last) {
    try {
      Probe current = probe(last);
      return current.isGone.get(PROBE_WAIT_MS, TimeUnit.MILLISECONDS) && current.after.equals(heartbeat);
    } catch (ExecutionException | TimeoutException unknown) {
      return false;
    } catch (InterruptedException roundIsOver) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** One at a time, on its own thread, so that it outlives the election round that asked for it. */
  private synchronized Probe probe(Heartbeat last) {
    if (probe == null
        || (probe.isGone.isDone() && !(probe.after.equals(last) && probe.isGone.getNow(false)))) {
      probe = new Probe(last,
          CompletableFuture.supplyAsync(() -> isGone.test(last.leader), Thread::startVirtualThread)
              .exceptionally(_ -> false));
    }
    return probe;
  }

  /**
   * The real time within which a leader needs replies from a majority. It reaches back to the predecessor of every reply that is recent by the
   * {@link TimeoutClock}, and no further.
   */
  Duration quorumTimeout(Duration timeout) {
    long nanos = timeout.toNanos();
    for (Reply reply : replies.values()) {
      if (!clock.hasExpired(reply.atNanos, timeout)) {
        nanos = Math.max(nanos, nanoTime.getAsLong() - reply.previousRealNanos);
      }
    }
    return Duration.ofNanos(nanos);
  }

  /** A follower sleeps through its whole timeout, which must end before a commit's does, even if the starvation ends meanwhile. */
  Duration maxFollowerTimeout(Duration timeout) {
    return timeout.plusNanos(Math.min(clock.extensionNanos() / 4, MAX_FOLLOWER_EXTENSION_NANOS));
  }

  /** Spreads the campaigns of starved members, each of which starts several threads, and gives their votes time to arrive. */
  Duration maxElectionTimeout(Duration timeout) {
    return timeout.plusNanos(clock.extensionNanos() / 4);
  }
}
