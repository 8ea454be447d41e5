package io.pika.node.compute;

import io.pika.node.engine.spi.Followers;
import io.pika.node.wal.Wal;
import io.pika.proxy.protocol.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds replies until everything they saw is committed in the WAL and no successor can have served in between.
 *
 * <p>A successful append proves that this node was not fenced when the append began, and a successor waits longer than {@link #LEASE} after
 * fencing. So each append grants a read lease, counted from its start. A read that finds no lease waits for an empty append, which means
 * that an idle table needs no renewals. The queue is bounded by the peer server's limit on requests in flight, and by the timeout.
 */
public final class CommitQueue implements Followers {
  static final Duration LEASE = Duration.ofSeconds(1);
  /** The margin covers clocks that run at different rates. */
  static final Duration SUCCESSOR_WAIT = LEASE.plus(LEASE.dividedBy(10));
  static final long MAX_UNCOMMITTED_BYTES = 128L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(CommitQueue.class);
  private static final long LEASE_NANOS = LEASE.toNanos();
  /** What WAIT reports: the WAL servers that a commit guarantees. */
  private static final int QUORUM = 2;
  private static final Reply.Err BEHIND = Reply
      .error("TRYAGAIN too many writes are waiting for the WAL; nothing was changed");

  private record Waiter(long position, long sinceNanos, Kept then) {}

  private final LongSupplier logEnd;
  private final Runnable wakeShipper;
  private final LongSupplier nanoTime;
  private final Duration timeout;
  private final LongAdder timeouts = new LongAdder();
  private List<Waiter> waiters = new ArrayList<>();
  /** A position of the node log. */
  private volatile long committed;
  private volatile long leaseEndNanos;
  private volatile boolean renewalWanted;
  private volatile boolean sealed;
  /** Why the last append failed; null if it succeeded. */
  private volatile @Nullable String outage;
  private volatile Reply.@Nullable Err full;

  /** @param timeout after which a reply is replaced by an error */
  public CommitQueue(LongSupplier logEnd, Runnable wakeShipper, LongSupplier nanoTime, Duration timeout) {
    this.logEnd = logEnd;
    this.wakeShipper = wakeShipper;
    this.nanoTime = nanoTime;
    this.timeout = timeout;
    this.leaseEndNanos = nanoTime.getAsLong();
  }

  @Override
  public boolean areAsked() {
    return true;
  }

  @Override
  public boolean isSharedLog() { return true; }

  @Override
  public boolean mustHave(int table, int slot, long position) {
    long leaseLeft = leaseEndNanos - nanoTime.getAsLong();
    if (leaseLeft < LEASE_NANOS / 2 && !renewalWanted) {
      renewalWanted = true;
      wakeShipper.run();
    }
    return position > committed || (leaseLeft <= 0 && !sealed);
  }

  @Override
  public Reply.@Nullable Err tooFew(int table, int slot) {
    String cause = outage;
    if (cause != null) {
      return Reply.error("CLUSTERDOWN " + cause + "; nothing was changed");
    }
    return full == null && uncommittedBytes() > MAX_UNCOMMITTED_BYTES ? BEHIND : full;
  }

  @Override
  public void whenKept(int table, int from, int to, long position, Kept then) {
    if (!mustHave(table, from, position) || !enqueue(table, from, position, then)) {
      then.settled(null);
    }
  }

  private synchronized boolean enqueue(int table, int slot, long position, Kept then) {
    long now = nanoTime.getAsLong();
    return mustHave(table, slot, position) && waiters.add(new Waiter(position, now, then));
  }

  @Override
  public void whenFollowed(int table, int from, int to, long position, int followers, long timeoutMs,
      IntConsumer then) {
    whenKept(table, from, to, position, error -> then.accept(error == null ? QUORUM : 0));
  }

  /** The WAL has the node log up to a position, by a call that began at the given time. */
  void commit(long position, long startedNanos, Wal.Extent extent) {
    long leaseEnd = startedNanos + LEASE_NANOS;
    Predicate<Waiter> covered = waiter -> waiter.position() <= position && waiter.sinceNanos() - leaseEnd < 0;
    outage = null;
    full = extent.retainedBytes() < extent.limitBytes() ? null : walFull(extent);
    // Before the position is published, so that later notifications do not overtake these.
    settle(take(covered), null);
    List<Waiter> late;
    synchronized (this) {
      committed = position;
      leaseEndNanos = leaseEnd;
      late = take(covered);
      renewalWanted = !waiters.isEmpty();
    }
    settle(late, null);
  }

  private static Reply.Err walFull(Wal.Extent extent) {
    return Reply.error("WALFULL " + extent.retainedBytes()
        + " bytes of this table's WAL are waiting for upload to the object store (limit "
        + extent.limitBytes() + "); check the object store and the storage servers. Nothing was changed");
  }

  /** An append failed and will be retried. Writes are refused until one succeeds. */
  void unavailable(String cause) {
    outage = cause;
  }

  /** Commands are no longer admitted and all that ran were under the lease, so replies still on their way need none. */
  void seal() {
    sealed = true;
    settle(take(waiter -> waiter.position() <= committed), null);
  }

  /** Fails the replies that have waited too long. */
  void expire() {
    long cutoff = nanoTime.getAsLong() - timeout.toNanos();
    List<Waiter> late = take(waiter -> waiter.sinceNanos() - cutoff <= 0);
    if (!late.isEmpty()) {
      timeouts.add(late.size());
      settle(late, Reply.error("IOERR " + Objects.requireNonNullElse(outage, "no WAL quorum answered in time")
          + "; the outcome of a write is unknown"));
    }
  }

  private synchronized List<Waiter> take(Predicate<Waiter> ready) {
    List<Waiter> taken = new ArrayList<>();
    List<Waiter> rest = new ArrayList<>();
    waiters.forEach(waiter -> (ready.test(waiter) ? taken : rest).add(waiter));
    waiters = rest;
    return taken;
  }

  private static void settle(List<Waiter> ready, Reply.@Nullable Err error) {
    ready.sort(Comparator.comparingLong(Waiter::position));
    for (Waiter waiter : ready) {
      try {
        waiter.then().settled(error);
      } catch (RuntimeException failure) {
        LOG.error("a reply could not be sent", failure);
      }
    }
  }

  boolean wantsAppend() {
    return renewalWanted || uncommittedBytes() > 0;
  }

  boolean isFull() { return full != null; }

  long uncommittedBytes() {
    return logEnd.getAsLong() - committed;
  }

  long timeouts() {
    return timeouts.sum();
  }
}
