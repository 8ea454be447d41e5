package io.pika.node.control.lease;

import java.util.function.LongSupplier;

/**
 * The manager's word that nobody else leads this node's slots until the lease has run out. Counted on this node's
 * own monotonic clock from the moment the request for it was <em>sent</em>: the manager counts from when it
 * arrived, so the node always lets go first. Any thread may ask; one thread extends.
 *
 * <p>Leases have numbers: when one has run out, what comes next is another one. Who has read a number, then done something, and then
 * finds that lease still held, has done it under the lease, however long the process was stopped meanwhile.
 *
 * <p>The manager <em>grants</em> a lease for long, but it ends much earlier unless the manager answers again or another node
 * {@linkplain PeerLeaseGrants backs} this one: so a silent leader can be replaced soon, and a manager can be away for a while.
 */
public final class Lease {
  private final LongSupplier nanoTime;
  private volatile long number;
  private volatile long endNanos;
  /** By the manager's word alone; the lease ends then at the latest. Changed under this object's lock. */
  private volatile long grantEndNanos;
  private volatile long grantNanos;
  private volatile long backedNanos;
  /** Since when there is a grant, without a gap. */
  private volatile long grantedSinceNanos;
  /** Version of the topology at which this process registered; before that it leads nothing that needs a lease. */
  private volatile long registeredAt = Long.MAX_VALUE;

  /** @param nanoTime a monotonic clock in nanoseconds, such as {@link System#nanoTime} */
  public Lease(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.endNanos = nanoTime.getAsLong();
    this.grantEndNanos = endNanos;
  }

  public boolean isHeld() { return endNanos - nanoTime.getAsLong() > 0; }

  long nowNanos() {
    return nanoTime.getAsLong();
  }

  /** Whether a lease ends, or has ended, after this reading of {@link #nowNanos}. */
  boolean reaches(long nanos) {
    return endNanos - nanos > 0;
  }

  /** Of the lease that is held, or was held last; 0: there was none. */
  public long number() {
    return number;
  }

  /** Whether a lease has not run out since {@link #number()} gave its number. */
  public boolean isHeld(long asNumber) {
    // In this order: a new end is written after its number.
    return isHeld() && number == asNumber;
  }

  /** Whether this process may lead by a decision of that version of the topology. */
  public boolean covers(long since) {
    return since > registeredAt;
  }

  /** Milliseconds until the lease runs out; negative when it has. */
  public long remainingMs() {
    return (endNanos - nanoTime.getAsLong()) / 1_000_000;
  }

  /**
   * The manager has answered. Never shortens: an answer that comes late to an older request is worth no more than the newer one.
   *
   * @param leaseMs 0: it is not renewed
   * @param backedMs until which the manager answers again, or another node backs this one
   */
  public synchronized void extend(long sentAtNanos, long leaseMs, long backedMs) {
    if (leaseMs <= 0) {
      return;
    }
    long now = nanoTime.getAsLong();
    if (grantEndNanos - now <= 0) {
      grantedSinceNanos = now;
    }
    grantNanos = leaseMs * 1_000_000;
    backedNanos = Math.min(backedMs, leaseMs) * 1_000_000;
    if (sentAtNanos + grantNanos - grantEndNanos > 0) {
      grantEndNanos = sentAtNanos + grantNanos;
    }
    backed(sentAtNanos);
  }

  /** Another node has answered that this one may lead for a moment longer. */
  synchronized void backed(long askedAtNanos) {
    long backedEnd = askedAtNanos + backedNanos;
    long end = backedEnd - grantEndNanos > 0 ? grantEndNanos : backedEnd;
    if (end - endNanos > 0) {
      if (!isHeld()) {
        number++;
      }
      endNanos = end;
    }
  }

  /** Whether half of the time has passed in which the manager should have answered again. */
  boolean wantsBacking() {
    long now = nanoTime.getAsLong();
    return grantEndNanos - now > 0 && endNanos - now < backedNanos / 2 && endNanos != grantEndNanos;
  }

  /** So long it does not want backing, whatever comes. */
  long backedForMs() {
    return (endNanos - nanoTime.getAsLong() - backedNanos / 2) / 1_000_000;
  }

  /** How long one answer of the manager or of another node lasts; 0: there was none yet. */
  long backedMs() {
    return backedNanos / 1_000_000;
  }

  /**
   * Whether this process may back other nodes: the manager has counted on it since before any lease began that still runs. A node without a grant is not
   * asked to withdraw, and what an earlier process was asked is not known.
   */
  boolean mayBackOthers() {
    long now = nanoTime.getAsLong();
    return registeredAt != Long.MAX_VALUE && grantEndNanos - now > 0
        && now - grantedSinceNanos > grantNanos / 4 * 5;
  }

  /** What was decided before is not for this process. Another registration of the same process changes nothing. */
  public synchronized void registeredAt(long topologyVersion) {
    registeredAt = registeredAt == Long.MAX_VALUE
        ? topologyVersion
        : Math.max(registeredAt, topologyVersion);
  }

  /** Lets go at once: the manager no longer knows this node. */
  public synchronized void drop() {
    long now = nanoTime.getAsLong();
    if (reaches(now)) {
      endNanos = now;
    }
    grantEndNanos = endNanos;
  }
}
