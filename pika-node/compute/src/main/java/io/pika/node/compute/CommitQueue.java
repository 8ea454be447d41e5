package io.pika.node.compute;

import io.pika.core.time.TimeoutClock;
import io.pika.node.engine.spi.Followers;
import io.pika.node.wal.Wal;
import io.pika.proxy.protocol.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the replies of one assignment until everything they saw is committed in the WAL and no successor can have served in between.
 *
 * <p>A successful append proves that this node was not fenced when the append began, and a successor waits longer than {@link #LEASE} after
 * fencing. So each append grants a read lease, counted from its start. A read that finds no lease waits for an empty append, which means
 * that an idle table needs no renewals. The queue is bounded by the peer server's limit on requests in flight, and by the timeout.
 */
final class CommitQueue {
  static final Duration LEASE = Duration.ofSeconds(1);
  /** The margin covers clocks that run at different rates. */
  static final Duration SUCCESSOR_WAIT = LEASE.plus(LEASE.dividedBy(10));
  static final long MAX_UNCOMMITTED_BYTES = 128L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(CommitQueue.class);
  private static final long LEASE_NANOS = LEASE.toNanos();
  /** Deadlines allow for the WAL to take records at this rate, in bytes per millisecond. */
  private static final long MIN_WAL_RATE = 5 << 10;
  static final Reply.Err ABORTED = Reply
      .error("IOERR the table has left its compute node; the outcome of a write is unknown");
  static final Reply.Err DISK_FULL = Reply.error(
      "WALFULL the WAL's disk is full; writes resume when space is freed on it. Nothing was changed");
  private static final Reply.Err DISK_LOW = Reply.error("WALFULL the WAL's disk is almost full, so only"
      + " deletes are accepted; free space on it, drop a table, or delete keys and shorten the table's"
      + " retention. Nothing was changed");
  private static final String STALLED = "the WAL's disk does not answer";
  private static final Reply.Err BEHIND = Reply
      .error("TRYAGAIN too many writes are waiting for the WAL; nothing was changed");

  /** The lease is compared with {@code sinceNanos} in real time, but the deadline is a reading of the timeout clock. */
  private record Waiter(long position, long sinceNanos, long deadlineNanos, Followers.Kept then) {}

  private final LongSupplier logEnd;
  private final LongSupplier uncommittedBytes;
  private final Runnable wakeShipper;
  private final LongSupplier nanoTime;
  private final TimeoutClock clock;
  private final Duration timeout;
  private List<Waiter> waiters = new ArrayList<>();
  /** A position of the node log. */
  private volatile long committed;
  private volatile long leaseEndNanos;
  private volatile boolean renewalWanted;
  private volatile boolean sealed;
  private volatile long maxUncommittedBytes = MAX_UNCOMMITTED_BYTES;
  private volatile boolean aborted;
  /** Why the last append failed; null if it succeeded. */
  private volatile @Nullable String outage;
  private volatile UnaryOperator<String> wording = UnaryOperator.identity();
  private volatile Reply.@Nullable Err full;

  /**
   * Creates a queue without a lease.
   *
   * @param logEnd the end of the table's last frame in the node log
   * @param timeout after which a reply is replaced by an error; extended by the transfer time of the records before it
   */
  CommitQueue(LongSupplier logEnd, LongSupplier uncommittedBytes, Runnable wakeShipper, LongSupplier nanoTime,
      TimeoutClock clock, Duration timeout) {
    this.logEnd = logEnd;
    this.uncommittedBytes = uncommittedBytes;
    this.wakeShipper = wakeShipper;
    this.nanoTime = nanoTime;
    this.clock = clock;
    this.timeout = timeout;
    this.leaseEndNanos = nanoTime.getAsLong();
  }

  void wordCauses(UnaryOperator<String> forClients) {
    wording = forClients;
  }

  void limitUncommitted(long bytes) {
    maxUncommittedBytes = bytes;
  }

  TimeoutClock clock() {
    return clock;
  }

  /** The time that a deadline allows for sending so many bytes to the WAL. */
  static long transferNanos(long bytes) {
    return TimeUnit.MILLISECONDS.toNanos(bytes / MIN_WAL_RATE);
  }

  /** A position may lie in the frames of other tables, which this one does not wait for. */
  private long own(long position) {
    return Math.min(position, logEnd.getAsLong());
  }

  /** Asks for an append if less than half of the lease is left. Returns the nanoseconds that are left. */
  long renewLease() {
    long leaseLeft = leaseEndNanos - nanoTime.getAsLong();
    if (leaseLeft < LEASE_NANOS / 2 && !renewalWanted) {
      renewalWanted = true;
      wakeShipper.run();
    }
    return leaseLeft;
  }

  boolean mustWait(long position) {
    long leaseLeft = renewLease();
    return own(position) > committed || (leaseLeft <= 0 && !sealed);
  }

  /** The other half of the limit is for writes that were admitted at the same time. Without a working WAL, they are refused instead. */
  boolean isBacklogged() {
    return uncommittedBytes.getAsLong() > maxUncommittedBytes / 2 && outage == null && full == null
        && !aborted;
  }

  /** Ends like the wait of a reply, so by the timeout at the latest. */
  void awaitCommit() {
    Semaphore settled = new Semaphore(0);
    whenCommitted(logEnd.getAsLong(), _ -> settled.release());
    settled.acquireUninterruptibly();
  }

  /** Null if a write may begin. */
  Reply.@Nullable Err writeRefusal() {
    return refusal(full);
  }

  /** Null if a write that only deletes may begin. Past the table's own limit it may not, because it would free nothing. */
  Reply.@Nullable Err deleteRefusal() {
    Reply.Err noSpace = full;
    return refusal(DISK_LOW.equals(noSpace) ? null : noSpace);
  }

  private Reply.@Nullable Err refusal(Reply.@Nullable Err noSpace) {
    String cause = outage;
    if (cause != null) {
      return Reply.error("CLUSTERDOWN " + wording.apply(cause) + "; nothing was changed");
    }
    return noSpace == null && uncommittedBytes.getAsLong() > maxUncommittedBytes ? BEHIND : noSpace;
  }

  void whenCommitted(long position, Followers.Kept then) {
    Reply.Err error = null;
    if (mustWait(position)) {
      synchronized (this) {
        long now = nanoTime.getAsLong();
        if (aborted) {
          error = ABORTED;
        } else if (mustWait(position)) {
          long deadline = clock.nanos() + timeout.toNanos() + transferNanos(uncommittedBytes.getAsLong());
          waiters.add(new Waiter(own(position), now, deadline, then));
          return;
        }
      }
    }
    then.settled(error);
  }

  /** The WAL has the table's records up to a position of the node log, by a call that began at the given time. */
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
    if (extent.limitBytes() <= Wal.Extent.DISK_LOW) {
      return extent.limitBytes() == Wal.Extent.DISK_LOW ? DISK_LOW : DISK_FULL;
    }
    return Reply.error("WALFULL " + extent.retainedBytes()
        + " bytes of this table's WAL are waiting for upload to the object store (limit "
        + extent.limitBytes() + "); check the object store and the storage servers. Nothing was changed");
  }

  /** An append failed and will be retried. Writes are refused until one succeeds. */
  void unavailable(String cause) {
    outage = cause;
  }

  /** An append has not returned for too long. The condition tells whether that still holds, since its success may be racing this call. */
  void stalled(BooleanSupplier isStillStalled) {
    if (outage == null) {
      outage = STALLED;
      if (!isStillStalled.getAsBoolean() && STALLED.equals(outage)) {
        outage = null;
      }
    }
  }

  /** Commands are no longer admitted and all that ran were under the lease, so replies still on their way need none. */
  void seal() {
    sealed = true;
    settle(take(waiter -> waiter.position() <= committed), null);
  }

  boolean isSealed() { return sealed; }

  /** The assignment is over: replies that would have to wait fail. */
  void abort() {
    synchronized (this) {
      aborted = true;
    }
    settle(take(_ -> true), ABORTED);
  }

  /** Fails the replies that have waited too long, and returns their number. */
  int expire() {
    synchronized (this) {
      if (waiters.isEmpty()) {
        return 0;
      }
    }
    long expiredUpTo = clock.nanos() - clock.extensionNanos();
    List<Waiter> late = take(waiter -> waiter.deadlineNanos() - expiredUpTo <= 0);
    if (!late.isEmpty()) {
      settle(late,
          Reply.error(
              "IOERR " + wording.apply(Objects.requireNonNullElse(outage, "no WAL quorum answered in time"))
                  + "; the outcome of a write is unknown"));
    }
    return late.size();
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
    return renewalWanted || logEnd.getAsLong() > committed;
  }

  boolean isFull() { return full != null; }

}
