package io.pika.node.storage.read;

import io.pika.node.log.RecordView;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Turns the effects of whole records into entries that share the records' buffer. */
final class RecordEffects implements RecordView.Effects {
  private static final ByteBuffer NO_VALUE = ByteBuffer.allocate(0);

  private final Consumer<TailEntry> points;
  private final Consumer<TailEntry> ranges;
  private int slot;
  private long recordOffset;
  private int recordBytes;
  private int ordinal;

  RecordEffects(Consumer<TailEntry> points, Consumer<TailEntry> ranges) {
    this.points = points;
    this.ranges = ranges;
  }

  void replay(long offset, ByteBuffer records) {
    recordOffset = offset;
    for (ByteBuffer in = records.duplicate(); in.hasRemaining(); recordOffset += recordBytes) {
      int start = in.position();
      RecordView record = new RecordView(in);
      slot = record.header().slot();
      recordBytes = in.position() - start;
      ordinal = 0;
      record.replay(this);
    }
  }

  @Override
  public void put(ByteBuffer key, ByteBuffer value) {
    points.accept(next(key, value.limit(), value));
  }

  @Override
  public void delete(ByteBuffer key) {
    points.accept(next(key, TailEntry.DELETED, NO_VALUE));
  }

  @Override
  public void deleteRange(ByteBuffer from, ByteBuffer to) {
    ranges.accept(next(from, TailEntry.DELETED, to));
  }

  private TailEntry next(ByteBuffer key, int valueLength, ByteBuffer value) {
    return new TailEntry(slot, key, recordOffset, ordinal++, recordBytes, valueLength, value);
  }
}
