package io.pika.cli.feed;

import io.pika.cli.redis.RedisTrouble;
import io.pika.proxy.protocol.Request;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Parses the output of MONITOR in bounded memory. A hot path: it sees every command of the source. For one thread.
 *
 * <pre>
 * +1700000000.123456 [0 127.0.0.1:5000] "SET" "a\x00" ""       Redis; a script's commands have [0 lua]
 * +1700000000.123456 [__namespace 127.0.0.1:5000] "SET" ...    Kvrocks
 * +1700000000.123456 [0 127.0.0.1:5000] "SET"  "v"             Pika writes an empty argument as nothing
 * </pre>
 */
final class MonitorLines {
  /** Longer arguments are cut to this length. */
  static final int MAX_ARGUMENT_BYTES = 64 << 10;
  static final long ANY_DATABASE = -1;

  private static final int MAX_LINE_BYTES = 32 << 20;
  private static final int ARGUMENT_OVERHEAD_BYTES = 24;

  /** @param database {@link #ANY_DATABASE} if the server names none */
  record Line(long database, Request request) {}

  private final InputStream in;
  private final Predicate<Request> needsArguments;
  private final byte[] buffer = new byte[64 << 10];
  private final byte[] argument = new byte[MAX_ARGUMENT_BYTES];
  private int position;
  private int limit;

  /** @param needsArguments tests a command's name; if it is false, the line is skipped */
  MonitorLines(InputStream in, Predicate<Request> needsArguments) {
    this.in = in;
    this.needsArguments = needsArguments;
  }

  /** Skips to the reply to MONITOR. */
  void awaitOk() throws IOException {
    String line;
    do {
      line = restOfLine();
      if (line.startsWith("-")) {
        throw new RedisTrouble(line.substring(1));
      }
    } while (!line.equals("+OK"));
  }

  /** Throws for a malformed or oversized line, after which the connection is of no use. */
  Line next() throws IOException {
    while (true) {
      long database = header();
      byte[] name = quoted();
      if (needsArguments.test(Request.of(name))) {
        return new Line(database, arguments(name));
      }
      skipLine();
    }
  }

  /** Reads to the quote that opens the command's name. */
  private long header() throws IOException {
    if (take() != '+') {
      throw malformed();
    }
    skipTo('[');
    long database = 0;
    for (int each = take(); each != ' '; each = take()) {
      boolean digit = each >= '0' && each <= '9' && database != ANY_DATABASE && database < Integer.MAX_VALUE;
      database = digit ? 10 * database + each - '0' : ANY_DATABASE;
    }
    skipTo('"');
    return database;
  }

  private Request arguments(byte[] name) throws IOException {
    List<byte[]> words = new ArrayList<>();
    words.add(name);
    long bytes = 0;
    int each = take();
    while (each == ' ') {
      each = take();
      if (each == '"') {
        words.add(quoted());
        each = take();
      } else {
        words.add(new byte[0]);
      }
      bytes += words.getLast().length + ARGUMENT_OVERHEAD_BYTES;
      if (bytes > MAX_LINE_BYTES) {
        throw new IOException("a command in the output of MONITOR is too long");
      }
    }
    if (each != '\r' || take() != '\n') {
      throw malformed();
    }
    return Request.of(words.toArray(byte[][]::new));
  }

  private byte[] quoted() throws IOException {
    int length = 0;
    for (int each = take(); each != '"'; each = take()) {
      if (each == '\n') {
        throw malformed();
      }
      int value = each == '\\' ? escaped() : each;
      if (length < argument.length) {
        argument[length++] = (byte) value;
      }
    }
    return Arrays.copyOf(argument, length);
  }

  private int escaped() throws IOException {
    int letter = take();
    return switch (letter) {
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'a' -> 7;
      case 'b' -> '\b';
      case 'v' -> 11;
      case 'f' -> '\f';
      case 'x' -> 16 * hexDigit() + hexDigit();
      default -> letter;
    };
  }

  private int hexDigit() throws IOException {
    int digit = Character.digit(take(), 16);
    if (digit < 0) {
      throw malformed();
    }
    return digit;
  }

  private void skipTo(char wanted) throws IOException {
    for (int each = take(); each != wanted; each = take()) {
      if (each == '\n') {
        throw malformed();
      }
    }
  }

  private void skipLine() throws IOException {
    int each;
    do {
      each = take();
    } while (each != '\n');
  }

  private String restOfLine() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int each = take(); each != '\n'; each = take()) {
      if (text.length() < MAX_ARGUMENT_BYTES) {
        text.append((char) each);
      }
    }
    return text.toString().strip();
  }

  private int take() throws IOException {
    if (position == limit) {
      int count = in.read(buffer);
      if (count <= 0) {
        throw new EOFException("the server closed the connection");
      }
      position = 0;
      limit = count;
    }
    return buffer[position++] & 0xff;
  }

  private static IOException malformed() {
    return new IOException("a line in the output of MONITOR is malformed");
  }
}
