package io.pika.node.store.transfer;

import io.pika.node.log.RecordHeader;
import io.pika.node.log.RecordView;
import io.pika.node.log.TableFrames;
import io.pika.node.log.position.Position;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.store.Store;
import io.pika.node.store.api.stats.RemoteStats;
import io.pika.node.store.remote.Prewarmer;
import io.pika.node.store.remote.RemoteEngine;
import io.pika.node.store.remote.RemoteTable;
import io.pika.node.store.remote.WalOffsets;
import io.pika.node.store.slot.SlotState;
import io.pika.node.wal.Wal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A serverless table in a store from {@link Store#openRemote}. Until it is attached, the store refuses its slots. Thread-safe. */
public final class AttachedTable implements AutoCloseable {
  /** Bounds the time for which applied records keep reads out of a slot. */
  private static final int MAX_RECORDS_PER_LOCK = 128;

  private final Store store;
  private final TableFrames frames;
  private final WalOffsets wal;
  private final AtomicLong pin;
  private final RemoteTable remote;
  private final Prewarmer prewarmer;
  private volatile List<SlotState> slots;

  /** A slot range, including both ends. */
  public record Slots(int table, int from, int to) {
    public boolean contains(Slots other) {
      return table == other.table && from <= other.from && other.to <= to;
    }
  }

  /**
   * Attaches the writer's slots as of the fence. From then on, the caller must append its {@link #frames} to the WAL and report each commit. It can be
   * attached again after {@link #close} and {@link Store#dropTable}.
   */
  public AttachedTable(Store store, TableReads.Source storage, Wal.Writer writer, Wal.Fenced fenced)
      throws StorageException {
    this(store, storage, new Slots(writer.table(), writer.fromSlot(), writer.toSlot()), fenced.extent().end(),
        fenced);
  }

  /** Attaches slots at a committed record boundary without a fence. Only {@link #apply} may change them, until {@link #promote}. */
  public AttachedTable(Store store, TableReads.Source storage, Slots range, long offset)
      throws StorageException {
    this(store, storage, range, offset, null);
  }

  private AttachedTable(Store store, TableReads.Source storage, Slots range, long offset,
      Wal.@Nullable Fenced fenced) throws StorageException {
    RemoteEngine engine = (RemoteEngine) store.engine();
    this.store = store;
    this.frames = store.log().follow(range.table);
    this.wal = new WalOffsets(offset, frames::loggedBytes);
    this.pin = new AtomicLong(offset);
    TableReads reads = storage.open(range.table, pin::get);
    try {
      SortedMap<Integer, SlotSummary> summaries = reads.attach(offset).subMap(range.from, range.to + 1);
      if (fenced != null) {
        verify(summaries.entrySet().stream()
            .map(slot -> new Wal.SlotEnd(slot.getKey(), slot.getValue().newest().index(),
                slot.getValue().digest()))
            .toList(), fenced);
      }
      this.remote = new RemoteTable(range.table, range.from, range.to, summaries, reads, wal,
          engine.cacheBudget());
    } catch (StorageException failure) {
      frames.close();
      reads.close();
      throw failure;
    }
    this.prewarmer = new Prewarmer(remote);
    engine.attach(remote);
    this.slots = IntStream.rangeClosed(range.from, range.to)
        .mapToObj(slot -> store.slots().state(range.table, slot)).toList();
    // Every reply of this activation then waits for a position after those of the previous one.
    slots.forEach(slot -> slot.appendedAt(frames.endPosition()));
  }

  private static void verify(List<Wal.SlotEnd> ends, Wal.Fenced fenced) throws StorageException {
    if (!ends.equals(fenced.ends())) {
      throw StorageException.broken("the data from the storage server (" + records(ends)
          + " records) does not match the WAL (" + records(fenced.ends()) + " records)");
    }
  }

  private static long records(List<Wal.SlotEnd> ends) {
    return ends.stream().mapToLong(Wal.SlotEnd::index).sum();
  }

  /** The WAL offset up to which the attached slots have all committed records. */
  public long offset() {
    return wal.committed();
  }

  /**
   * Applies the committed records that start at {@link #offset}, and skips those of other slots. They bypass the node log. Waits for room
   * in the write buffer. One thread at a time.
   */
  public void apply(ByteBuffer records) throws StorageException {
    long base = offset() - records.position();
    while (records.hasRemaining()) {
      RecordHeader next = RecordHeader.peek(records);
      int index = next.slot() - slots.getFirst().slot();
      if (index < 0 || index >= slots.size()) {
        skipTo(base + records.position(records.position() + next.bytes()).position());
      } else if (store.room().await()) {
        applyRun(slots.get(index), records, base);
      } else {
        throw StorageException.unavailable("the write buffer is full");
      }
    }
  }

  private void applyRun(SlotState slot, ByteBuffer records, long base) throws StorageException {
    store.locks().lockAfterWaiters(store.locks().stripe(slot.table(), slot.slot()));
    try {
      if (slot.isGone()) {
        throw StorageException.broken("the table was dropped");
      }
      store.markDirty(slot);
      for (int i = 0; i < MAX_RECORDS_PER_LOCK && records.hasRemaining()
          && RecordHeader.peek(records).slot() == slot.slot(); i++) {
        applyRecord(slot, new RecordView(records));
        // Under the slot's lock, so that a flush finds the offset that matches its memtable.
        skipTo(base + records.position());
      }
    } finally {
      store.flusher().grew(store.flusher().takeGrowth(slot), store.log().endPosition());
      store.locks().unlock(slot);
    }
  }

  private void applyRecord(SlotState slot, RecordView record) throws StorageException {
    Position position = record.header().position();
    if (position.index() != slot.index() + 1 || position.epoch() < slot.epoch()) {
      throw StorageException.broken(
          "record " + position + " does not continue slot " + slot.slot() + " at index " + slot.index());
    }
    EffectCopies.of(record).forEach(effect -> store.slots().apply(slot, effect));
    slot.recordApplied(position.epoch(), record.checksum(), record.keys());
  }

  private void skipTo(long offset) {
    wal.commit(0, offset);
  }

  /**
   * Makes followed slots those of a writer, with their caches. Fails unless they end exactly where the WAL did at the fence. Nothing may be
   * applied during or after this call.
   */
  public void promote(Wal.Writer writer, Wal.Fenced fenced) throws StorageException {
    int first = slots.getFirst().slot();
    List<SlotState> kept = slots.subList(writer.fromSlot() - first, writer.toSlot() + 1 - first);
    verify(kept.stream().filter(slot -> slot.index() > 0)
        .map(slot -> new Wal.SlotEnd(slot.slot(), slot.index(), slot.digest())).toList(), fenced);
    slots = kept;
    remote.narrow(writer.fromSlot(), writer.toSlot());
  }

  public TableFrames frames() {
    return frames;
  }

  /** The limit for the next append, which is a frame boundary. */
  public long maxAppendBytes() {
    return wal.maxAppendBytes();
  }

  /** The WAL has committed the next bytes of the table's records, and now ends at the given offset. */
  public void committed(int bytes, long endOffset) {
    wal.commit(bytes, endOffset);
    frames.shipped(bytes);
  }

  /** Gives back borrowed cache space that other tables need. Call it periodically. */
  public void trimCache() {
    remote.trimCache();
  }

  /** Moves idle slots to the end of the WAL, and the pin to the oldest offset still in use. Call it periodically. */
  public void advancePin() {
    long committed = wal.committed();
    if (pin.get() == committed) {
      return;
    }
    for (SlotState slot : slots) {
      if (store.locks().tryLock(slot, 0)) {
        try {
          remote.advance(slot.slot(), committed, slot.index());
        } finally {
          store.locks().unlock(slot);
        }
      }
    }
    pin.accumulateAndGet(remote.oldestOffset(), Math::max);
  }

  /** Schedules the expirer for the stored keys. Blocks for one request per slot. */
  public void findDue() {
    prewarmer.loadExpiryIndexes();
    slots.forEach(slot -> store.slots().findDue(slot.table(), slot.slot()));
  }

  /** Blocks while it fills the cache, until done or interrupted. Returns whether it read the whole table. */
  public boolean prewarm() {
    return prewarmer.run();
  }

  /** Saves the hot set for another node, and goes on serving. */
  public void shareHotSet() {
    prewarmer.shareHotSet();
  }

  public void saveHotSet() {
    prewarmer.saveHotSet();
  }

  public RemoteStats stats() {
    return remote.stats();
  }

  @Override
  public void close() {
    frames.close();
    remote.close();
  }
}
