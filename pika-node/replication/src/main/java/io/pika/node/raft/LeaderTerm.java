package io.pika.node.raft;

import io.pika.core.model.RaftEpoch;
import io.pika.core.model.SlotRange;
import io.pika.node.engine.spi.Followers.Kept;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.LogSignal;
import io.pika.node.log.RecordHeader;
import io.pika.proxy.protocol.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One term in which this node leads a group: whether commands may run, and the replies that wait for a commit or the lease. Each request in
 * flight waits at most once, and the term ends if an entry does not commit. Thread-safe; {@link #advance} is for one thread.
 */
final class LeaderTerm {
  /** From the proposal of an entry that commits. A successor waits that long, and 10% more for clock differences. */
  static final Duration LEASE = Duration.ofMillis(300);
  static final Reply.Err DEPOSED = Reply.error(
      "IOERR the slot's raft group has changed its leader or lost its quorum; the outcome of a write is unknown");
  private static final Logger LOG = LoggerFactory.getLogger(LeaderTerm.class);

  private final long number;
  private final LongSupplier nanoTime;
  private final LogSignal work = new LogSignal();
  private volatile boolean woken;
  /** Every range that the group has had in this term. */
  private final Set<LedRange> ranges = ConcurrentHashMap.newKeySet();
  private List<Waiter> waiters = new ArrayList<>();
  private volatile boolean hasWaiters;
  private volatile boolean paused;
  private volatile boolean ended;
  /** All commands of the term have committed, and ran before any successor's. */
  private boolean released;
  /** Of the node log. */
  private volatile long committedPosition;
  private volatile long leaseEndNanos;
  private volatile Fence fence = new Fence(0, 0);

  private record Waiter(long position, long sinceNanos, Kept then) {}

  private record LedRange(int table, int from, int to, long epoch) {}

  /** No command in a slot that is closed at this topology version has a record after this position of the node log. */
  record Fence(long version, long position) {}

  LeaderTerm(long number, long logEnd, LongSupplier nanoTime) {
    this.number = number;
    this.nanoTime = nanoTime;
    committedPosition = logEnd;
    leaseEndNanos = nanoTime.getAsLong();
  }

  long number() {
    return number;
  }

  long committedPosition() {
    return committedPosition;
  }

  long epochOf(SlotRange range) {
    return RaftEpoch.of(RaftEpoch.generation(range.epoch()), number);
  }

  void include(GroupLayout layout) {
    layout.parts().forEach(part -> ranges
        .add(new LedRange(part.table().id(), part.range().from(), part.range().to(), epochOf(part.range()))));
  }

  void forgetTables(IntPredicate isDropped) {
    ranges.removeIf(range -> isDropped.test(range.table));
  }

  /** Visits the slots that may have records of this term, with their epochs. */
  void forEachSlot(BiConsumer<Slot, Long> action) {
    ranges.forEach(range -> IntStream.rangeClosed(range.from, range.to)
        .forEach(slot -> action.accept(new Slot(range.table, slot), range.epoch)));
  }

  boolean hasWritten(RecordHeader record) {
    return ranges.stream()
        .anyMatch(range -> range.table == record.table() && range.epoch == record.position().epoch()
            && range.from <= record.slot() && record.slot() <= range.to);
  }

  boolean isServing() { return !paused && !ended; }

  boolean hasEnded() {
    return ended;
  }

  /** Whether a reply that saw the node log up to the position may leave now. */
  boolean isConfirmed(long position) {
    return !ended && position <= committedPosition && leaseEndNanos - nanoTime.getAsLong() > 0;
  }

  /** Tells the shipper that there is work. */
  void wake() {
    if (!woken) {
      woken = true;
      work.tell();
    }
  }

  /** Appends do not end the wait, since most may be of other tables. Records without a reply, such as expiries, go after the timeout. */
  void awaitWork(Duration timeout) throws InterruptedException {
    work.await(() -> woken || hasWaiters, timeout.toNanos());
    woken = false;
  }

  boolean needsLease() {
    return hasWaiters && leaseEndNanos - nanoTime.getAsLong() <= 0;
  }

  void await(long position, Kept then) {
    Runnable next;
    synchronized (this) {
      if (released || ended) {
        Reply.Err error = released ? null : DEPOSED;
        next = () -> then.settled(error);
      } else {
        waiters.add(new Waiter(position, nanoTime.getAsLong(), then));
        next = this::wake;
        hasWaiters = true;
      }
    }
    next.run();
  }

  /** An entry that was proposed at that time has committed. */
  void extendLease(long proposedNanos) {
    leaseEndNanos = proposedNanos + LEASE.toNanos();
  }

  /** The group's records up to the position have committed. A command that ended under the lease is confirmed, even if that is over now. */
  void advance(long position) {
    settle(waiter -> waiter.position <= position && leaseEndNanos - waiter.sinceNanos > 0, null);
    // Last, so that no reply overtakes those that waited.
    committedPosition = position;
  }

  Fence fence() {
    return fence;
  }

  void fence(Fence next) {
    fence = next;
    wake();
  }

  void pause() {
    paused = true;
  }

  /** While paused, before the entry that lets a successor start at once. */
  void dropLease() {
    leaseEndNanos = nanoTime.getAsLong();
  }

  /** That entry has committed. */
  void release() {
    synchronized (this) {
      released = true;
    }
    settle(_ -> true, null);
  }

  synchronized void resume() {
    released = false;
    paused = false;
  }

  void end() {
    ended = true;
    settle(_ -> true, DEPOSED);
    wake();
  }

  private void settle(Predicate<Waiter> isDue, Reply.@Nullable Err error) {
    List<Waiter> due = new ArrayList<>();
    synchronized (this) {
      List<Waiter> left = new ArrayList<>();
      waiters.forEach(waiter -> (isDue.test(waiter) ? due : left).add(waiter));
      waiters = left;
      hasWaiters = !left.isEmpty();
    }
    for (Waiter waiter : due) {
      try {
        waiter.then.settled(error);
      } catch (RuntimeException bug) {
        LOG.error("A reply could not be delivered", bug);
      }
    }
  }
}
