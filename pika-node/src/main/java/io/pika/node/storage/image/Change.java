package io.pika.node.storage.image;

import io.pika.node.log.RecordView;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * One effect. Ordered by slot, then by key, then newest first.
 *
 * @param sequence its place in the log, from 1
 * @param value for a range delete, the exclusive end of the range
 */
record Change(int slot, long sequence, Type type, ByteBuffer key,
    ByteBuffer value) implements Comparable<Change> {
  enum Type {
    PUT, DELETE, DELETE_RANGE
  }

  private static final List<Type> TYPES = List.of(Type.values());

  /** The encoding is for sort runs, which do not outlive the process. */
  @SuppressWarnings("EnumOrdinal") // Only this process reads it back.
  void write(Spool out) {
    out.writeInt(slot);
    out.writeLong(sequence);
    out.writeInt(type.ordinal());
    out.writeField(key);
    out.writeField(value);
  }

  static Change read(ByteBuffer in) {
    return new Change(in.getInt(), in.getLong(), TYPES.get(in.getInt()), RecordView.field(in),
        RecordView.field(in));
  }

  int compareKey(int otherSlot, ByteBuffer otherKey) {
    return slot != otherSlot ? Integer.compare(slot, otherSlot) : Keys.compare(key, otherKey);
  }

  @Override
  public int compareTo(Change other) {
    int order = compareKey(other.slot, other.key);
    return order != 0 ? order : Long.compare(other.sequence, sequence);
  }
}
