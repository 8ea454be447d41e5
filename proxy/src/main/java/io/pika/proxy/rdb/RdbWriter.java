package io.pika.proxy.rdb;

import io.pika.proxy.protocol.Numbers;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Writes the primitives of the RDB format, see {@link RdbReader}, into memory that grows to a limit, or to a sink in chunks. */
public final class RdbWriter {
  /** Longest decimal form of a 32 bit number. */
  private static final int INT_DIGITS_MAX = 11;
  /** Shorter strings cannot shrink. */
  private static final int COMPRESS_FROM_BYTES = 21;

  private static final int CHUNK_BYTES = 128 << 10;
  private static final Consumer<byte[]> DISCARD = _ -> {};

  private final GrowingBytes out;
  private final long bytesMax;
  private final @Nullable Consumer<byte[]> sink;
  private int version = RdbVersion.WRITTEN;
  private byte @Nullable [] pendingKey;
  /** Some output went to {@link #DISCARD}, so the rest need not be encoded. */
  private boolean discarded;

  /** @param bytesMax more than this is refused with {@link TooLongException} */
  public RdbWriter(long bytesMax) {
    this(bytesMax, null);
  }

  private RdbWriter(long bytesMax, @Nullable Consumer<byte[]> sink) {
    this.out = new GrowingBytes(bytesMax);
    this.bytesMax = bytesMax;
    this.sink = sink;
  }

  /** A writer without a size limit. Call {@link #flush} at the end. */
  public static RdbWriter streaming(Consumer<byte[]> sink) {
    return new RdbWriter(Long.MAX_VALUE, sink);
  }

  /** Passes the buffered bytes of a streaming writer to its sink. */
  public void flush() {
    discarded = DISCARD.equals(sink);
    if (sink != null && out.size() > 0) {
      sink.accept(out.take());
    }
  }

  /** Starts an entry of an RDB file. The key is written with the next value, because it stands between the value's type and contents. */
  public void beginKey(byte[] key, long expireAtMs) {
    if (expireAtMs != 0) {
      put(RdbFile.EXPIRE_MS);
      putLittleEndian(expireAtMs, Long.BYTES);
    }
    pendingKey = key;
  }

  /**
   * Writes a count and then the parts that it counts.
   *
   * @param parts writes the parts and returns their number; a streaming writer calls it twice if they exceed one chunk
   */
  void putCounted(ToLongFunction<RdbWriter> parts) {
    RdbWriter first = sink == null ? new RdbWriter(bytesMax) : streaming(DISCARD);
    putLength(parts.applyAsLong(first));
    if (first.discarded) {
      var _ = parts.applyAsLong(this);
    } else {
      putAll(first.bytes());
    }
  }

  void put(int value) {
    out.put(value);
  }

  /** Bytes in the format already. */
  void putAll(byte[] bytes) {
    if (sink == null || bytes.length <= CHUNK_BYTES) {
      out.put(bytes);
      flushIfFull();
      return;
    }
    flush();
    for (int from = 0; from < bytes.length; from += CHUNK_BYTES) {
      sink.accept(Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + CHUNK_BYTES)));
    }
  }

  private void flushIfFull() {
    if (out.size() >= CHUNK_BYTES) {
      flush();
    }
  }

  void putType(RdbType type) {
    out.put(type.code());
    version = Math.max(version, type.version());
    if (pendingKey != null) {
      putString(pendingKey);
      pendingKey = null;
    }
  }

  /** The RDB version that what was written needs. */
  int version() {
    return version;
  }

  /** @param length an unsigned number of 64 bits */
  void putLength(long length) {
    if (length >= 0 && length < 1 << 6) {
      out.put((int) length);
    } else if (length >= 0 && length < 1 << 14) {
      out.put(0x40 | (int) (length >> 8));
      out.put((int) length);
    } else if (length >>> 32 == 0) {
      out.put(0x80);
      out.putBigEndian(length, 4);
    } else {
      out.put(0x81);
      out.putBigEndian(length, 8);
    }
  }

  void putString(byte[] value) {
    if (!discarded && !putNumber(value) && !putCompressed(value)) {
      putLength(value.length);
      putAll(value);
    }
    flushIfFull();
  }

  void putLittleEndian(long value, int count) {
    out.putLittleEndian(value, count);
  }

  /** The checksum of all that was written. */
  long crc64() {
    return out.crc64();
  }

  byte[] bytes() {
    return out.bytes();
  }

  private boolean putNumber(byte[] value) {
    if (value.length > INT_DIGITS_MAX || !Numbers.isLong(value)) {
      return false;
    }
    long number = Numbers.parseLong(value);
    if (number != (int) number) {
      return false;
    }
    int size = number == (byte) number ? 1 : number == (short) number ? 2 : 4;
    out.put(size == 1 ? RdbReader.INT8 : size == 2 ? RdbReader.INT16 : RdbReader.INT32);
    out.putLittleEndian(number, size);
    return true;
  }

  private boolean putCompressed(byte[] value) {
    byte[] small = value.length < COMPRESS_FROM_BYTES ? null : Lzf.compress(value, value.length - 4);
    if (small == null) {
      return false;
    }
    out.put(RdbReader.COMPRESSED);
    putLength(small.length);
    putLength(value.length);
    putAll(small);
    return true;
  }
}
