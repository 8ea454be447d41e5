package io.pika.node.storage.read;

import io.pika.node.log.RecordView;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One effect of a record in the tail. Ordered by slot, then by key, then newest first. Only this process reads the encoding:
 *
 * <pre>| slot u32 | keyLength u32 | key | recordOffset u64 | ordinal u32 | recordBytes u32 | valueLength i32 | length u32 | value |</pre>
 *
 * @param ordinal the effect's place in its record, from 0
 * @param valueLength {@link #DELETED} for a tombstone
 * @param value the first bytes of a put's value, or the exclusive end of a deleted range
 */
record TailEntry(int slot, ByteBuffer key, long recordOffset, int ordinal, int recordBytes, int valueLength,
    ByteBuffer value) implements Comparable<TailEntry> {
  static final int DELETED = -1;

  /** Orders all effects of a table. It is an offset inside the record, because a record has more bytes than effects. */
  long sequence() {
    return recordOffset + ordinal;
  }

  boolean isDeleted() { return valueLength == DELETED; }

  boolean isNewerThan(@Nullable TailEntry other) {
    return other == null || sequence() > other.sequence();
  }

  void write(Spool out) {
    out.writeInt(slot);
    out.writeField(key);
    out.writeLong(recordOffset);
    out.writeInt(ordinal);
    out.writeInt(recordBytes);
    out.writeInt(valueLength);
    out.writeField(value);
  }

  static TailEntry read(ByteBuffer entries, int at) {
    ByteBuffer in = entries.duplicate().position(at);
    return new TailEntry(in.getInt(), RecordView.field(in), in.getLong(), in.getInt(), in.getInt(),
        in.getInt(), RecordView.field(in));
  }

  /** Compares an encoded entry with a key, without decoding it. */
  static int compare(ByteBuffer entries, int at, int slot, ByteBuffer key) {
    int order = Integer.compare(entries.getInt(at), slot);
    return order != 0
        ? order
        : Keys.compare(entries.slice(at + 2 * Integer.BYTES, entries.getInt(at + Integer.BYTES)), key);
  }

  @Override
  public int compareTo(TailEntry other) {
    int order = slot != other.slot ? Integer.compare(slot, other.slot) : Keys.compare(key, other.key);
    return order != 0 ? order : Long.compare(other.sequence(), sequence());
  }
}
