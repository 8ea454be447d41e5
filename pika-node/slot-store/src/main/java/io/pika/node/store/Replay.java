package io.pika.node.store;

import io.pika.core.model.RaftEpoch;
import io.pika.node.log.DamagedLogException;
import io.pika.node.log.LogException;
import io.pika.node.log.LogRecord;
import io.pika.node.log.NodeLog;
import io.pika.node.log.RecordConsumer;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.engine.EngineBatch;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.StorageEngine;
import io.pika.node.store.flush.Flusher;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotState;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Puts the log's records over RocksDB after a restart: those that it does not have yet, each exactly once. */
public final class Replay implements RecordConsumer {
  private final Store store;
  private final Flusher flusher;
  /** Up to where a table's records are of an earlier table with that id, which RocksDB has forgotten. */
  private final Map<Integer, Long> dropped = new HashMap<>();
  /** Up to here all is in the tier or below. */
  private long before;
  private long position;
  private final LongSupplier end = () -> before;

  /** How the log is opened, see {@link NodeLog#open}. */
  interface Opener {
    NodeLog.Opened open(long from, RecordConsumer consumer)
        throws IOException, DamagedLogException, LogException;
  }

  /** Where the log is read from: what was before is below. */
  static long applied(StorageEngine engine) {
    return position(engine, Layout.APPLIED);
  }

  private static long position(StorageEngine engine, byte[] key) {
    byte[] stored = engine.get(key);
    return stored == null ? 0 : Layout.position(stored);
  }

  /** For a batch which says that records up to a position, which is synced, do not count. Under the lock of rounds. */
  public static void name(StorageEngine engine, EngineBatch batch, long position) {
    batch.put(Layout.NAMED, Layout.position(Math.max(position, position(engine, Layout.NAMED))));
  }

  /**
   * Opens the log and replays it. A log that has lost its end must not give out a position again that a drop or a copy names: the next recovery would
   * skip that record. If the operator accepts that, RocksDB gets all that is left, and the log begins anew behind these.
   */
  static NodeLog.Opened recover(Store store, boolean acceptDamage, Opener opener)
      throws IOException, DamagedLogException, LogException {
    Replay replay = new Replay(store, applied(store.engine()));
    NodeLog.Opened opened = opener.open(replay.position, replay);
    long named = position(store.engine(), Layout.NAMED);
    if (opened.log().endPosition() >= named) {
      return opened;
    }
    opened.log().close();
    // Else opening is refused now, and the operator may still bring the end back.
    if (acceptDamage) {
      store.flusher().flushRecovered(() -> named);
      store.engine().flush();
    }
    NodeLog.Opened anew = opener.open(named, replay);
    return new NodeLog.Opened(anew.log(), opened.report().and(anew.report()));
  }

  private Replay(Store store, long from) {
    this.store = store;
    this.flusher = store.flusher();
    this.before = from;
    this.position = from;
    try (EngineIterator drops = store.engine().iterate(Layout.DROPPED_FROM, Layout.DROPPED_TO)) {
      for (drops.seek(Layout.DROPPED_FROM); drops.valid(); drops.next()) {
        dropped.put(Layout.droppedTable(drops.key()), Layout.position(drops.value()));
      }
    }
  }

  @Override
  public void accept(long frameEnd, LogRecord record) {
    // Only between frames is the position before this one's end wholly in the tier.
    if (frameEnd != position) {
      before = position;
      if (flusher.isFull()) {
        flusher.flushRecovered(end);
      }
    }
    position = frameEnd;
    if (dropped.getOrDefault(record.table(), 0L) >= frameEnd) {
      return;
    }
    if (record.dropsTable()) {
      store.forgetTable(record.table());
      store.drops().erase(record.table(), frameEnd);
      dropped.put(record.table(), frameEnd);
    } else if (!RaftEpoch.isRaft(record.epoch())) {
      // A raft table's record may be uncommitted. Its group replays the committed ones from the raft log.
      apply(record);
    }
  }

  private void apply(LogRecord record) {
    SlotState slot = store.slots().anyState(record.table(), record.slot());
    if (!slot.copied().whole() || position <= slot.copied().logPosition()) {
      return;
    }
    slot.appendedAt(position);
    if (slot.header().covers(record.epoch(), record.index())) {
      return;
    }
    if (record.index() != slot.index() + 1) {
      throw new StoreException(StoreException.Kind.DAMAGED, "the log continues with record " + record.index()
          + " of table " + record.table() + " slot " + record.slot() + ", but the store ends at record "
          + slot.index() + ": the records in between are missing. Restore the directory from a backup");
    }
    flusher.markDirty(slot, end);
    record.effects().forEach(effect -> store.slots().apply(slot, effect));
    slot.recordApplied(record.epoch(), record.checksum(), record.keys());
    flusher.grew(slot.takeGrowth(), position);
  }
}
