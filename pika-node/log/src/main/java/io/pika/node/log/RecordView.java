package io.pika.node.log;

import io.pika.node.log.position.Position;
import java.nio.ByteBuffer;

/**
 * An encoded record, read in place. Unlike {@link LogRecord} it copies no key or value, so the record may be larger than the heap.
 * Malformed bytes cause an {@link IllegalArgumentException}.
 */
public final class RecordView {
  /** The first byte of keys that hold a slot's internal state instead of user data. */
  public static final byte INTERNAL_KEY_PREFIX = 0x04;

  private static final int KEYS_AT = RecordBuffer.HEADER_BYTES - Long.BYTES;
  private static final int TIME_AT = KEYS_AT - Long.BYTES;

  private static final int TABLE_AT = RecordBuffer.LENGTH_BYTES;
  private static final int EPOCH_AT = TABLE_AT + Integer.BYTES + Short.BYTES;
  /** Ends the effects of a decrypted record; the rest is unused. */
  private static final byte PADDING = 5;

  /** Receives slices of the record's buffer. */
  public interface Effects {
    void put(ByteBuffer key, ByteBuffer value);

    void delete(ByteBuffer key);

    void deleteRange(ByteBuffer from, ByteBuffer to);
  }

  private final ByteBuffer bytes;
  private final RecordHeader header;

  /** Takes the record at the buffer's position and moves past it. */
  public RecordView(ByteBuffer in) {
    int start = in.position();
    int length = RecordBuffer.LENGTH_BYTES + field(in).remaining();
    if (length < RecordBuffer.HEADER_BYTES) {
      throw new IllegalArgumentException("a record is shorter than its header");
    }
    bytes = in.slice(start, length);
    RecordHeader stored = RecordHeader.peek(bytes);
    header = isDecrypted()
        ? new RecordHeader(stored.bytes(), -1, stored.slot(),
            new Position(~stored.position().epoch(), stored.position().index()))
        : stored;
  }

  /**
   * Makes a decrypted record report the checksum of its ciphertext, from which the WAL computed the slot's digest. A checksum of the
   * plaintext would reveal short values to the WAL. The record cannot grow, so the checksum replaces its table id, and an inverted epoch
   * says so.
   */
  public static void markDecrypted(ByteBuffer header, int checksum) {
    header.putInt(TABLE_AT, checksum).putLong(EPOCH_AT, ~header.getLong(EPOCH_AT));
  }

  /** Fills a decrypted record up to the length of its ciphertext. */
  public static ByteBuffer padding(int bytes) {
    return ByteBuffer.allocate(bytes).put(0, PADDING);
  }

  private boolean isDecrypted() { return bytes.getLong(EPOCH_AT) < 0; }

  public RecordHeader header() {
    return header;
  }

  public int checksum() {
    return isDecrypted() ? bytes.getInt(TABLE_AT) : header.checksum(bytes);
  }

  public long timeMs() {
    return bytes.getLong(TIME_AT);
  }

  /** The slot's key count after this record. */
  public long keys() {
    return bytes.getLong(KEYS_AT);
  }

  /** Not for a record that drops a table. */
  public void replay(Effects effects) {
    ByteBuffer in = bytes.duplicate().position(RecordBuffer.HEADER_BYTES);
    while (in.hasRemaining()) {
      byte op = in.get();
      switch (op) {
        case RecordBuffer.PUT -> effects.put(field(in), field(in));
        case RecordBuffer.DELETE -> effects.delete(field(in));
        case RecordBuffer.DELETE_RANGE -> effects.deleteRange(field(in), field(in));
        case PADDING -> in.position(in.limit());
        default -> throw new IllegalArgumentException("a record has an effect of unknown kind " + op);
      }
    }
  }

  /** Slices {@code | length u32 | bytes |} at the buffer's position and moves past it. */
  public static ByteBuffer field(ByteBuffer in) {
    int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("a record is truncated");
    }
    ByteBuffer field = in.slice(in.position(), length);
    in.position(in.position() + length);
    return field;
  }
}
