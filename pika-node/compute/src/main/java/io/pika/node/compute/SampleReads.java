package io.pika.node.compute;

import io.pika.node.log.position.History;
import io.pika.node.log.position.Position;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.storage.TableReads;
import io.pika.node.store.api.Entry;
import io.pika.node.wal.Wal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The storage side of the sample table that a pool process warms up with: one slot of strings, the same at every WAL offset. */
public final class SampleReads implements TableReads {
  public static final Wal.SlotEnd END = new Wal.SlotEnd(0, 1, 1);
  /** Starts the stored form of a client's key. */
  private static final String KEY_PREFIX = "\1";
  /** A string without an expiry time. */
  private static final byte[] ENTRY = ByteBuffer.allocate(128).put(Entry.STRING).array();

  private final NavigableSet<byte[]> stored = new TreeSet<>(Arrays::compareUnsigned);

  /** Stores this many keys: those with the even numbers from 0. */
  public SampleReads(int keys) {
    for (int i = 0; i < keys; i++) {
      stored.add((KEY_PREFIX + key(2 * i)).getBytes(StandardCharsets.UTF_8));
    }
  }

  public static String key(int number) {
    return "key:" + number;
  }

  @Override
  public SortedMap<Integer, SlotSummary> attach(long walOffset) {
    Position newest = new Position(1, END.index());
    return new TreeMap<>(
        Map.of(END.slot(), new SlotSummary(newest, END.digest(), History.since(newest), stored.size())));
  }

  @Override
  public List<@Nullable Row> get(At at, List<byte[]> keys, Limits limits) {
    List<@Nullable Row> rows = new ArrayList<>();
    for (byte[] key : keys) {
      rows.add(stored.contains(key) ? row(key, limits) : null);
    }
    return rows;
  }

  @Override
  public Page scan(At at, Range range, Limits limits) {
    NavigableSet<byte[]> keys = stored.subSet(range.from(), true, range.to(), false);
    List<Row> rows = new ArrayList<>();
    long bytes = 0;
    for (byte[] key : range.direction() == Direction.FORWARD ? keys : keys.descendingSet()) {
      if (rows.size() >= limits.maxEntries() || bytes >= limits.enoughBytes()) {
        return new Page(rows, false);
      }
      rows.add(row(key, limits));
      bytes += key.length + rows.getLast().value().length;
    }
    return new Page(rows, true);
  }

  private static Row row(byte[] key, Limits limits) {
    return new Row(key.clone(), Arrays.copyOf(ENTRY, Math.min(ENTRY.length, limits.maxValueBytes())),
        ENTRY.length);
  }

  @Override
  public void saveHotSet(byte[] hotSet) {
    // The sample table is small enough to be loaded whole.
  }

  @Override
  public byte[] hotSet() {
    return new byte[0];
  }

  @Override
  public void close() {
    // Nothing is open.
  }
}
