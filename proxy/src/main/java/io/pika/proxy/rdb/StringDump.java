package io.pika.proxy.rdb;

/** A string in the RDB format. */
public final class StringDump {
  private StringDump() {}

  public static void write(RdbWriter out, byte[] value) {
    out.putType(RdbType.STRING);
    out.putString(value);
  }

  /** Writes a string without holding all of it, uncompressed. */
  public static void writeParts(RdbWriter out, long length, Items<byte[]> parts) {
    out.putType(RdbType.STRING);
    out.putLength(length);
    parts.each(out::putAll);
  }

  /** What follows the type. */
  public static byte[] read(RdbReader in) {
    return in.takeString();
  }
}
