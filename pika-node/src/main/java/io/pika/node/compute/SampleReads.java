package io.pika.node.compute;

import io.pika.node.history.History;
import io.pika.node.history.Position;
import io.pika.node.storage.TableReads;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.SlotSummary;
import io.pika.node.wal.Wal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The storage side of {@link WarmUp}'s sample table: one slot in which every user key has the same string, and scans find nothing. */
final class SampleReads implements TableReads {
  static final Wal.SlotEnd END = new Wal.SlotEnd(0, 1, 1);

  @Override
  public SortedMap<Integer, SlotSummary> attach(long walOffset) {
    Position newest = new Position(1, END.index());
    return new TreeMap<>(Map.of(END.slot(), new SlotSummary(newest, END.digest(), History.since(newest), 1)));
  }

  @Override
  public List<@Nullable Row> get(At at, List<byte[]> keys, Limits limits) {
    List<@Nullable Row> rows = new ArrayList<>();
    for (byte[] key : keys) {
      byte[] entry = ByteBuffer.allocate(16).put(Entry.STRING).array();
      rows.add(new Row(key, entry, entry.length));
    }
    return rows;
  }

  @Override
  public Page scan(At at, Range range, Limits limits) {
    return new Page(List.of(), true);
  }

  @Override
  public void saveHotSet(byte[] hotSet) {
    // The sample table never wakes again.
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
