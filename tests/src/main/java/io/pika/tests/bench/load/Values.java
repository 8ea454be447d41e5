package io.pika.tests.bench.load;

import java.nio.ByteBuffer;

/** Bytes of values: random pieces of a pool that was filled ahead. One thread. */
public final class Values {
  private static final int POOL_BYTES = 4 << 20;

  private final ByteBuffer pool;
  /** A piece starts at a multiple of this. */
  private final int alignment;
  private final Chance chance;

  Values(long seed) {
    this(randomBytes(POOL_BYTES, seed), 1, seed);
  }

  private Values(ByteBuffer pool, int alignment, long seed) {
    this.pool = pool;
    this.alignment = alignment;
    chance = new Chance(~seed);
  }

  /** Incompressible values. The larger the pool, the more rarely two of them overlap within a compressor's window. */
  public static Values random(int poolBytes) {
    return new Values(randomBytes(poolBytes, 0), 1, 0);
  }

  /** Whole records from a buffer that is filled with records of this size. */
  public static Values records(ByteBuffer pool, int recordBytes) {
    return new Values(pool, recordBytes, 0);
  }

  private static ByteBuffer randomBytes(int bytes, long seed) {
    Chance chance = new Chance(seed);
    ByteBuffer pool = ByteBuffer.allocateDirect(bytes);
    while (pool.remaining() >= Long.BYTES) {
      pool.putLong(chance.next());
    }
    return pool;
  }

  void put(ByteBuffer buffer, int at, int bytes) {
    if (bytes > pool.limit()) {
      throw new IllegalArgumentException("a value of more than " + pool.limit() + " bytes");
    }
    buffer.put(at, pool, alignment * chance.below((pool.limit() - bytes) / alignment + 1), bytes);
  }
}
