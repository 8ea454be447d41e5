package io.pika.node.copy;

import io.pika.node.store.api.SlotEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A piece of a slot's contents: entries in the order of their keys.
 *
 * <pre>| last u8 | any times: key bytes u32 | value bytes u32 | key | value |</pre>
 *
 * @param bytes as above
 * @param checksum over them, CRC-32C
 */
public record Chunk(byte[] bytes, int checksum) {
  private static final int ENTRY_BYTES = 8;

  /** One thread. */
  static final class Builder {
    private ByteBuffer out = ByteBuffer.allocate(ENTRY_BYTES);

    /** Starts a chunk in the buffer of the previous one, unless a large value has made that far too big. */
    void start(int expectedBytes) {
      out = out.capacity() > 4L * expectedBytes ? ByteBuffer.allocate(ENTRY_BYTES) : out;
      out.clear().put((byte) 0);
    }

    void add(byte[] key, byte[] value) {
      int end = out.position() + ENTRY_BYTES + key.length + value.length;
      if (end > out.capacity()) {
        out = ByteBuffer.allocate(Math.max(end, 2 * out.capacity())).put(out.flip());
      }
      out.putInt(key.length).putInt(value.length).put(key).put(value);
    }

    int size() {
      return out.position();
    }

    Chunk build(boolean last) {
      byte[] bytes = Arrays.copyOf(out.array(), out.position());
      bytes[0] = (byte) (last ? 1 : 0);
      return new Chunk(bytes, checksum(bytes));
    }
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  public boolean isIntact() { return bytes.length > 0 && checksum(bytes) == checksum; }

  /** Whether no other comes behind it. */
  public boolean last() {
    return bytes[0] != 0;
  }

  /** @throws CopyException it was changed on the way */
  List<SlotEntry> entries() throws CopyException {
    if (!isIntact()) {
      throw new CopyException("a chunk was damaged in transit");
    }
    List<SlotEntry> entries = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(bytes, 1, bytes.length - 1);
    while (in.hasRemaining()) {
      byte[] key = new byte[in.getInt()];
      byte[] value = new byte[in.getInt()];
      in.get(key).get(value);
      entries.add(new SlotEntry(key, value));
    }
    return entries;
  }
}
