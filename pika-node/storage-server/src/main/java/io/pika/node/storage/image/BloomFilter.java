package io.pika.node.storage.image;

import io.pika.node.storage.entry.Keys;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The filter of one chunk, with about 0.15% false positives. The hash and the probe sequence are part of the format. */
public final class BloomFilter {
  private static final int BITS_PER_KEY = 14;
  private static final int MIN_BYTES = 8;
  private static final int PROBES = 8;
  private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

  private BloomFilter() {}

  public static int hash(ByteBuffer key) {
    CRC32C crc = new CRC32C();
    crc.update(key.duplicate());
    return (int) crc.getValue();
  }

  /** Stands for any entry in the collection of an element. */
  static int collectionHash(ByteBuffer element) {
    return hash(Keys.collection(element));
  }

  /** Stands for a deleted range in the collection of an element. */
  static int rangeDeleteHash(ByteBuffer element) {
    return ~collectionHash(element);
  }

  public static byte[] build(int[] hashes) {
    byte[] filter = new byte[Math.max(MIN_BYTES, Math.ceilDiv(hashes.length * BITS_PER_KEY, Byte.SIZE))];
    for (int hash : hashes) {
      for (int probe = 0; probe < PROBES; probe++) {
        int bit = bit(hash, probe, filter.length);
        filter[bit / Byte.SIZE] |= (byte) (1 << (bit % Byte.SIZE));
      }
    }
    return filter;
  }

  /** An empty filter matches everything. */
  public static boolean mayContain(byte[] filter, int hash) {
    return mayContain(filter, 0, filter.length, hash);
  }

  /** For a filter that is part of an array. */
  static boolean mayContain(byte[] bytes, int from, int length, int hash) {
    for (int probe = 0; probe < PROBES && length > 0; probe++) {
      int bit = bit(hash, probe, length);
      if ((bytes[from + bit / Byte.SIZE] & (1 << (bit % Byte.SIZE))) == 0) {
        return false;
      }
    }
    return true;
  }

  private static int bit(int hash, int probe, int filterBytes) {
    long mixed = ((long) hash * PROBES + probe) * MULTIPLIER;
    return (int) Math.unsignedMultiplyHigh((mixed ^ (mixed >>> 32)) * MULTIPLIER,
        (long) filterBytes * Byte.SIZE);
  }
}
