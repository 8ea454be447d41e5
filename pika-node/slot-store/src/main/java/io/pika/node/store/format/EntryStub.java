package io.pika.node.store.format;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Stands for a long entry where its head and its length are enough. Stubs are never stored or cached. Whoever asks for one may get the
 * whole entry instead.
 *
 * <pre>| 1 u1 | type u7 | the rest of the head | length of the entry u32 |</pre>
 */
public final class EntryStub {
  /** As the limit of a read, this asks for a stub. */
  public static final int BYTES = Layout.HEAD_BYTES + Integer.BYTES;
  /** Storage servers send this much of any value, so a shorter entry needs no stub. */
  public static final int MAX_WHOLE_BYTES = 128;
  private static final byte MARK = (byte) 0x80;

  private EntryStub() {}

  /** The start must have at least {@link Layout#HEAD_BYTES}. */
  public static byte[] of(byte[] start, int entryBytes) {
    return ByteBuffer.allocate(BYTES).put((byte) (start[0] | MARK)).put(start, 1, Layout.HEAD_BYTES - 1)
        .putInt(entryBytes).array();
  }

  public static boolean isStub(byte[] entry) {
    return (entry[0] & MARK) != 0;
  }

  /** The head of a stub, or else the entry itself. */
  public static byte[] head(byte[] entry) {
    if (!isStub(entry)) {
      return entry;
    }
    byte[] head = Arrays.copyOf(entry, Layout.HEAD_BYTES);
    head[0] ^= MARK;
    return head;
  }

  /** The length of the value, of a stub or a whole entry. */
  public static int valueBytes(byte[] entry) {
    return (isStub(entry) ? ByteBuffer.wrap(entry).getInt(Layout.HEAD_BYTES) : entry.length)
        - Layout.ENTRY_HEADER_BYTES;
  }
}
