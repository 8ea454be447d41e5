package io.pika.node.store.remote;

import io.pika.node.log.position.SlotSummary;
import io.pika.node.storage.TableReads;
import io.pika.node.store.api.stats.RemoteStats;
import io.pika.node.store.format.Layout;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Semaphore;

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

  /** The slots in use. The others are never read, and hold no pin. */
  private volatile List<RemoteSlot> attached;

  /** @param summaries as of the committed offset, of those slots from {@code fromSlot} through {@code toSlot} that have records */
  public RemoteTable(int id, int fromSlot, int toSlot, SortedMap<Integer, SlotSummary> summaries,
      TableReads reads, WalOffsets wal, CacheBudget budget) {
    this.id = id;
    this.wal = wal;
    this.reads = reads;
    this.storage = new MeteredReads(reads);
    this.cache = new PageCache(toSlot + 1, budget);
    this.summaries = summaries;
    this.slots = new ArrayList<>();
    long keys = summaries.values().stream().mapToLong(SlotSummary::keys).sum();
    Semaphore gapProbes = new Semaphore(1);
    for (int slot = 0; slot <= toSlot; slot++) {
      SlotSummary summary = summaries.get(slot);
      slots.add(new RemoteSlot(slot, wal.committed(), summary == null ? 0 : summary.newest().index(),
          cache, storage, new KeyLoader(cache.capacityBytes(), keys), gapProbes));
      if (summary == null && slot >= fromSlot) {
        cache.put(slot, Page.empty(Layout.DATA_FROM, Layout.DATA_TO, 0));
      }
    }
    this.attached = slots.subList(fromSlot, toSlot + 1);
  }

  /** Gives up the slots outside an inclusive range. */
  public void narrow(int fromSlot, int toSlot) {
    attached = slots.subList(fromSlot, toSlot + 1);
  }

  boolean isAttached(int slot) {
    return slot >= attached.getFirst().id && slot <= attached.getLast().id;
  }

  /** The attached slots that have records below the write buffer. */
  List<Integer> storedSlots() {
    return attached.stream().filter(RemoteSlot::hasRecords).map(slot -> slot.id).toList();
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
    return attached.stream().mapToLong(RemoteSlot::oldestOffset).min().orElseThrow();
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
