package io.pika.node.store.transfer;

import io.pika.node.log.TableFrames;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.store.Store;
import io.pika.node.store.api.RemoteStats;
import io.pika.node.store.remote.Prewarmer;
import io.pika.node.store.remote.RemoteEngine;
import io.pika.node.store.remote.RemoteTable;
import io.pika.node.store.remote.WalOffsets;
import io.pika.node.store.slot.SlotState;
import io.pika.node.wal.Wal;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** A serverless table in a store from {@link Store#openRemote}. Until it is attached, the store refuses its slots. Thread-safe. */
public final class AttachedTable implements AutoCloseable {
  private final Store store;
  private final TableFrames frames;
  private final WalOffsets wal;
  private final AtomicLong pin;
  private final RemoteTable remote;
  private final Prewarmer prewarmer;
  private final List<SlotState> slots;

  /**
   * Attaches the table as of the fence. From then on, the caller must append its {@link #frames} to the WAL and report each commit. It can be
   * attached again after {@link #close} and {@link Store#dropTable}.
   */
  public AttachedTable(Store store, TableReads.Source storage, Wal.Writer writer, Wal.Fenced fenced)
      throws StorageException {
    RemoteEngine engine = (RemoteEngine) store.engine();
    this.store = store;
    this.frames = store.log().follow(writer.table());
    this.wal = new WalOffsets(fenced.extent().end(), frames::loggedBytes);
    this.pin = new AtomicLong(fenced.extent().end());
    TableReads reads = storage.open(writer.table(), pin::get);
    try {
      this.remote = new RemoteTable(writer, fenced, reads, wal, engine.cacheBudget());
    } catch (StorageException failure) {
      frames.close();
      reads.close();
      throw failure;
    }
    this.prewarmer = new Prewarmer(remote);
    engine.attach(remote);
    this.slots = IntStream.rangeClosed(writer.fromSlot(), writer.toSlot())
        .mapToObj(slot -> store.slots().state(writer.table(), slot)).toList();
    // Every reply of this activation then waits for a position after those of the previous one.
    slots.forEach(slot -> slot.appendedAt(frames.endPosition()));
  }

  public TableFrames frames() {
    return frames;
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
