package io.pika.node.storage.entry;

import java.nio.ByteBuffer;

/**
 * One key of a layer. A range delete is stored as flags on the gaps between entries. Both neighbors of a gap have its flag, so a reader
 * in either direction needs only its next entry to know whether older layers are hidden.
 *
 * @param value all of it, or its first {@link Section#HEAD_BYTES} if the reader wants no more
 */
public record Entry(SlotKey key, EntryKind kind, ByteBuffer value, int valueLength, boolean deletedBefore,
    boolean deletedAfter) {
  public static final ByteBuffer NO_VALUE = ByteBuffer.allocate(0);

  public Entry(SlotKey key, EntryKind kind, ByteBuffer value, boolean deletedBefore, boolean deletedAfter) {
    this(key, kind, value, value.limit(), deletedBefore, deletedAfter);
  }

  public static Entry put(SlotKey key, ByteBuffer value) {
    return new Entry(key, EntryKind.PUT, value, false, false);
  }

  /** Whether it says no more than the gaps around it. */
  public boolean isRedundant() {
    return deletedBefore == deletedAfter && kind == (deletedBefore ? EntryKind.DELETE : EntryKind.NONE);
  }

  public boolean isCut() { return value.limit() < valueLength; }

  /** Its share of a chunk's raw bytes, in any version. */
  public long rawBytes() {
    return 2L * Integer.BYTES + key.key().limit() + valueLength;
  }
}
