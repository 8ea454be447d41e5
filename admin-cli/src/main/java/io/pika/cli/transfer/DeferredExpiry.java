package io.pika.cli.transfer;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Keeps keys from expiring while a log is replayed. A logged command must find its key as it was at the source, however late
 * it is replayed; when the source expires a key, it logs a DEL.
 *
 * <p>Deadlines are written with a large constant added, and {@link #restore} subtracts it at the end. The table holds all of this
 * state, so it follows RENAME and COPY, survives a killed importer and takes no memory here. Thread-safe.
 */
public final class DeferredExpiry {
  /** About 220,000 years. An interrupted import leaves it in the table, so it must never change. */
  private static final long SHIFT_MS = 7_000_000_000_000_000L;
  /** Later deadlines cannot pass during an import, and stay as they are. */
  private static final long MAX_DEADLINE_MS = 500_000_000_000_000L;
  private static final Duration REPLY = Duration.ofSeconds(60);

  /** About 1,100 years; the deadline of a hash field has only 46 bits. */
  private static final long FIELD_SHIFT_MS = 1L << 45;
  private static final long MAX_FIELD_DEADLINE_MS = 1L << 42;

  private volatile boolean pending;
  private volatile boolean fieldsPending;

  long deferField(long expireAtMs) {
    if (expireAtMs <= 0 || expireAtMs > MAX_FIELD_DEADLINE_MS) {
      return expireAtMs;
    }
    fieldsPending = true;
    return expireAtMs + FIELD_SHIFT_MS;
  }

  /** The real deadline of a field, whether or not this one is deferred. */
  static long realField(long expireAtMs) {
    long real = expireAtMs - FIELD_SHIFT_MS;
    return real > 0 && real <= MAX_FIELD_DEADLINE_MS ? real : expireAtMs;
  }

  /** Kept in the state file, because looking for such fields reads every hash. */
  boolean hasDeferredFields() {
    return fieldsPending;
  }

  /** An earlier run has left deferred deadlines of fields in the table. */
  public void resumeFields() {
    fieldsPending = true;
  }

  /** The deadline to write in place of this one. 0, for none, stays 0. */
  public long defer(long expireAtMs) {
    if (expireAtMs <= 0 || expireAtMs > MAX_DEADLINE_MS) {
      return expireAtMs;
    }
    pending = true;
    return expireAtMs + SHIFT_MS;
  }

  /** The real deadline, whether or not this one is deferred. */
  static long real(long expireAtMs) {
    return expireAtMs > SHIFT_MS && expireAtMs <= SHIFT_MS + MAX_DEADLINE_MS
        ? expireAtMs - SHIFT_MS
        : expireAtMs;
  }

  /** Whether the table may have deferred deadlines. */
  public boolean isPending() {
    return pending || fieldsPending;
  }

  /** An earlier run may have left deferred deadlines in the table. */
  public void resume() {
    pending = true;
  }

  /** The command's arguments, with its expiry, if it sets one, as a deferred deadline. */
  byte[][] rewrite(Request request) {
    byte[][] words = request.args().clone();
    Command command = request.command();
    if (command == null || !command.hasArity(words.length)) {
      return words;
    }
    return switch (command) {
      case EXPIRE -> expire(words, "EX");
      case PEXPIRE -> expire(words, "PX");
      case EXPIREAT -> expire(words, "EXAT");
      case PEXPIREAT -> expire(words, "PXAT");
      case SET -> options(words, 3);
      case GETEX -> options(words, 2);
      case SETEX -> options(new byte[][]{ascii("SET"), words[1], words[3], ascii("EX"), words[2]}, 3);
      case PSETEX -> options(new byte[][]{ascii("SET"), words[1], words[3], ascii("PX"), words[2]}, 3);
      case RESTORE -> restoreCommand(request, words);
      case MSETEX -> options(words, 2 + 2 * KeyFinder.keyPositions(request).length);
      case HPEXPIREAT, HSETEX -> fieldCommand(request, words);
      default -> words;
    };
  }

  private byte[][] expire(byte[][] words, String unit) {
    if (deferArgument(words, 2, unit)) {
      words[0] = ascii("PEXPIREAT");
    }
    return words;
  }

  private byte[][] options(byte[][] words, int first) {
    for (int i = first; i + 1 < words.length; i++) {
      if (deferArgument(words, i + 1,
          new String(words[i], StandardCharsets.US_ASCII).toUpperCase(Locale.ROOT))) {
        words[i] = ascii("PXAT");
      }
    }
    return words;
  }

  /** Servers log every expiry of a field as an absolute time in milliseconds. */
  private byte[][] fieldCommand(Request request, byte[][] words) {
    for (int i = 2; i < words.length && !request.argIs(i, "FIELDS"); i++) {
      if (Numbers.isLong(words[i]) && (i == 2 || request.argIs(i - 1, "PXAT"))) {
        words[i] = Numbers.format(deferField(Numbers.parseLong(words[i])));
      }
    }
    return words;
  }

  private byte[][] restoreCommand(Request request, byte[][] words) {
    boolean absolute = IntStream.range(4, words.length).anyMatch(i -> request.argIs(i, "ABSTTL"));
    if (!deferArgument(words, 2, absolute ? "PXAT" : "PX") || absolute) {
      return words;
    }
    byte[][] longer = Arrays.copyOf(words, words.length + 1);
    longer[words.length] = ascii("ABSTTL");
    return longer;
  }

  /**
   * Replaces a time by a deferred deadline; false if it is no time.
   *
   * @param unit an option of SET
   */
  private boolean deferArgument(byte[][] words, int index, String unit) {
    long time = Numbers.isLong(words[index]) ? Numbers.parseLong(words[index]) : 0;
    if (time <= 0 || time > MAX_DEADLINE_MS) {
      return false;
    }
    long deadline = switch (unit) {
      case "EX" -> System.currentTimeMillis() + 1000 * time;
      case "PX" -> System.currentTimeMillis() + time;
      case "EXAT" -> 1000 * time;
      case "PXAT" -> time;
      default -> 0;
    };
    if (deadline != 0) {
      words[index] = Numbers.format(defer(deadline));
    }
    return deadline != 0;
  }

  /** Scans the table and sets the real deadlines, which deletes the keys that have expired. Idempotent. */
  public void restore(RedisAddress table, Tally tally, Meter meter) throws IOException {
    if (!pending && !fieldsPending) {
      return;
    }
    try (RedisConnection connection = RedisConnection.open(table, REPLY)) {
      String cursor = "0";
      do {
        List<RedisReply> page = connection.demand("SCAN", cursor, "COUNT", "1000").items();
        cursor = page.get(0).text();
        restorePage(connection, page.get(1).items(), tally);
        if (fieldsPending) {
          restoreHashes(connection, page.get(1).items(), meter);
        }
        meter.addExpiryChecks(page.get(1).items().size());
      } while (!cursor.equals("0"));
    }
    pending = false;
    fieldsPending = false;
  }

  private static void restorePage(RedisConnection connection, List<RedisReply> keys, Tally tally)
      throws IOException {
    for (RedisReply key : keys) {
      connection.send(ascii("PEXPIRETIME"), key.bytes());
    }
    connection.flush();
    List<Long> deadlines = new ArrayList<>();
    for (RedisReply key : keys) {
      long stored = connection.read().number();
      if (real(stored) != stored) {
        deadlines.add(real(stored));
        connection.send(ascii("PEXPIREAT"), key.bytes(), Numbers.format(real(stored)));
      }
    }
    connection.flush();
    for (long deadline : deadlines) {
      if (connection.read().number() == 1 && deadline <= System.currentTimeMillis()) {
        tally.expired();
      }
    }
  }

  private static void restoreHashes(RedisConnection connection, List<RedisReply> keys, Meter meter)
      throws IOException {
    for (RedisReply key : keys) {
      connection.send(ascii("TYPE"), key.bytes());
    }
    connection.flush();
    List<byte[]> hashes = new ArrayList<>();
    for (RedisReply key : keys) {
      if (Arrays.equals(connection.read().bytes(), ascii("hash"))) {
        hashes.add(key.bytes());
      }
    }
    for (byte[] key : hashes) {
      Optional<RedisReply> error = FieldExpiry.read(connection, key, deadlines -> {
        restoreFields(connection, key, deadlines);
        meter.addExpiryChecks(1);
      });
      // A table without field expiry has refused the deadlines too, and that is counted already.
      if (error.isPresent() && !FieldExpiry.isUnsupported(error.get())) {
        throw new RedisTrouble("cannot set the expiry times of hash fields: " + error.get().text());
      }
    }
  }

  private static void restoreFields(RedisConnection connection, byte[] key,
      List<Map.Entry<byte[], Long>> deadlines) throws IOException {
    int sent = 0;
    for (Map.Entry<byte[], Long> field : deadlines) {
      long real = realField(field.getValue());
      if (real != field.getValue()) {
        connection.send(FieldExpiry.command(key, field.getKey(), real));
        sent++;
      }
    }
    connection.flush();
    for (; sent > 0; sent--) {
      connection.read().items(); // Throws on an error reply.
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
