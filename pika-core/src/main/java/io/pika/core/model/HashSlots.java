package io.pika.core.model;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The slot of a key, as Redis Cluster computes it (cluster specification, "Hash tags"): CRC16/XMODEM of what is between
 * the first '{' and the first '}' after it if that is not empty, else of the whole key. Taken modulo the table's slot
 * count, a power of two. Slots are doubled one after the other, as linear hashing does it (Litwin 1980): when slot i + n is added to
 * n + i others, it gets half of the keys of slot i, its origin, and no other key moves.
 */
public record HashSlots(int slots) implements Partitioner {
  /** Polynomial 0x1021, initial value 0, nothing reflected. Row n: what a byte does to the checksum when n more follow. */
  private static final char[] CRC16 = crc16Table();
  private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class,
      ByteOrder.BIG_ENDIAN);
  private static final long EACH_BYTE = 0x0101010101010101L;

  @Override
  public int slot(byte[] bytes, int from, int to) {
    return slot(bytes, from, to, slots);
  }

  @Override
  public int version() {
    return slots;
  }

  /** For callers that have only a slot count, 1 to 16384. */
  public static int slot(byte[] bytes, int from, int to, int slots) {
    int open = indexOf(bytes, '{', from, to);
    int close = open < 0 ? open : indexOf(bytes, '}', open + 1, to);
    boolean hasTag = close > open + 1;
    int mask = Integer.highestOneBit(2 * slots - 1) - 1;
    int slot = crc16(bytes, hasTag ? open + 1 : from, hasTag ? close : to) & mask;
    return slot < slots ? slot : slot & mask >> 1;
  }

  /** The length of a key up to and including its hash tag; its whole length if it has none. */
  static int tagEnd(byte[] key) {
    int open = indexOf(key, '{', 0, key.length);
    int close = open < 0 ? open : indexOf(key, '}', open + 1, key.length);
    return close > open + 1 ? close + 1 : key.length;
  }

  private static int indexOf(byte[] key, char wanted, int from, int to) {
    int at = from;
    while (at < to && key.length - at >= Long.BYTES && !has((long) LONG.get(key, at), wanted)) {
      at += Long.BYTES;
    }
    for (; at < to; at++) {
      if (key[at] == wanted) {
        return at;
      }
    }
    return -1;
  }

  /** Whether one of eight bytes is this one (Hacker's Delight, 6-1). */
  private static boolean has(long word, char wanted) {
    long zeroThere = word ^ EACH_BYTE * wanted;
    return (zeroThere - EACH_BYTE & ~zeroThere & EACH_BYTE << 7) != 0;
  }

  /** Eight bytes in a step. Zeros in front change nothing, so what is odd goes first, as the end of a word. */
  private static int crc16(byte[] bytes, int from, int to) {
    int odd = (to - from) % Long.BYTES;
    int crc = odd == 0 ? 0 : crc16(first(bytes, from, odd));
    for (int at = from + odd; at != to; at += Long.BYTES) {
      crc = crc16((long) LONG.get(bytes, at) ^ (long) crc << 48);
    }
    return crc;
  }

  private static long first(byte[] bytes, int from, int count) {
    if (bytes.length - from >= Long.BYTES) {
      return (long) LONG.get(bytes, from) >>> (Long.SIZE - Byte.SIZE * count);
    }
    long word = 0;
    for (int i = 0; i < count; i++) {
      word = word << Byte.SIZE | (bytes[from + i] & 0xff);
    }
    return word;
  }

  private static int crc16(long word) {
    return share(word, 0) ^ share(word, 1) ^ share(word, 2) ^ share(word, 3) ^ share(word, 4) ^ share(word, 5)
        ^ share(word, 6) ^ share(word, 7);
  }

  private static int share(long word, int row) {
    return CRC16[(row << 8) + ((int) (word >>> (Byte.SIZE * row)) & 0xff)];
  }

  private static char[] crc16Table() {
    char[] table = new char[Long.BYTES << 8];
    for (int i = 0; i < 256; i++) {
      int crc = i << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) != 0 ? (crc << 1) ^ 0x1021 : crc << 1;
      }
      table[i] = (char) crc;
    }
    for (int i = 256; i < table.length; i++) {
      table[i] = (char) (table[i - 256] << 8 ^ table[table[i - 256] >>> 8]);
    }
    return table;
  }
}
