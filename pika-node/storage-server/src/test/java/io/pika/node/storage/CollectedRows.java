package io.pika.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.node.storage.TableReads.At;
import io.pika.node.storage.TableReads.Direction;
import io.pika.node.storage.TableReads.Limits;
import io.pika.node.storage.TableReads.Range;
import io.pika.node.storage.read.KeyRange;
import io.pika.node.storage.read.RowSink;
import io.pika.node.storage.read.TableReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Keeps the rows of a read that goes to a {@link TableReader} directly. */
final class CollectedRows implements RowSink {
  static final Found ABSENT = new Found(Bytes.EMPTY, Bytes.EMPTY, -1);

  record Found(Bytes key, Bytes value, int valueLength) {}

  final List<Found> rows = new ArrayList<>();
  private final Limits limits;

  CollectedRows(Limits limits) {
    this.limits = limits;
  }

  /** Follows the pages of a range to its end. */
  static List<Found> scan(TableReader reader, At at, Range range, Limits limits) throws StorageException {
    List<Found> all = new ArrayList<>();
    for (Range rest = range;; rest = after(rest, all.getLast().key().array())) {
      CollectedRows page = new CollectedRows(limits);
      boolean complete = reader.scan(at,
          new KeyRange(ByteBuffer.wrap(rest.from()), ByteBuffer.wrap(rest.to()), rest.direction()), page);
      all.addAll(page.rows);
      if (complete) {
        return all;
      }
      assertThat(page.rows).hasSizeBetween(1, limits.maxEntries());
    }
  }

  static Range after(Range range, byte[] key) {
    return range.direction() == Direction.FORWARD
        ? new Range(Arrays.copyOf(key, key.length + 1), range.to(), range.direction())
        : new Range(range.from(), key, range.direction());
  }

  /** No test key starts with 0xFF. */
  static Range allKeys(Direction direction) {
    return new Range(new byte[0], new byte[]{-1}, direction);
  }

  @Override
  public int maxValueBytes() {
    return limits.maxValueBytes();
  }

  @Override
  public void add(ByteBuffer key, ByteBuffer value, int valueLength) {
    rows.add(
        new Found(copy(key, key.limit()), copy(value, Math.min(valueLength, maxValueBytes())), valueLength));
  }

  private static Bytes copy(ByteBuffer source, int length) {
    byte[] bytes = new byte[length];
    source.get(0, bytes);
    return Bytes.of(bytes);
  }

  @Override
  public void addAbsent() {
    rows.add(ABSENT);
  }

  @Override
  public boolean isEmpty() { return rows.isEmpty(); }

  @Override
  public boolean isFull() { return rows.size() >= limits.maxEntries(); }
}
