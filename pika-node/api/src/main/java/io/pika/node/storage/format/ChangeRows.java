package io.pika.node.storage.format;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The request and the rows of READ_CHANGES. Each change follows the row of its record, and the last row is that of the next record.
 *
 * <pre>
 * request: | offset i64, or -1 to start at a time | skip u32 | afterMs i64 | with elements u8, from level 4 |
 * keys:    | 0 | offset u64 | skip u32 | timeMs u64 | slot u32 |    a record
 *          | 1 | key |                                              its entry; an empty value is a delete
 *          | 2 |                                                    a flush of the slot
 *          | 3 | fromMs u64 |                                       the only row if the history starts later
 *          | 4 | length u32 | from | to |                           a written element, or a deleted range if it has an end
 * </pre>
 */
public final class ChangeRows {
  public static final byte RECORD = 0;
  /** Also the first byte of an entry's key in the log. */
  public static final byte ENTRY = 1;
  public static final byte FLUSH = 2;
  public static final byte EXPIRED = 3;
  public static final byte ELEMENTS = 4;

  private static final int START_BYTES = 20;

  private ChangeRows() {}

  /** Where a read begins. */
  public sealed interface Start {}

  /** After so many changes of the record at a WAL offset. */
  public record Position(long offset, int skip) implements Start {}

  /** At the first record that is later, where a branch of this time ends. */
  public record After(long timeMs) implements Start {}

  public record RecordRow(Position position, long timeMs, int slot) {
    public ByteBuffer encode() {
      return ByteBuffer.allocate(25).put(RECORD).putLong(position.offset).putInt(position.skip)
          .putLong(timeMs).putInt(slot).flip();
    }

    public static RecordRow decode(byte[] key) {
      ByteBuffer in = ByteBuffer.wrap(key).position(1);
      return new RecordRow(new Position(in.getLong(), in.getInt()), in.getLong(), in.getInt());
    }
  }

  /** Slot-relative keys of elements. The end is empty for a single one. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record ElementsRow(byte[] from, byte[] to) {
    public static ByteBuffer encode(ByteBuffer from, ByteBuffer to) {
      return ByteBuffer.allocate(1 + Integer.BYTES + from.remaining() + to.remaining()).put(ELEMENTS)
          .putInt(from.remaining()).put(from.duplicate()).put(to.duplicate()).flip();
    }

    public static ElementsRow decode(byte[] key) {
      int fromAt = 1 + Integer.BYTES;
      int toAt = fromAt + ByteBuffer.wrap(key).getInt(1);
      return new ElementsRow(Arrays.copyOfRange(key, fromAt, toAt),
          Arrays.copyOfRange(key, toAt, key.length));
    }
  }

  /** Which changes a read returns, and so what a {@link Position} counts. */
  public enum Detail {
    ENTRIES, ELEMENTS;

    /** Leaves the request's position unchanged. */
    public static Detail decode(ByteBuffer in) {
      return in.remaining() > START_BYTES && in.get(in.position() + START_BYTES) == 1 ? ELEMENTS : ENTRIES;
    }
  }

  public static byte[] encodeWithElements(Start start) {
    byte[] request = encode(start);
    return ByteBuffer.allocate(request.length + 1).put(request).put((byte) 1).array();
  }

  public static byte[] encode(Start start) {
    ByteBuffer out = ByteBuffer.allocate(START_BYTES);
    return switch (start) {
      case Position(long offset, int skip) -> out.putLong(offset).putInt(skip).array();
      case After(long timeMs) -> out.putLong(-1).putInt(0).putLong(timeMs).array();
    };
  }

  public static Start decode(ByteBuffer in) {
    Position position = new Position(in.getLong(), in.getInt());
    return position.offset < 0 ? new After(in.getLong()) : position;
  }

  public static ByteBuffer expired(long fromMs) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(EXPIRED).putLong(fromMs).flip();
  }

  public static long historyStartMs(byte[] expiredKey) {
    return ByteBuffer.wrap(expiredKey).getLong(1);
  }
}
