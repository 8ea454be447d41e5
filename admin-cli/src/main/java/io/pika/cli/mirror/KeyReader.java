package io.pika.cli.mirror;

import static io.pika.cli.mirror.Words.ascii;
import static io.pika.cli.mirror.Words.command;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.transfer.FieldExpiry;
import io.pika.cli.transfer.LiveKeys;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.rdb.FieldTtls;
import io.pika.proxy.rdb.IgnoredValue;
import io.pika.proxy.rdb.RdbType.Kind;
import io.pika.proxy.rdb.RdbValue;
import io.pika.proxy.rdb.StreamDump;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys from one server. A batch takes one round trip if it has only short strings. A read is not atomic: a key that changes meanwhile
 * can yield a mix, and the feed reports it again. For one thread.
 */
final class KeyReader {
  private static final int MAX_STRING_BYTES = 32 << 10;
  private static final int MAX_ELEMENTS = 256;
  /** Of the collections in one batch. */
  private static final long MAX_BATCH_BYTES = 8 << 20;
  private static final int FIRST_WINDOW_KEYS = 16;
  private static final long NO_KEY = -2;
  private static final byte[] GETRANGE = ascii("GETRANGE");
  private static final byte[] ZERO = ascii("0");
  private static final byte[] LAST_BYTE = ascii(Integer.toString(MAX_STRING_BYTES));

  private final Server server;
  private final RedisConnection connection;
  private final boolean readsFieldExpiry;

  /** A key's state between the round trips. */
  private static final class Reading {
    final byte[] key;
    long expireAtMs;
    Kind kind = Kind.STRING;
    @Nullable Content content;

    Reading(byte[] key) {
      this.key = key;
    }
  }

  @FunctionalInterface
  private interface ReplyHandler {
    void take(Reading reading, RedisReply reply) throws IOException;
  }

  KeyReader(Server server, RedisConnection connection, FieldTtls fieldTtls) {
    this.server = server;
    this.connection = connection;
    this.readsFieldExpiry = server.hasFieldExpiry() && fieldTtls == FieldTtls.KEEP;
  }

  List<Content> read(List<byte[]> keys) throws IOException {
    List<Reading> all = keys.stream().map(Reading::new).toList();
    readShortStrings(all);
    ask(open(all), each -> command("TYPE", each.key), this::takeType);
    ask(open(all), each -> command(LiveKeys.sizeCommand(each.kind), each.key), KeyReader::takeSize);
    List<Reading> small = open(all);
    readValues(small);
    if (readsFieldExpiry) {
      ask(small.stream().filter(each -> each.kind == Kind.HASH && each.content instanceof Content.Small)
          .toList(),
          KeyReader::fieldExpiryCommand, KeyReader::takeFieldExpiry);
    }
    return all.stream().map(each -> Objects.requireNonNull(each.content)).toList();
  }

  /** Tries every key as a string. GETRANGE bounds the reply, and its error for another type is harmless. */
  private void readShortStrings(List<Reading> all) throws IOException {
    byte[] expiryCommand = ascii(server.hasExpiryInstants() ? "PEXPIRETIME" : "PTTL");
    for (Reading each : all) {
      connection.send(GETRANGE, each.key, ZERO, LAST_BYTE);
      connection.send(expiryCommand, each.key);
    }
    connection.flush();
    for (Reading each : all) {
      RedisReply start = Links.read(connection);
      RedisReply expiry = Links.read(connection);
      if (expiry.isError()) {
        each.content = new Content.Unreadable(expiry.text());
        continue;
      }
      long told = expiry.number();
      each.expireAtMs = told < 0 ? 0 : told + (server.hasExpiryInstants() ? 0 : System.currentTimeMillis());
      // Pika's PTTL need not know streams, so its TYPE decides.
      if (told == NO_KEY) {
        each.content = server.dialect() == Dialect.PIKA ? null : Content.ABSENT;
      } else if (start instanceof RedisReply.Bulk(byte[] bytes) && bytes.length > 0) {
        each.content = bytes.length > MAX_STRING_BYTES
            ? new Content.Large(Kind.STRING, each.expireAtMs)
            : new Content.Small(Kind.STRING, each.expireAtMs, List.of(bytes), List.of());
      }
    }
  }

  /**
   * The size of a collection's elements shows only when they are read. So the values are requested in growing windows, which keeps the server's
   * output buffer small too, and those beyond the batch's limit count as large.
   */
  private void readValues(List<Reading> readings) throws IOException {
    long[] bytes = {0};
    int from = 0;
    while (from < readings.size() && bytes[0] < MAX_BATCH_BYTES) {
      int to = Math.min(readings.size(), 2 * from + FIRST_WINDOW_KEYS);
      ask(readings.subList(from, to), KeyReader::valueCommand, (reading, value) -> {
        if (bytes[0] < MAX_BATCH_BYTES) {
          bytes[0] += takeValue(reading, value);
        }
      });
      from = to;
    }
    open(readings).forEach(each -> each.content = new Content.Large(each.kind, each.expireAtMs));
  }

  private static List<Reading> open(List<Reading> all) {
    return all.stream().filter(each -> each.content == null).toList();
  }

  private void ask(List<Reading> readings, Function<Reading, byte[][]> question, ReplyHandler handler)
      throws IOException {
    for (Reading each : readings) {
      connection.send(question.apply(each));
    }
    connection.flush();
    for (Reading each : readings) {
      RedisReply reply = Links.read(connection);
      if (reply.isError()) {
        each.content = new Content.Unreadable(reply.text());
      } else {
        handler.take(each, reply);
      }
    }
  }

  private void takeType(Reading reading, RedisReply type) {
    Kind kind = LiveKeys.kindOf(type.text());
    if (type.text().equals("none")) {
      reading.content = Content.ABSENT;
    } else if (kind == null || (kind == Kind.BLOOM && server.dialect() == Dialect.KVROCKS)) {
      reading.content = new Content.Unsupported(type.text());
    } else if (kind == Kind.STREAM || kind.isModule() || type.text().equals("bitmap")) {
      reading.content = new Content.Large(kind, reading.expireAtMs);
    } else {
      reading.kind = kind;
    }
  }

  private static void takeSize(Reading reading, RedisReply size) throws IOException {
    if (size.number() > (reading.kind == Kind.STRING ? MAX_STRING_BYTES : MAX_ELEMENTS)) {
      reading.content = new Content.Large(reading.kind, reading.expireAtMs);
    }
  }

  private static byte[][] valueCommand(Reading reading) {
    return switch (reading.kind) {
      case STRING -> command("GET", reading.key);
      case LIST -> command("LRANGE", reading.key, "0", "-1");
      case SET -> command("SMEMBERS", reading.key);
      case HASH -> command("HGETALL", reading.key);
      case ZSET -> command("ZRANGE", reading.key, "0", "-1", "WITHSCORES");
      case STREAM, JSON, BLOOM -> throw new IllegalStateException(reading.kind + " is never small");
    };
  }

  /** Returns its size in bytes. */
  private static long takeValue(Reading reading, RedisReply value) throws IOException {
    List<byte[]> words = new ArrayList<>();
    if (!(value instanceof RedisReply.Nil)) {
      for (RedisReply word : reading.kind == Kind.STRING ? List.of(value) : value.items()) {
        words.add(word.bytes());
      }
    }
    reading.content = words.isEmpty()
        ? Content.ABSENT
        : new Content.Small(reading.kind, reading.expireAtMs, words, List.of());
    return words.stream().mapToLong(word -> word.length).sum();
  }

  private static List<byte[]> words(Reading hash) {
    return ((Content.Small) Objects.requireNonNull(hash.content)).words();
  }

  private static byte[][] fieldExpiryCommand(Reading hash) {
    List<byte[]> pairs = words(hash);
    List<byte[]> arguments = new ArrayList<>(List.of(ascii("FIELDS"), Numbers.format(pairs.size() / 2)));
    for (int i = 0; i < pairs.size(); i += 2) {
      arguments.add(pairs.get(i));
    }
    return command("HPEXPIRETIME", hash.key, arguments);
  }

  private static void takeFieldExpiry(Reading hash, RedisReply times) throws IOException {
    List<byte[]> pairs = words(hash);
    List<Map.Entry<byte[], Long>> deadlines = new ArrayList<>();
    for (int i = 0; i < times.items().size(); i++) {
      long time = times.items().get(i).number();
      if (time > 0) {
        deadlines.add(Map.entry(pairs.get(2 * i), time));
      }
    }
    hash.content = new Content.Small(Kind.HASH, hash.expireAtMs, pairs, deadlines);
  }

  /** Hands out a value's elements; those of a large value come from the server, a page at a time. */
  void read(byte[] key, Content.Value value, RdbValue to) throws IOException {
    if (value instanceof Content.Small small) {
      replay(small, to);
      return;
    }
    liveKeys().read(key, value.kind(), to);
    if (value.kind() == Kind.HASH && readsFieldExpiry) {
      Optional<RedisReply> error = FieldExpiry.copy(connection, key, to);
      if (error.isPresent()) {
        throw new RedisTrouble(error.get().text());
      }
    }
  }

  /** The IDs that are pending in any consumer group of a stream. */
  NavigableSet<StreamDump.Id> pendingIds(byte[] key) throws IOException {
    NavigableSet<StreamDump.Id> ids = new TreeSet<>();
    liveKeys().readGroups(key, new IgnoredValue() {
      @Override
      public void pending(StreamDump.Pending pending) {
        ids.add(pending.id());
      }
    });
    return ids;
  }

  private LiveKeys liveKeys() {
    return server.dialect() == Dialect.PIKA ? LiveKeys.withoutGroups(connection) : new LiveKeys(connection);
  }

  private static void replay(Content.Small value, RdbValue to) {
    for (Iterator<byte[]> words = value.words().iterator(); words.hasNext();) {
      switch (value.kind()) {
        case STRING -> to.string(words.next());
        case LIST -> to.item(words.next());
        case SET -> to.member(words.next());
        case HASH -> to.field(words.next(), words.next());
        case ZSET -> to.scored(words.next(), Numbers.parseDouble(words.next()));
        case STREAM, JSON, BLOOM -> throw new IllegalStateException(value.kind() + " is never small");
      }
    }
    value.fieldDeadlines().forEach(each -> to.fieldExpiry(each.getKey(), each.getValue()));
  }
}
