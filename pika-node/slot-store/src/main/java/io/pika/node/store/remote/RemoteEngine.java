package io.pika.node.store.remote;

import io.pika.node.store.api.stats.RemoteStats;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.engine.EngineBatch;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.EngineMaintenance;
import io.pika.node.store.engine.EngineSnapshot;
import io.pika.node.store.engine.NoMaintenance;
import io.pika.node.store.engine.ReadBudget;
import io.pika.node.store.engine.RemoteReader;
import io.pika.node.store.engine.StorageEngine;
import io.pika.node.store.format.FullSyncState;
import io.pika.node.store.format.Layout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * A storage engine that writes nothing: storage servers get the same effects from the WAL. It serves the attached tables.
 *
 * <p>Slot headers and the store's own keys are held in memory. An iterator without a slot prefix sees only those, which is enough to list
 * tables and slots. Slot data can be written only by the flusher; see {@link RemoteBatch}.
 */
public final class RemoteEngine implements StorageEngine, RemoteReader {
  private static final long ROUND_TRIP_NANOS = 500_000;
  private static final int PREFIX_BYTES = Layout.prefix(0, 0).length;

  final NavigableMap<byte[], byte[]> local = new ConcurrentSkipListMap<>(Layout.ORDER);
  private final CacheBudget cacheBudget;
  private final EngineMaintenance maintenance = new NoMaintenance();
  private final Map<Integer, RemoteTable> attached = new ConcurrentHashMap<>();

  public RemoteEngine(long cacheBytes) {
    this.cacheBudget = new CacheBudget(cacheBytes);
  }

  public CacheBudget cacheBudget() {
    return cacheBudget;
  }

  public void limitCache(int table, long bytes) {
    RemoteTable remote = attached.get(table);
    if (remote != null) {
      cacheBudget.cap(remote.cache, bytes);
    }
  }

  public RemoteStats stats(int table) {
    RemoteTable remote = attached.get(table);
    return remote == null ? RemoteStats.NONE : remote.stats();
  }

  public void attach(RemoteTable table) {
    if (serves(table.id)) {
      throw new IllegalStateException("table " + table.id + " is attached already");
    }
    table.summaries
        .forEach((slot, summary) -> local.put(Layout.key(Layout.prefix(table.id, slot), Layout.HEADER_KEY),
            Layout.encode(Layout.SlotHeader.of(summary, FullSyncState.NEVER))));
    cacheBudget.add(table.cache);
    attached.put(table.id, table);
  }

  void drop(int table) {
    RemoteTable dropped = attached.remove(table);
    if (dropped != null) {
      cacheBudget.remove(dropped.cache);
      dropped.close();
    }
    local.subMap(Layout.tableFrom(table), Layout.tableFrom(table + 1)).clear();
  }

  @Override
  public boolean serves(int table) {
    return attached.containsKey(table);
  }

  RemoteTable table(byte[] key) {
    RemoteTable table = attached.get(Layout.tableOf(key));
    if (table == null || Layout.slotOf(key) >= table.slots.size()) {
      throw new StoreException(StoreException.Kind.REMOTE, "the slot is not attached to this compute node");
    }
    return table;
  }

  RemoteSlot slot(byte[] key) {
    return table(key).slots.get(Layout.slotOf(key));
  }

  static boolean isSlotData(byte[] key) {
    return key.length > PREFIX_BYTES && key[PREFIX_BYTES] != Layout.HEADER_KEY[0]
        && Layout.tableOf(key) != Layout.OWN_TABLE;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return isSlotData(key) ? fetch(List.of(key), 1, Integer.MAX_VALUE).getFirst() : getCached(key);
  }

  @Override
  public byte @Nullable [] getCached(byte[] key) {
    if (isSlotData(key)) {
      return slot(key).getCached(Layout.relative(key), Integer.MAX_VALUE, ReadBudget.NONE);
    }
    byte[] value = local.get(key);
    return value == null ? null : value.clone();
  }

  @Override
  public byte @Nullable [] getCached(byte[] key, int maxBytes, ReadBudget budget) {
    return isSlotData(key) ? slot(key).getCached(Layout.relative(key), maxBytes, budget) : getCached(key);
  }

  @Override
  public boolean needsRequest(byte[] key, int maxBytes) {
    RemoteSlot slot = slot(key);
    return !slot.storage.isLocal() && !slot.isCached(Layout.relative(key), maxBytes);
  }

  @Override
  public List<byte @Nullable []> fetchReady(List<byte[]> keys, int enoughBytes, int maxValueBytes) {
    try (RemoteSnapshot snapshot = slot(keys.getFirst()).snapshot()) {
      return snapshot.getReady(keys.stream().map(Layout::relative).toList(), enoughBytes, maxValueBytes);
    }
  }

  @Override
  public List<byte @Nullable []> fetchHeads(List<byte[]> keys, int enoughBytes) {
    try (RemoteSnapshot snapshot = slot(keys.getFirst()).snapshot()) {
      return snapshot.heads(keys.stream().map(Layout::relative).toList(), enoughBytes);
    }
  }

  @Override
  public List<byte @Nullable []> fetch(List<byte[]> keys, int enoughBytes, int maxValueBytes) {
    try (RemoteSnapshot snapshot = slot(keys.getFirst()).snapshot()) {
      return snapshot.get(keys.stream().map(Layout::relative).toList(), enoughBytes, maxValueBytes);
    }
  }

  @Override
  public List<byte @Nullable []> getSome(List<byte[]> keys, byte[] buffer, int enoughBytes) {
    List<byte @Nullable []> values = new ArrayList<>();
    long bytes = 0;
    while (values.size() < keys.size() && bytes < enoughBytes) {
      byte[] first = keys.get(values.size());
      List<byte[]> ofOneSlot = keys.subList(values.size(), keys.size()).stream()
          .takeWhile(key -> Arrays.equals(key, 0, PREFIX_BYTES, first, 0, PREFIX_BYTES)).toList();
      for (byte[] value : fetch(ofOneSlot, enoughBytes, Integer.MAX_VALUE)) {
        values.add(
            value == null || value.length <= buffer.length ? value : Arrays.copyOf(value, buffer.length));
        bytes += value == null ? 0 : value.length;
      }
    }
    return values;
  }

  @Override
  public EngineIterator iterate(byte[] prefix, byte[] from, byte[] to) {
    if (prefix.length > 0) {
      RemoteSnapshot snapshot = slot(prefix).snapshot();
      return new PageIterator(snapshot, from, to, snapshot::close);
    }
    if (isSlotData(from)) {
      throw new IllegalArgumentException("slot data must be iterated under the slot's prefix");
    }
    return Layout.ORDER.compare(from, to) < 0
        ? new MapIterator(local.subMap(from, true, to, false))
        : EngineIterator.EMPTY;
  }

  @Override
  public EngineIterator iterateCached(byte[] prefix, byte[] from, byte[] to) {
    return iterateCached(prefix, from, to, ReadBudget.NONE);
  }

  @Override
  public EngineIterator iterateCached(byte[] prefix, byte[] from, byte[] to, ReadBudget budget) {
    return new PageIterator(new ReadyPages(slot(prefix), budget), from, to, () -> {});
  }

  @Override
  public EngineSnapshot snapshot(byte[] prefix) {
    return slot(prefix).snapshot();
  }

  @Override
  public long usualReadNanos() {
    return ROUND_TRIP_NANOS;
  }

  @Override
  public boolean mayStall() {
    return true;
  }

  @Override
  public void memtableFrozen(byte[] prefix) {
    slot(prefix).freeze(table(prefix).wal.mark());
  }

  @Override
  public EngineBatch newBatch(int expectedBytes) {
    return new RemoteBatch(this);
  }

  @Override
  public void flush() {
    // Each batch has already waited for the WAL.
  }

  @Override
  public EngineMaintenance maintenance() {
    return maintenance;
  }

  @Override
  public void close() {
    attached.keySet().forEach(this::drop);
  }
}
