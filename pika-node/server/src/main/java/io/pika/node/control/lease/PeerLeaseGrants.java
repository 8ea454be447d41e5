package io.pika.node.control.lease;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What this node says to leaders that the manager does not answer: go on for a moment. Until the manager asks it to withdraw that;
 * see docs/internals/replication.md. Thread-safe.
 */
public final class PeerLeaseGrants {
  private final Lease lease;
  private final LongSupplier nanoTime;
  private final Map<Integer, Long> lastNanos = new HashMap<>();
  private final Map<Integer, Long> withdrawnUntilNanos = new HashMap<>();

  /** @param lease of this node, counted on the same clock */
  public PeerLeaseGrants(Lease lease, LongSupplier nanoTime) {
    this.lease = lease;
    this.nanoTime = nanoTime;
  }

  /** Whether that node may lead for a moment longer, as far as this one is asked. */
  public synchronized boolean backs(int node) {
    Long until = withdrawnUntilNanos.get(node);
    if (!lease.mayBackOthers() || until != null && until - nanoTime.getAsLong() > 0) {
      return false;
    }
    withdrawnUntilNanos.remove(node);
    lastNanos.put(node, nanoTime.getAsLong());
    return true;
  }

  /** Backs a node no more for so long; how many milliseconds ago it did last, null: never. */
  public synchronized @Nullable Long withdraw(int node, long forMs) {
    long now = nanoTime.getAsLong();
    withdrawnUntilNanos.put(node, now + TimeUnit.MILLISECONDS.toNanos(forMs));
    Long last = lastNanos.get(node);
    return last == null ? null : TimeUnit.NANOSECONDS.toMillis(now - last);
  }
}
