package io.pika.node.control;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.control.lease.EpochFences;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the data of slots that this node has no replica of any more, some at a time, on a virtual thread of its own. It does so by a
 * topology only that
 * <ul>
 * <li>has been the manager's newest since this process started: one from the disk may be from before this node got the replica;
 * <li>is on the disk: a restart must not bring back one by which this node has the replica, without its data;
 * <li>knows of an epoch that is not smaller than those of the slot's records, and of what this process has promised in elections: else
 * the manager has forgotten something, and what is here may be the only copy.
 * </ul>
 * When the manager takes a replica away, others have all that was acknowledged: until then it stays in the topology, as a learner.
 */
final class SlotSweeper implements Topology.Listener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SlotSweeper.class);
  private static final long RETRY_MS = 2_000;
  private static final long END_MS = 20_000;
  /** Between two rounds, and two parts of one: the disk is there for clients. */
  private static final long PAUSE_MS = 500;
  /** Sweeps in a row that may wait for a move: about five minutes. */
  private static final int MAX_DEFERRALS = 120;

  private final Topology topology;
  private final LongSupplier durableVersion;
  private final IntSupplier self;
  private final EpochFences promises;
  private final TableData data;
  private final Semaphore due = new Semaphore(0);
  private final LongAdder deleted = new LongAdder();
  private volatile boolean upToDate;
  private volatile long sweptVersion;
  /** The running sweep has skipped a slot, because of a move or because the topology was not on disk yet. */
  private boolean skipped;
  private int deferrals;
  private @Nullable Thread thread;

  /**
   * @param durableVersion of the topology that a restart would find
   * @param self this node's id; asked once the topology is up to date
   */
  SlotSweeper(Topology topology, LongSupplier durableVersion, IntSupplier self, EpochFences promises,
      TableData data) {
    this.topology = topology;
    this.durableVersion = durableVersion;
    this.self = self;
    this.promises = promises;
    this.data = data;
  }

  synchronized void start() {
    if (thread == null) {
      thread = Thread.ofVirtual().name("slot-sweeper").start(this::run);
    }
  }

  /** Slots with data that were deleted, since the start. */
  long deleted() {
    return deleted.sum();
  }

  /** The newest topology version for which a sweep has finished; 0: none. */
  long sweptVersion() {
    return sweptVersion;
  }

  /** The topology is the manager's newest. */
  void upToDate() {
    upToDate = true;
    due.release();
  }

  @Override
  public void topologyChanged(TopologyChange change) {
    upToDate |= change.snapshot();
    due.release();
  }

  private void run() {
    try {
      while (true) {
        due.acquire();
        TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        due.drainPermits();
        if (upToDate && !sweep()) {
          TimeUnit.MILLISECONDS.sleep(RETRY_MS);
          due.release();
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** False: there may be more to do. */
  private boolean sweep() throws InterruptedException {
    long version = topology.version();
    skipped = false;
    if (durableVersion.getAsLong() < version) {
      return false;
    }
    try {
      for (int id : data.tables()) {
        Table table = topology.table(id);
        if (table != null && table.state() != TableState.DROPPING) {
          sweep(table);
        }
      }
      if (!skipped) {
        sweptVersion = version;
      }
      deferrals = skipped ? deferrals + 1 : 0;
      return !skipped;
    } catch (IOException | RuntimeException failure) {
      LOG.warn("cannot delete the data of slots that moved to other nodes; will retry", failure);
      return false;
    }
  }

  private void sweep(Table table) throws IOException, InterruptedException {
    long before = deleted.sum();
    for (SlotRange range : table.ranges()) {
      if (!range.replicas().contains(self.getAsInt())) {
        sweep(table.id(), range);
      }
    }
    long now = deleted.sum() - before;
    if (now > 0) {
      LOG.info("deleted the data of slots that moved to other nodes (slots: {}, table: {})", now, table.id());
    }
  }

  private void sweep(int table, SlotRange range) throws IOException, InterruptedException {
    while (true) {
      int erased = data.erase(table, range.from(), range.to(),
          (slot, epoch) -> isUnneeded(table, slot, epoch));
      if (erased == 0) {
        return;
      }
      deleted.add(erased);
      TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
    }
  }

  /** Each deletion makes RocksDB rewrite its upper levels, including slots that are about to leave too. So a move's slots are deleted together. */
  private boolean isFillingLearners(Table table) {
    return table.ranges().stream()
        .anyMatch(range -> range.leader() == self.getAsInt() && !range.learners().isEmpty());
  }

  private boolean isUnneeded(int table, int slot, long epoch) {
    Table now = topology.table(table);
    // A sweep takes its time, and this may be a newer table than the disk has.
    if (durableVersion.getAsLong() < topology.version()) {
      skipped = true;
      return false;
    }
    if (now == null || now.state() == TableState.DROPPING || slot >= now.slots()) {
      return false;
    }
    if (deferrals < MAX_DEFERRALS && isFillingLearners(now)) {
      skipped = true;
      return false;
    }
    SlotRange range = now.range(slot);
    return !range.replicas().contains(self.getAsInt()) && epoch <= range.epoch()
        && promises.allow(table, slot, range.epoch());
  }

  /** Waits for what is being deleted: RocksDB must not be closed under it. */
  @Override
  public synchronized void close() throws InterruptedException {
    if (thread != null) {
      thread.interrupt();
      thread.join(END_MS);
    }
  }
}
