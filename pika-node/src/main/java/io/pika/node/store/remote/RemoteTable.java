package io.pika.node.store.remote;

import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.store.api.RemoteStats;
import io.pika.node.store.api.SlotSummary;
import io.pika.node.store.format.Layout;
import io.pika.node.wal.Wal;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** The slots of an attached table, with their cache and their connection to the storage servers. Thread-safe. */
public final class RemoteTable implements AutoCloseable {
  final int id;
  final WalOffsets wal;
  final TableReads reads;
  final MeteredReads storage;
  final PageCache cache;
  /** The slots that had records when the table was attached. */
  final SortedMap<Integer, SlotSummary> summaries;
  final List<RemoteSlot> slots;

  /** Reads the slot headers as of the fence, and nothing else. Fails unless they end exactly where the WAL does. */
  public RemoteTable(Wal.Writer writer, Wal.Fenced fenced, TableReads reads, WalOffsets wal,
      CacheBudget budget)
      throws StorageException {
    this.id = writer.table();
    this.wal = wal;
    this.reads = reads;
    this.storage = new MeteredReads(reads);
    this.cache = new PageCache(writer.toSlot() + 1, budget);
    this.summaries = reads.attach(fenced);
    List<Wal.SlotEnd> ends = summaries.entrySet().stream()
        .map(slot -> new Wal.SlotEnd(slot.getKey(), slot.getValue().newest().index(),
            slot.getValue().digest()))
        .toList();
    if (!ends.equals(fenced.ends())) {
      throw StorageException.broken("the data from the storage server (" + records(ends)
          + " records) does not match the WAL (" + records(fenced.ends()) + " records)");
    }
    this.slots = new ArrayList<>();
    for (int slot = 0; slot <= writer.toSlot(); slot++) {
      SlotSummary summary = summaries.get(slot);
      slots.add(new RemoteSlot(slot, fenced.extent().end(), summary == null ? 0 : summary.newest().index(),
          cache, storage));
      if (summary == null) {
        cache.put(slot, Page.empty(Layout.DATA_FROM, Layout.DATA_TO, 0));
      }
    }
  }

  private static long records(List<Wal.SlotEnd> ends) {
    return ends.stream().mapToLong(Wal.SlotEnd::index).sum();
  }

  /**
   * Lets a slot without buffered writes read at a later offset.
   *
   * @param newestIndex of the slot's records, read after the offset was committed
   */
  public void advance(int slot, long committedOffset, long newestIndex) {
    slots.get(slot).advance(committedOffset, newestIndex);
  }

  /** The oldest WAL offset that may still be read. It never decreases. */
  public long oldestOffset() {
    return slots.stream().mapToLong(RemoteSlot::oldestOffset).min().orElseThrow();
  }

  public void trimCache() {
    cache.trim();
  }

  public RemoteStats stats() {
    long oldest = oldestOffset();
    return new RemoteStats(cache.bytes(), cache.capacityBytes(), storage.hits.sum(), storage.misses.sum(),
        cache.evictions(),
        storage.requests.sum(), storage.bytes.sum(), storage.nanos.sum(), storage.errors.sum(),
        wal.committed() - oldest);
  }

  /** Ends the flushes that wait for the WAL, and the pin. */
  @Override
  public void close() {
    wal.close();
    reads.close();
  }
}
