package io.pika.node.store.memory;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.concurrent.ThreadLocalRandom;

/**
 * 64 bits of a key, for all tables of the memory tier. They are others in each process: who can choose keys with the same ones makes
 * look-ups slow. A hot path.
 */
public final class KeyHash {
  private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class,
      ByteOrder.nativeOrder());
  private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class,
      ByteOrder.nativeOrder());
  private static final long SEED = ThreadLocalRandom.current().nextLong();
  private static final long STEP = 0x9E3779B97F4A7C15L;
  private static final long FACTOR = 0xD6E8FEB86659FD93L;

  private KeyHash() {}

  public static long of(byte[] key) {
    return of(key, 0, key.length);
  }

  public static long of(byte[] bytes, int from, int to) {
    long hash = SEED ^ to - from;
    for (int at = from; at < to - Long.BYTES; at += Long.BYTES) {
      hash = mix(hash, (long) LONG.get(bytes, at));
    }
    return mix(hash, lastWord(bytes, from, to));
  }

  /** Of a long key the last eight bytes, some of which may have been taken already. */
  private static long lastWord(byte[] bytes, int from, int to) {
    int length = to - from;
    if (length >= Long.BYTES) {
      return (long) LONG.get(bytes, to - Long.BYTES);
    }
    if (length >= Integer.BYTES) {
      return (long) (int) INT.get(bytes, from) << Integer.SIZE ^ (int) INT.get(bytes, to - Integer.BYTES);
    }
    return length == 0 ? 0 : bytes[from] << 16 ^ bytes[from + (length >> 1)] << 8 ^ bytes[to - 1];
  }

  /** The halves of a product of 128 bits, folded. */
  public static long mix(long hash, long word) {
    long mixed = (hash ^ word) + STEP;
    return mixed * FACTOR ^ Math.unsignedMultiplyHigh(mixed, FACTOR);
  }
}
