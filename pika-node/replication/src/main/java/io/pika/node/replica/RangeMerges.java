package io.pika.node.replica;

import io.pika.core.model.KeyRanges;
import io.pika.core.model.KeySpan;
import io.pika.core.model.RangeChange;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.rpc.TwinsAnswer;
import io.pika.core.rpc.TwinsOrder;
import io.pika.core.topology.Topology;
import io.pika.node.control.lease.TopologyLeadership;
import io.pika.node.engine.spi.Followers;
import io.pika.node.log.LogException;
import io.pika.node.store.Store;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.transaction.TransactionGate;
import io.pika.node.store.transfer.SlotMerge;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the current phase of a table's merge at the leader of its slots. It writes only by a topology that is on disk, so a restart cannot
 * reopen a slot whose keys were copied or deleted. One thread. See docs/internals/replication.md.
 */
final class RangeMerges {
  private static final long POLL_MICROS = 300;
  private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final TwinsAnswer DONE = TwinsAnswer.newBuilder().setInStep(true).build();
  private static final TwinsAnswer OUTDATED = notYet("has another version of the table");
  private static final TwinsAnswer LAGGING = notYet("is waiting for its followers");
  private static final TwinsAnswer IN_TRANSACTION = notYet("is waiting for a cross-slot transaction");

  private final int self;
  private final Topology topology;
  private final TopologyLeadership leadership;
  private final Store store;
  private final Followers followers;
  private final LongSupplier durableVersion;
  /** The newest order whose record is in the log. The manager repeats an order until the followers have it. */
  private @Nullable TwinsOrder written;
  /** By table: keeps drained slots free of prepared transactions until the manager has closed them. */
  private final Map<Integer, TransactionGate.Pause> drained = new HashMap<>();

  RangeMerges(int self, Topology topology, TopologyLeadership leadership, Store store, Followers followers,
      LongSupplier durableVersion) {
    this.self = self;
    this.topology = topology;
    this.leadership = leadership;
    this.store = store;
    this.followers = followers;
    this.durableVersion = durableVersion;
  }

  TwinsAnswer run(TwinsOrder order) throws InterruptedException {
    Table table = durableTable(order);
    KeyRanges ranges = table == null ? null : table.keyRanges();
    if (table == null || ranges == null || !(ranges.change() instanceof RangeChange.Merge merge)) {
      return OUTDATED;
    }
    SlotMerge slots = new SlotMerge(store, table.id(), merge);
    boolean beforeCommit = isBeforeCommit(merge);
    if (merge.phase() != RangeChange.Phase.PREPARE) {
      resumeTransactions(table.id());
    }
    try {
      if (!order.equals(written)) {
        if (beforeCommit && slots.hasOrphanedKeys()) {
          return notYet("is still deleting the orphaned keys of a split");
        }
        if (beforeCommit && slots.isSourceTooLarge()) {
          return failed("the smaller range has more than " + (RangeChange.Merge.MAX_BYTES >> 20) + " MB");
        }
        if (merge.phase() == RangeChange.Phase.COPY && slots.hasPreparedTransaction()) {
          return IN_TRANSACTION;
        }
        if (!write(table, merge, slots, ranges.span(ranges.indexOfSlot(merge.source())))) {
          return OUTDATED;
        }
        written = order;
      }
      if (isLagging(order, table, merge)) {
        return LAGGING;
      }
      return merge.phase() == RangeChange.Phase.PREPARE ? drain(table.id(), merge, slots) : DONE;
    } catch (LogException | StoreException | TableGoneException e) {
      return failed("node " + self + " cannot access the ranges: " + e.getMessage());
    }
  }

  private static boolean isBeforeCommit(RangeChange.Merge merge) {
    return merge.phase() == RangeChange.Phase.PREPARE || merge.phase() == RangeChange.Phase.COPY;
  }

  private boolean isLagging(TwinsOrder order, Table table, RangeChange.Merge merge)
      throws InterruptedException {
    boolean beforeCommit = isBeforeCommit(merge);
    for (int slot : List.of(merge.source(), merge.target())) {
      int voters = table.range(slot).counting();
      int needed = beforeCommit ? voters - 1 : table.acks().needed(voters);
      if ((beforeCommit || merge.closes(slot)) && voters > 1
          && awaitFollowers(order, slot, voters - 1) < needed) {
        return true;
      }
    }
    return false;
  }

  /** A transaction that is prepared in one slot and refused by the other aborts, so the pause cannot keep it waiting. */
  private TwinsAnswer drain(int table, RangeChange.Merge merge, SlotMerge slots) throws InterruptedException {
    TransactionGate.Pause pause = store.transactionGate().pause(table,
        List.of(merge.source(), merge.target()), Set.of(TransactionGate.Step.PREPARE));
    resumeTransactions(table);
    drained.put(table, pause);
    long deadline = System.nanoTime() + DRAIN_NANOS;
    while (slots.hasPreparedTransaction()) {
      if (System.nanoTime() - deadline > 0) {
        resumeTransactions(table);
        return IN_TRANSACTION;
      }
      TimeUnit.MICROSECONDS.sleep(POLL_MICROS);
    }
    return DONE;
  }

  private void resumeTransactions(int table) {
    TransactionGate.Pause pause = drained.remove(table);
    if (pause != null) {
      pause.end();
    }
  }

  private @Nullable Table durableTable(TwinsOrder order) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(order.getPatienceMs());
    if (!awaitDurable(order.getClosedVersion(), deadline)) {
      return null;
    }
    // The table may be newer than the order.
    Table table = topology.table(order.getTable());
    return awaitDurable(topology.version(), deadline) ? table : null;
  }

  private boolean awaitDurable(long version, long deadlineNanos) throws InterruptedException {
    while (Math.min(durableVersion.getAsLong(), topology.version()) < version) {
      if (System.nanoTime() - deadlineNanos > 0) {
        return false;
      }
      TimeUnit.MICROSECONDS.sleep(POLL_MICROS);
    }
    return true;
  }

  private boolean write(Table table, RangeChange.Merge merge, SlotMerge slots, KeySpan span)
      throws LogException {
    BooleanSupplier allowed = () -> table.equals(topology.table(table.id()))
        && IntStream.of(merge.source(), merge.target()).filter(merge::closes)
            .allMatch(slot -> leads(table, slot));
    return switch (merge.phase()) {
      case PREPARE -> true;
      case COPY -> slots.copy(span, table.range(merge.target()).epoch(), allowed);
      case ROLL_BACK -> slots.rollBack(span, table.range(merge.target()).epoch(), allowed);
      case RETIRE -> slots.retire(table.range(merge.source()).epoch(), allowed);
    };
  }

  private boolean leads(Table table, int slot) {
    SlotRange range = table.range(slot);
    return range.isReplicated() ? leadership.leads(table.id(), slot, range.epoch()) : range.leader() == self;
  }

  /** Returns how many followers have all records of the slot, once all do or the order's time is over. */
  private int awaitFollowers(TwinsOrder order, int slot, int all) throws InterruptedException {
    var count = new ArrayBlockingQueue<Integer>(1);
    followers.whenFollowed(order.getTable(), slot, slot, store.log().endPosition(), all,
        order.getPatienceMs(),
        count::add);
    return Objects.requireNonNullElse(count.poll(2L * order.getPatienceMs(), TimeUnit.MILLISECONDS), 0);
  }

  private static TwinsAnswer notYet(String why) {
    return TwinsAnswer.newBuilder().setWhy(why).build();
  }

  private static TwinsAnswer failed(String why) {
    return TwinsAnswer.newBuilder().setWhy(why).setFailed(true).build();
  }
}
