package io.pika.cli.source;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** What a file is, judged by its first bytes and never by its name. */
enum FileFormat {
  EMPTY("$"), RDB("REDIS|VALKEY"), AOF("[*#\\r\\n]"), GZIP("\\x1f\\x8b"), ZSTD("\\x28\\xb5\\x2f\\xfd"),
  XZ("\\xfd7zXZ"), BZIP2("BZh"), ZIP("PK\\x03\\x04"), TAR(".{257}ustar"), UNKNOWN("");

  private static final int HEAD_BYTES = 512;
  private static final int BUFFER_BYTES = 64 << 10;

  private final Pattern start;

  FileFormat(String start) {
    this.start = Pattern.compile(start, Pattern.DOTALL);
  }

  /** Leaves the stream where it was. */
  static FileFormat peek(BufferedInputStream in) throws IOException {
    in.mark(HEAD_BYTES);
    String head = new String(in.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1);
    in.reset();
    return Arrays.stream(values()).filter(format -> format.start.matcher(head).lookingAt()).findFirst()
        .orElseThrow();
  }

  /** The contents of a source that is a single file, decompressed. Throws unless they are an RDB or append only file. */
  static BufferedInputStream contents(BufferedInputStream file, String name) throws IOException {
    BufferedInputStream in = peek(file) == GZIP
        ? new BufferedInputStream(new GZIPInputStream(file, BUFFER_BYTES))
        : file;
    FileFormat format = peek(in);
    return switch (format) {
      case RDB, AOF -> in;
      case EMPTY -> throw new IOException(name + " is empty");
      case GZIP, ZSTD, XZ, BZIP2, ZIP, TAR -> throw new IOException(
          name + " is a " + format.name().toLowerCase(Locale.ROOT) + " archive; unpack it first");
      case UNKNOWN -> throw new IOException(name + " is neither an RDB file nor an append only file");
    };
  }
}
