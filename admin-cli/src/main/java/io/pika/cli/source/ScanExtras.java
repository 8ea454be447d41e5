package io.pika.cli.source;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.transfer.Choice;
import io.pika.cli.transfer.FieldExpiry;
import io.pika.cli.transfer.Tally;
import io.pika.cli.transfer.ValueTaker;
import io.pika.proxy.rdb.UnsupportedPart;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** Copies or counts what a scan of keys and values does not show. For one thread. */
public final class ScanExtras {
  /** Takes the code of function libraries. */
  @FunctionalInterface
  public interface LibraryTaker {
    void library(byte[] code) throws IOException;
  }

  /** Classic Pika stores a HyperLogLog as a string of one-byte registers without a header. */
  private static final int PIKA_REGISTERS = 1 << 17;
  private static final int PIKA_MAX_RANK = 16;

  private final ServerInfo info;
  private final Tally tally;
  private boolean mayExpireFields;

  public ScanExtras(ServerInfo info, Tally tally) {
    this.info = info;
    this.tally = tally;
    // Field expiry came with Redis 7.4. Valkey reports 7.2 in every version.
    this.mayExpireFields = !info.isClassicPika()
        && !info.field("redis_version").matches("([1-6]|7\\.0)\\..*");
  }

  public void countOtherDatabases(Choice choice) {
    if (info.text().isEmpty()) {
      tally.note("the source refuses INFO, so keys of other databases are not counted");
    }
    info.keysByDatabase().forEach((database, keys) -> {
      if (!choice.takesDatabase(database)) {
        tally.otherDatabase(database, keys);
      }
    });
  }

  public void copyFunctions(RedisConnection source, LibraryTaker taker) throws IOException {
    String count = info.field("number_of_libraries");
    if (count.equals("0") || info.isClassicPika() || info.field("redis_version").matches("[1-6]\\..*")) {
      return;
    }
    RedisReply libraries = source.call("FUNCTION", "LIST", "WITHCODE");
    if (libraries.isError()) {
      if (count.matches("\\d{1,9}")) {
        tally.leftOut("function libraries", Long.parseLong(count), libraries.text());
      } else if (!isUnknownCommand(libraries)) {
        tally.leftOut("checks for function libraries", 1, libraries.text());
      }
      return;
    }
    for (RedisReply library : libraries.items()) {
      List<RedisReply> fields = library.items();
      for (int i = 0; i + 1 < fields.size(); i += 2) {
        if (fields.get(i).text().equals("library_code")) {
          taker.library(fields.get(i + 1).bytes());
        }
      }
    }
  }

  /** Passes on the expiry times of a hash that was read by pages. */
  void copyFieldExpiry(RedisConnection source, byte[] key, ValueTaker to) throws IOException {
    if (!mayExpireFields) {
      return;
    }
    Optional<RedisReply> error = FieldExpiry.copy(source, key, to);
    if (error.isPresent() && isUnknownCommand(error.get())) {
      mayExpireFields = false;
    } else if (error.isPresent()) {
      tally.leftOut("checks for hash field expiry (the source refuses HPEXPIRETIME)", 1, Tally.shown(key));
    }
  }

  /** Counts what only the streams of Redis 8 have. */
  void countStreamParts(RedisConnection source, byte[] key) throws IOException {
    if (!info.isClassicPika() && !info.field("redis_version").matches("[1-7]\\..*")) {
      countStreamFields(source.call(ascii("XINFO"), ascii("STREAM"), key), key);
    }
  }

  /** @param reply names and values in turn */
  private void countStreamFields(RedisReply reply, byte[] key) throws IOException {
    List<RedisReply> fields = reply.isError() ? List.of() : reply.items();
    for (int i = 0; i + 1 < fields.size(); i += 2) {
      RedisReply value = fields.get(i + 1);
      if (fields.get(i).text().equals("iids-tracked") && value.number() > 0) {
        tally.leftOut(UnsupportedPart.IDEMPOTENCY_IDS.description(), value.number(), Tally.shown(key));
      }
    }
  }

  /** Names a string of classic Pika that looks like a HyperLogLog. Its hash function differs, so it cannot be converted. */
  public void checkPikaString(byte[] key, byte[] value) throws IOException {
    if (value.length == PIKA_REGISTERS
        && IntStream.range(0, value.length).allMatch(i -> value[i] >= 0 && value[i] <= PIKA_MAX_RANK)) {
      tally.leftOut("HyperLogLogs of Pika (not convertible; copied as plain strings)", 1, Tally.shown(key));
    }
  }

  public static boolean isUnknownCommand(RedisReply error) {
    return error.text().toLowerCase(Locale.ROOT).matches(".*unknown (or unsupported )?command.*");
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
