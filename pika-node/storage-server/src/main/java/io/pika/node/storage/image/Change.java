package io.pika.node.storage.image;

import io.pika.node.log.RecordView;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * One effect. Ordered by slot, then by key, then newest first.
 *
 * @param sequence its place in the log, from 1
 * @param value for a range delete, the exclusive end of the range
 * @param word0 with the next two, the key's first 24 bytes, so that most comparisons of a sort do not touch the key
 */
record Change(int slot, long sequence, Type type, ByteBuffer key, ByteBuffer value, long word0, long word1,
    long word2) implements Comparable<Change> {
  enum Type {
    PUT, DELETE, DELETE_RANGE
  }

  private static final List<Type> TYPES = List.of(Type.values());

  Change(int slot, long sequence, Type type, ByteBuffer key, ByteBuffer value) {
    this(slot, sequence, type, key, value, Keys.word(key, 0), Keys.word(key, Long.BYTES),
        Keys.word(key, 2 * Long.BYTES));
  }

  /** The encoding is for sort runs, which do not outlive the process. */
  @SuppressWarnings("EnumOrdinal") // Only this process reads it back.
  void write(Spool out) {
    out.writeInt(slot);
    out.writeLong(sequence);
    out.writeInt(type.ordinal());
    out.writeField(key);
    out.writeField(value);
  }

  long encodedBytes() {
    return Long.BYTES + 4L * Integer.BYTES + key.limit() + value.limit();
  }

  static Change read(ByteBuffer in) {
    return new Change(in.getInt(), in.getLong(), TYPES.get(in.getInt()), RecordView.field(in),
        RecordView.field(in));
  }

  int compareKey(int otherSlot, ByteBuffer otherKey) {
    return slot != otherSlot ? Integer.compare(slot, otherSlot) : Keys.compare(key, otherKey);
  }

  int compareKey(Change other) {
    if (slot != other.slot) {
      return Integer.compare(slot, other.slot);
    }
    if (word0 != other.word0) {
      return Long.compareUnsigned(word0, other.word0);
    }
    if (word1 != other.word1) {
      return Long.compareUnsigned(word1, other.word1);
    }
    return word2 != other.word2 ? Long.compareUnsigned(word2, other.word2) : Keys.compare(key, other.key);
  }

  @Override
  public int compareTo(Change other) {
    int order = compareKey(other);
    return order != 0 ? order : Long.compare(other.sequence, sequence);
  }
}
