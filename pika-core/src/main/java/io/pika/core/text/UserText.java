package io.pika.core.text;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Decodes text as editors and shells save it. */
public final class UserText {
  /** Stands for bytes that could not be decoded, here and in the JVM's arguments and environment. */
  public static final char UNDECODABLE = '\uFFFD';
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private UserText() {}

  /** Reads UTF-8, or UTF-16 with a byte order mark. Malformed bytes become {@link #UNDECODABLE}. */
  public static BufferedReader reader(InputStream input) throws IOException {
    BufferedInputStream in = new BufferedInputStream(input);
    in.mark(2);
    int first = in.read();
    boolean utf16 = (first == 0xff && in.read() == 0xfe) || (first == 0xfe && in.read() == 0xff);
    in.reset();
    return new BufferedReader(
        new InputStreamReader(in, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8));
  }

  /** The whole file, decoded as by {@link #reader}, without a byte order mark. */
  public static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return withoutByteOrderMark(reader(in).readAllAsString());
    }
  }

  static String withoutByteOrderMark(String text) {
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }
}
