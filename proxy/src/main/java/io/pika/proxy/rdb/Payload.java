package io.pika.proxy.rdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * What DUMP gives and RESTORE takes: a value as an RDB file has it, and the proof that it is whole.
 *
 * <pre>| type u8 | value | version u16 LE | crc64 of all before u64 LE |</pre>
 */
public final class Payload {
  private static final int FOOTER_BYTES = 10;

  private Payload() {}

  /** A payload of what was written: type and value. */
  public static byte[] of(RdbWriter value) {
    value.putLittleEndian(value.version(), 2);
    value.putLittleEndian(value.crc64(), 8);
    return value.bytes();
  }

  /** A payload of a value in the format already. */
  static byte[] of(RdbType type, byte[] value) {
    int versionAt = value.length + 1;
    ByteBuffer payload = ByteBuffer.allocate(versionAt + FOOTER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    payload.put((byte) type.code()).put(value).putShort((short) type.version());
    payload.putLong(Crc64.of(payload.array(), 0, versionAt + 2));
    return payload.array();
  }

  /**
   * True where it ends with a version that we know and with its own checksum. Redis 8 also accepts 0 for the checksum, and writes that in the
   * RESTORE commands of its replication stream and AOF.
   */
  public static boolean isIntact(byte[] payload) {
    if (payload.length < FOOTER_BYTES) {
      return false;
    }
    ByteBuffer footer = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
    int versionAt = payload.length - FOOTER_BYTES;
    int version = version(payload);
    long checksum = footer.getLong(versionAt + 2);
    return RdbVersion.isKnown(version) && ((checksum == 0 && RdbVersion.isRedisOnly(version))
        || checksum == Crc64.of(payload, 0, versionAt + 2));
  }

  /**
   * The type and value of an intact payload. What follows the value is ignored, as Redis ignores it.
   *
   * @param bytesMax see {@link RdbReader}
   */
  public static RdbReader read(byte[] payload, long bytesMax) {
    return read(payload, bytesMax, bytesMax);
  }

  /** The same, where one string may be no longer than so. */
  public static RdbReader read(byte[] payload, long bytesMax, long stringBytesMax) {
    return RdbReader.of(payload, 0, payload.length - FOOTER_BYTES, bytesMax, stringBytesMax)
        .inVersion(version(payload));
  }

  /** Whether an intact payload is of a version after Redis 7.0, and so may hold an {@link UnsupportedPart}. */
  public static boolean isNewer(byte[] payload) {
    return version(payload) > RdbVersion.WRITTEN;
  }

  private static int version(byte[] payload) {
    return ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).getShort(payload.length - FOOTER_BYTES)
        & 0xffff;
  }
}
