package io.pika.tests.launcher;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes an RDB file of strings. Its checksum is 0, which means that it has none. */
final class SeedFile implements AutoCloseable {
  private static final int STRING = 0;
  private static final int LENGTH_32 = 0x80;
  private static final int SELECT = 0xfe;
  private static final int END = 0xff;

  private final DataOutputStream out;

  SeedFile(Path file) throws IOException {
    out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
    out.writeBytes("REDIS0009");
    select(0);
  }

  /** Takes a number below 64. */
  SeedFile select(int database) throws IOException {
    out.write(SELECT);
    out.write(database);
    return this;
  }

  SeedFile set(String key, String value) throws IOException {
    out.write(STRING);
    for (String text : new String[]{key, value}) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      out.write(LENGTH_32);
      out.writeInt(bytes.length);
      out.write(bytes);
    }
    return this;
  }

  @Override
  public void close() throws IOException {
    try (out) {
      out.write(END);
      out.writeLong(0);
    }
  }
}
