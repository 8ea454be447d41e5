package io.pika.node.store.remote;

import io.pika.node.log.LogRecord;
import io.pika.node.log.position.Digest;
import io.pika.node.log.position.History;
import io.pika.node.log.position.Position;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.store.format.Layout;
import io.pika.node.wal.Wal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A WAL and a storage server in memory. It keeps every version, and refuses offsets that a real server could not serve. */
public final class FakeStorage implements TableReads, TableReads.Source {
  private static final int MAX_READY_VALUE_BYTES = 128 << 10;

  private final Map<Integer, NavigableMap<byte[], NavigableMap<Long, Optional<byte[]>>>> slots = new HashMap<>();
  private final SortedMap<Integer, SlotSummary> summaries = new TreeMap<>();
  private final TreeSet<Long> boundaries = new TreeSet<>(Set.of(0L));
  private byte[] hotSet = {};
  LongSupplier pin = () -> 0;
  volatile @Nullable String failure;
  /** Runs once, between the next read and its reply. */
  final AtomicReference<@Nullable Runnable> beforeReply = new AtomicReference<>();
  /** Whether it stands for a server in the compute node's process. */
  volatile boolean local;
  /** Asked for each row of a read that does not wait. */
  volatile BooleanSupplier isReady = () -> true;
  final AtomicInteger blockingReads = new AtomicInteger();
  /** Includes those that were not ready. */
  final AtomicInteger directReads = new AtomicInteger();

  @Override
  public TableReads open(int table, LongSupplier oldest) {
    pin = oldest;
    return this;
  }

  public synchronized long append(ByteBuffer records) {
    long start = boundaries.last() - records.position();
    while (records.hasRemaining()) {
      LogRecord record = LogRecord.decode(records);
      long end = start + records.position();
      boundaries.add(end);
      record.effects().forEach(effect -> apply(keys(record.slot()), effect, end));
      SlotSummary before = summaries.getOrDefault(record.slot(), Layout.SlotHeader.NONE.summary());
      Position newest = new Position(record.epoch(), record.index());
      summaries.put(record.slot(), new SlotSummary(newest, Digest.after(before.digest(), record.checksum()),
          History.since(newest), record.keys()));
    }
    return boundaries.last();
  }

  private static void apply(NavigableMap<byte[], NavigableMap<Long, Optional<byte[]>>> keys,
      LogRecord.Effect effect, long offset) {
    switch (effect) {
      case LogRecord.Put put ->
        keys.computeIfAbsent(put.key(), _ -> new TreeMap<>()).put(offset, Optional.of(put.value()));
      case LogRecord.Delete delete ->
        keys.computeIfAbsent(delete.key(), _ -> new TreeMap<>()).put(offset, Optional.empty());
      case LogRecord.DeleteRange range -> keys.subMap(range.from(), range.to()).values()
          .forEach(versions -> versions.put(offset, Optional.empty()));
      case LogRecord.DropTable _ -> throw new AssertionError("a drop in the WAL");
    }
  }

  private NavigableMap<byte[], NavigableMap<Long, Optional<byte[]>>> keys(int slot) {
    return slots.computeIfAbsent(slot, _ -> new TreeMap<>(Layout.ORDER));
  }

  public synchronized Wal.Fenced fence(int table) {
    return new Wal.Fenced(new Wal.Extent(table, 0, boundaries.last(), Long.MAX_VALUE),
        summaries.entrySet().stream()
            .map(slot -> new Wal.SlotEnd(slot.getKey(), slot.getValue().newest().index(),
                slot.getValue().digest()))
            .toList(),
        true);
  }

  @Override
  public synchronized SortedMap<Integer, SlotSummary> attach(long walOffset) {
    return new TreeMap<>(summaries);
  }

  @Override
  public List<@Nullable Row> get(At at, List<byte[]> keys, Limits limits) throws StorageException {
    List<@Nullable Row> rows = new ArrayList<>();
    for (long bytes = 0; rows.size() < keys.size() && bytes < limits.enoughBytes();) {
      Row row = row(at, keys.get(rows.size()), limits);
      rows.add(row);
      bytes += row == null ? 0 : row.value().length;
    }
    return reply(at, rows);
  }

  @Override
  public TableReads.Page scan(At at, Range range, Limits limits) throws StorageException {
    return reply(at, read(at, range, limits));
  }

  @Override
  public boolean isLocal() { return local; }

  @Override
  public @Nullable Row getNow(At at, byte[] key, int maxValueBytes) {
    Row row = row(at, key, new Limits(1, 1, maxValueBytes));
    if (!startDirectRead(at) || !isRowReady(row)) {
      return Row.NOT_READY;
    }
    return row == null ? null : new Row(new byte[0], row.value(), row.valueLength());
  }

  @Override
  public TableReads.@Nullable Page scanNow(At at, Range range, Limits limits) {
    TableReads.Page page = read(at, range, limits);
    if (!startDirectRead(at)) {
      return null;
    }
    List<Row> ready = page.rows().stream().takeWhile(this::isRowReady).toList();
    boolean complete = page.complete() && ready.size() == page.rows().size() && isReady.getAsBoolean();
    return complete || !ready.isEmpty() ? new TableReads.Page(ready, complete) : null;
  }

  /** False if the pin has passed the offset, which a direct read does not prevent. */
  private synchronized boolean startDirectRead(At at) {
    if (!local || !boundaries.contains(at.walOffset())) {
      throw new AssertionError("a direct read of a remote server, or not at a record boundary: " + at);
    }
    directReads.incrementAndGet();
    return at.walOffset() >= pin.getAsLong();
  }

  private boolean isRowReady(@Nullable Row row) {
    return (row == null || row.value().length <= MAX_READY_VALUE_BYTES) && isReady.getAsBoolean();
  }

  synchronized TableReads.Page read(At at, Range range, Limits limits) {
    NavigableSet<byte[]> keys = keys(at.slot()).navigableKeySet().subSet(range.from(), true, range.to(),
        false);
    List<Row> rows = new ArrayList<>();
    long bytes = 0;
    for (byte[] key : range.direction() == Direction.FORWARD ? keys : keys.reversed()) {
      Row row = row(at, key, limits);
      if (row != null) {
        rows.add(row);
        bytes += (long) key.length + row.value().length;
        if (rows.size() == limits.maxEntries() || bytes >= limits.enoughBytes()) {
          return new TableReads.Page(rows, false);
        }
      }
    }
    return new TableReads.Page(rows, true);
  }

  private synchronized @Nullable Row row(At at, byte[] key, Limits limits) {
    return Optional.ofNullable(keys(at.slot()).get(key)).map(versions -> versions.floorEntry(at.walOffset()))
        .flatMap(Map.Entry::getValue)
        .map(value -> new Row(key, Arrays.copyOf(value, Math.min(value.length, limits.maxValueBytes())),
            value.length))
        .orElse(null);
  }

  private <T> T reply(At at, T reply) throws StorageException {
    blockingReads.incrementAndGet();
    Optional.ofNullable(beforeReply.getAndSet(null)).ifPresent(Runnable::run);
    synchronized (this) {
      if (!boundaries.contains(at.walOffset()) || at.walOffset() < pin.getAsLong()) {
        throw StorageException.broken(at + " is not a pinned, committed record boundary");
      }
    }
    String cause = failure;
    if (cause != null) {
      throw StorageException.broken(cause);
    }
    return reply;
  }

  @Override
  public void saveHotSet(byte[] saved) {
    hotSet = saved;
  }

  @Override
  public byte[] hotSet() {
    return hotSet;
  }

  @Override
  public void close() {
    // The next activation uses the same data.
  }
}
