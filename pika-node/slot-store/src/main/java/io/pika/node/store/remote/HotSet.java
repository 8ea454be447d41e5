package io.pika.node.store.remote;

import io.pika.node.storage.TableReads;
import io.pika.node.store.format.Layout;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The keys and ranges that were read before a suspend. It is only a hint: an unknown version or a damaged entry ends the list.
 *
 * <pre>| version u8 | entries |    entry: | slot u16 | fromLength u16 | from | toLength u16 | to |    a single key has no "to"</pre>
 */
final class HotSet {
  private static final byte VERSION = 1;
  private static final int MAX_KEY_BYTES = 1024;

  /** The keys in [from, to), or just {@code from} if {@code to} is empty. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Item(int slot, byte[] from, byte[] to) {
    boolean isKey() { return to.length == 0; }
  }

  private HotSet() {}

  /** @param kept of other writers; they get up to half of the space */
  static byte[] encode(List<Item> kept, List<Map.Entry<Page, Integer>> pages) {
    ByteBuffer out = ByteBuffer.allocate(TableReads.MAX_HOT_SET_BYTES).put(VERSION);
    kept.stream().takeWhile(_ -> out.position() < out.capacity() / 2).forEach(item -> write(out, item));
    for (int i = 0; i < pages.size() && out.remaining() > MAX_KEY_BYTES; i++) {
      Page page = pages.get(i).getKey();
      int slot = pages.get(i).getValue();
      int[] whole = IntStream.range(0, page.rows()).filter(row -> page.hasValue(row, Integer.MAX_VALUE))
          .toArray();
      if (whole.length > 1 && whole.length == page.rows()) {
        write(out, new Item(slot, page.from, page.to));
      } else {
        Arrays.stream(whole).forEach(row -> write(out, new Item(slot, page.key(row), Layout.NO_VALUE)));
      }
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  private static void write(ByteBuffer out, Item item) {
    boolean internal = item.from[0] == Layout.INTERNAL && (item.isKey() || item.to[0] == Layout.INTERNAL);
    if (!internal && item.from.length + item.to.length <= Math.min(MAX_KEY_BYTES,
        out.remaining() - 3 * Character.BYTES)) {
      out.putChar((char) item.slot).putChar((char) item.from.length).put(item.from)
          .putChar((char) item.to.length).put(item.to);
    }
  }

  static List<Item> decode(byte[] bytes, int slots) {
    List<Item> items = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      for (boolean valid = in.get() == VERSION; valid && in.hasRemaining();) {
        Item item = new Item(in.getChar(), key(in), key(in));
        valid = item.slot < slots && item.from.length > 0 && item.from[0] >= Layout.META
            && (item.isKey() || Layout.ORDER.compare(item.from, item.to) < 0);
        if (valid) {
          items.add(item);
        }
      }
      return items;
    } catch (BufferUnderflowException _) {
      return items;
    }
  }

  private static byte[] key(ByteBuffer in) {
    byte[] key = new byte[in.getChar()];
    in.get(key);
    return key;
  }
}
