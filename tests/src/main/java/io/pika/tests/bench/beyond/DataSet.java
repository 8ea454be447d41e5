package io.pika.tests.bench.beyond;

import io.pika.tests.bench.load.MixedRequests.Choice;
import io.pika.tests.bench.load.Template;
import io.pika.tests.bench.load.Values;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The shapes of data that are loaded, with the commands that write and read one key. */
enum DataSet {
  STRINGS("1 KB values", 1000, 4096),
  SMALL("100-byte values", 100, 8192),
  JSON("JSON text", JsonTexts.BYTES, 4096),
  HASHES("small hashes", 50, 4096),
  SORTED_SETS("sorted sets", 12, 32);

  static final String LOAD = "load";
  /** {@link KeyOrder} fills both places. */
  private static final String KEY = "k:{key}:{member}";
  private static final int KEY_BYTES = "k:00000000:00000000".length();
  private static final int FIELDS = 10;
  private static final int FIELD_NAME_BYTES = "field0".length();
  private static final int MEMBERS = 1000;
  /** A member is this many digits and a value. */
  private static final int MEMBER_DIGITS = 8;
  private static final int RANGE = 50;
  private static final int BATCHES_PER_WINDOW = 32;
  /** Hundreds of times a compressor's window. */
  private static final int POOL_BYTES = 32 << 20;

  private final String title;
  private final int valueBytes;
  /** Unanswered commands during a load: enough to keep a server busy, and few enough to stay within its request timeout. */
  final int window;

  DataSet(String title, int valueBytes, int window) {
    this.title = title;
    this.valueBytes = valueBytes;
    this.window = window;
  }

  String title(String operation) {
    return title + ", " + operation;
  }

  /** Commands that a load writes to the socket at a time. */
  int batch() {
    return window / BATCHES_PER_WINDOW;
  }

  /** The keys that make up this size, in whole batches. */
  int keys(int megabytes) {
    long keys = Math.ceilDiv((long) megabytes << 20, bytesPerKey());
    return Math.toIntExact(Math.ceilDiv(keys, batch()) * batch());
  }

  /** Of the key and its content, without the protocol. */
  long bytesPerKey() {
    int content = switch (this) {
      case STRINGS, SMALL, JSON -> valueBytes;
      case HASHES -> hashBytes();
      case SORTED_SETS -> MEMBERS * (Double.BYTES + MEMBER_DIGITS + valueBytes);
    };
    return (long) KEY_BYTES + content;
  }

  private int hashBytes() {
    return FIELDS * (FIELD_NAME_BYTES + valueBytes);
  }

  Values newValues() {
    return this == JSON ? JsonTexts.pool(POOL_BYTES) : Values.random(POOL_BYTES);
  }

  /** Writes a whole key. */
  Template write() {
    String command = switch (this) {
      case STRINGS, SMALL, JSON -> "SET " + KEY + " {value}";
      case HASHES -> "HSET " + KEY
          + IntStream.range(0, FIELDS).mapToObj(i -> " field" + i + " {value}").collect(Collectors.joining());
      case SORTED_SETS -> "ZADD " + KEY + " 1{any} {any}{value}".repeat(MEMBERS);
    };
    return Template.of(command, valueBytes);
  }

  /** The ways to read a key. A number with leading zeros is no valid index, so each offset has a template. */
  List<Choice> reads() {
    return switch (this) {
      case STRINGS, SMALL, JSON -> List.of(read("GET " + KEY, valueBytes));
      case HASHES -> List.of(read("HGETALL " + KEY, hashBytes()));
      case SORTED_SETS -> IntStream.rangeClosed(0, MEMBERS - RANGE)
          .mapToObj(start -> read("ZRANGE " + KEY + " " + start + " " + (start + RANGE - 1),
              RANGE * (MEMBER_DIGITS + valueBytes)))
          .toList();
    };
  }

  private static Choice read(String command, int replyBytes) {
    return new Choice(Template.of(command, 0), replyBytes);
  }
}
