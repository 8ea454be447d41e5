package io.pika.proxy.rdb;

import io.pika.proxy.protocol.Numbers;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Puts the header and the checksum of an {@link RdbFile} around entries that are already encoded.
 *
 * <p>The header always declares the version of Redis 7.0, because it is sent before the keys are known. Redis 7.4 and later load hashes with
 * field expiry under any version, and Redis 8.8 streams with released entries; {@link RdbFile} does so if the file has the field {@link #PRODUCER}.
 */
public final class RdbFileWriter {
  static final String PRODUCER = "pika-serverless";

  private final Consumer<byte[]> sink;
  private long crc;

  public RdbFileWriter(Consumer<byte[]> sink) {
    this.sink = sink;
  }

  /** Writes the header and the source code of the function libraries, and selects database 0. */
  public void begin(Instant now, List<byte[]> libraries) {
    RdbWriter out = RdbWriter.streaming(this::append);
    out.putAll(ascii(String.format(Locale.ROOT, "%s%04d", RdbFile.MAGIC, RdbVersion.WRITTEN)));
    putAux(out, PRODUCER, 1);
    putAux(out, "ctime", now.getEpochSecond());
    for (byte[] code : libraries) {
      out.put(RdbFile.FUNCTION_2);
      out.putString(code);
    }
    out.put(RdbFile.SELECT);
    out.putLength(0);
    out.flush();
  }

  /** Appends entries, which may be cut at any byte. */
  public void append(byte[] bytes) {
    crc = Crc64.of(crc, bytes, 0, bytes.length);
    sink.accept(bytes);
  }

  public void end() {
    append(new byte[]{(byte) RdbFile.END});
    sink.accept(ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(crc).array());
  }

  private static void putAux(RdbWriter out, String name, long value) {
    out.put(RdbFile.AUX);
    out.putString(ascii(name));
    out.putString(Numbers.format(value));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
