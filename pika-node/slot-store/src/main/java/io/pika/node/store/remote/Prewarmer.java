package io.pika.node.store.remote;

import io.pika.node.log.position.SlotSummary;
import io.pika.node.storage.TableReads;
import io.pika.node.store.format.Layout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Fills the cache after a wake, one request at a time: the whole table if it is small, otherwise the hot set. Reads block. */
public final class Prewarmer {
  private static final long MAX_BYTES = 64 << 20;
  private static final int KEYS_PER_REQUEST = 128;
  private static final int BYTES_PER_REQUEST = 256 << 10;
  private static final int SAMPLED_KEYS = 64;
  /** Assumed for the elements of collections when the size of a table is estimated. */
  private static final int ELEMENT_BYTES = 128;

  private final RemoteTable table;
  private final long budgetBytes;
  private long loadedBytes;
  private volatile boolean hotSetLoaded;
  private volatile boolean stopped;
  private volatile boolean finished;
  private volatile boolean whole;

  public Prewarmer(RemoteTable table) {
    this.table = table;
    this.budgetBytes = Math.min(MAX_BYTES, table.cache.capacityBytes() / 2);
  }

  /** Caches the start of each slot's expiry index, and whether it has orphaned keys, usually in one request per slot. */
  public void loadExpiryIndexes() {
    TableReads.Limits limits = new TableReads.Limits(SAMPLED_KEYS, Page.TARGET_BYTES, Page.SHORT_VALUE_BYTES);
    for (int slot : table.storedSlots()) {
      if (!scan(slot, Layout.STRAYS_KEY, Layout.DATA_TO, limits).covers(Layout.EXPIRY_FROM)) {
        scan(slot, Layout.EXPIRY_FROM, Layout.DATA_TO, limits);
      }
    }
  }

  /** Returns whether it read the whole table. Does nothing after a run that has finished. */
  public boolean run() {
    if (finished) {
      return whole;
    }
    loadedBytes = 0;
    whole = looksSmall()
        && table.storedSlots().stream()
            .allMatch(slot -> loadRange(slot, Layout.DATA_FROM, Layout.DATA_TO));
    loadedBytes = 0;
    if (!whole && mayLoad()) {
      loadHotSet();
    }
    hotSetLoaded = !whole && !stopped;
    finished = !Thread.currentThread().isInterrupted();
    return whole;
  }

  private void loadHotSet() {
    Map<Integer, List<byte[]>> keys = new TreeMap<>();
    List<HotSet.Item> items = HotSet.decode(table.reads.hotSet(), table.slots.size()).stream()
        .filter(item -> table.isAttached(item.slot())).toList();
    items.stream().filter(HotSet.Item::isKey)
        .forEach(item -> keys.computeIfAbsent(item.slot(), _ -> new ArrayList<>()).add(item.from()));
    keys.forEach(this::loadKeys);
    for (HotSet.Item item : items) {
      if (!item.isKey() && loadRange(item.slot(), item.from(), item.to())) {
        Page page = table.cache.covering(item.slot(), item.from());
        if (page != null) {
          page.hot = true;
        }
      }
    }
  }

  private void loadKeys(int slot, List<byte[]> keys) {
    int done = 0;
    while (done < keys.size() && mayLoad()) {
      try (RemoteSnapshot snapshot = table.slots.get(slot).snapshot()) {
        for (byte[] value : snapshot.get(keys.subList(done, Math.min(keys.size(), done + KEYS_PER_REQUEST)),
            BYTES_PER_REQUEST)) {
          loadedBytes += value == null ? 0 : value.length;
          done++;
        }
      }
    }
  }

  private boolean loadRange(int slot, byte[] from, byte[] to) {
    for (byte[] at = from; Layout.ORDER.compare(at, to) < 0;) {
      if (!mayLoad()) {
        return false;
      }
      Page page = scan(slot, at, to, new TableReads.Limits(Integer.MAX_VALUE,
          Math.clamp(budgetBytes - loadedBytes, 1, BYTES_PER_REQUEST), table.cache.maxValueBytes()));
      loadedBytes += Math.max(page.heapBytes(),
          IntStream.range(0, page.rows()).mapToLong(page::valueLength).sum());
      at = page.to;
    }
    return true;
  }

  /** Extrapolates from the first keys. A wrong guess wastes no more than the budget. */
  private boolean looksSmall() {
    List<Map.Entry<Integer, SlotSummary>> filled = table.summaries.entrySet().stream()
        .filter(each -> table.isAttached(each.getKey()) && each.getValue().keys() > 0).toList();
    long keys = filled.stream().mapToLong(each -> each.getValue().keys()).sum();
    if (keys == 0 || keys * Layout.HEAD_BYTES > budgetBytes) {
      return keys == 0;
    }
    int slot = filled.getFirst().getKey();
    try (RemoteSnapshot snapshot = table.slots.get(slot).snapshot()) {
      // Past the cache, where these truncated values would replace hot ones.
      TableReads.Page sample = table.storage.scan(new TableReads.At(slot, snapshot.offset()),
          new TableReads.Range(Layout.META_FROM, Layout.META_TO, TableReads.Direction.FORWARD),
          new TableReads.Limits(SAMPLED_KEYS, Page.TARGET_BYTES, Layout.HEAD_BYTES));
      return keys
          * sample.rows().stream().mapToLong(Prewarmer::estimatedBytes).average().orElse(0) <= budgetBytes;
    }
  }

  private static long estimatedBytes(TableReads.Row key) {
    long elements = Layout.hasSeparateRows(key.value()) ? Layout.sizeOf(key.value()) : 0;
    return elements * ELEMENT_BYTES + Page.ROW_HEADER_BYTES + key.key().length + key.valueLength();
  }

  private Page scan(int slot, byte[] from, byte[] to, TableReads.Limits limits) {
    try (RemoteSnapshot snapshot = table.slots.get(slot).snapshot()) {
      return snapshot.scan(new TableReads.Range(from, to, TableReads.Direction.FORWARD), limits);
    }
  }

  private boolean mayLoad() {
    return !stopped && loadedBytes < budgetBytes && !Thread.currentThread().isInterrupted();
  }

  /** Stops loading and saves the hot set. A small table needs none, and an activation too short to load the previous one keeps that. */
  public void saveHotSet() {
    stopped = true;
    if (hotSetLoaded) {
      shareHotSet();
    }
  }

  /** Replaces the attached slots' part of the saved hot set. Two writers that save at the same moment may lose one part. */
  public void shareHotSet() {
    List<Map.Entry<Page, Integer>> hot = table.cache.hotPages().stream()
        .filter(page -> table.isAttached(page.getValue())).toList();
    if (!hot.isEmpty()) {
      table.reads.saveHotSet(HotSet.encode(HotSet.decode(table.reads.hotSet(), Integer.MAX_VALUE).stream()
          .filter(item -> !table.isAttached(item.slot())).toList(), hot));
    }
  }
}
