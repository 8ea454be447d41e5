package io.pika.cli.source;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.Omissions;
import io.pika.cli.transfer.Samples;
import io.pika.cli.transfer.Tally;
import io.pika.cli.transfer.Verifier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Compares a finished table with its running source through ordinary commands, so without the RDB and log readers. Every key of the
 * table is checked for existence and expiry; values are compared for a sample drawn at the source. For one thread.
 */
final class SourceComparison implements AutoCloseable {
  private static final Duration REPLY = Duration.ofSeconds(60);
  private static final long MISSING = -2;
  /** For sources before Redis 7.0, which report only the remaining time. */
  private static final long TOLERANCE_MS = 5_000;
  private static final int DEFAULT_SAMPLES = 1_000;

  private final ImportOptions options;
  private final Tally tally;
  private final Meter meter;
  private final Map<Shard, SourceClient> sources = new LinkedHashMap<>();
  private final Omissions differences = new Omissions();
  private final Omissions kept = new Omissions();

  SourceComparison(ImportOptions options, List<Shard> shards, Tally tally, Meter meter) {
    this.options = options;
    this.tally = tally;
    this.meter = meter;
    long database = options.choice().database().orElse(0);
    for (Shard shard : shards) {
      sources.put(shard, new SourceClient(shard.address(database), REPLY));
    }
  }

  /** @param keysPerSecond 0: no limit */
  List<Omissions.Omission> run(long keysPerSecond) throws IOException, InterruptedException {
    Map<Shard, Predicate<byte[]>> owners = sources.keySet().stream()
        .collect(Collectors.toMap(shard -> shard, Shard::ownership));
    try (RedisConnection table = RedisConnection.open(options.table(), REPLY)) {
      String cursor = "0";
      do {
        List<RedisReply> page = table.demand("SCAN", cursor, "COUNT", "1000").items();
        cursor = page.get(0).text();
        List<byte[]> keys = new ArrayList<>();
        for (RedisReply key : page.get(1).items()) {
          keys.add(key.bytes());
        }
        for (Map.Entry<Shard, SourceClient> source : sources.entrySet()) {
          Predicate<byte[]> owned = Objects.requireNonNull(owners.get(source.getKey()));
          compareKeys(source.getValue(), source.getKey().info(), table, keys.stream()
              .filter(key -> options.choice().takesKey(key) && owned.test(key)).toList());
        }
        meter.addExpiryChecks(keys.size());
        Thread.sleep(keysPerSecond == 0 ? 0 : 1000L * keys.size() / keysPerSecond);
      } while (!cursor.equals("0"));
    }
    kept.all().forEach(each -> tally.note("--replace kept " + each.describe()));
    compareValues();
    return differences.all();
  }

  /** The source is asked first: a key that expires in between is then gone from the table too. */
  private void compareKeys(SourceClient source, ServerInfo info, RedisConnection table, List<byte[]> keys)
      throws IOException {
    boolean exact = info.field("redis_version").matches("([7-9]|\\d\\d)\\..*");
    String command = exact ? "PEXPIRETIME" : "PTTL";
    long began = System.nanoTime();
    List<RedisReply> expected = source.ask(connection -> askEach(connection, command, keys));
    List<RedisReply> actual = askEach(table, command, keys);
    long toleranceMs = exact ? 0 : TOLERANCE_MS + Duration.ofNanos(System.nanoTime() - began).toMillis();
    for (int i = 0; i < keys.size(); i++) {
      if (expected.get(i).isError()) {
        differences.add("keys for which the source refuses " + command, 1, Tally.shown(keys.get(i)));
      } else if (actual.get(i).number() != MISSING) {
        compareExpiry(keys.get(i), expected.get(i).number(), actual.get(i).number(), toleranceMs);
      }
    }
  }

  private void compareExpiry(byte[] key, long expected, long actual, long toleranceMs) {
    if (expected == MISSING) {
      boolean aboutToExpire = actual >= 0 && actual <= toleranceMs;
      if (!aboutToExpire) {
        (options.existing().isPresent() ? kept : differences).add("keys that the source does not have", 1,
            Tally.shown(key));
      }
    } else if ((expected < 0) != (actual < 0) || Math.abs(expected - actual) > toleranceMs) {
      differences.add("keys with another expiry time than at the source", 1, Tally.shown(key));
    }
  }

  /** Sends one command for each key in a pipeline, and returns the replies. */
  static List<RedisReply> askEach(RedisConnection connection, String command, List<byte[]> keys)
      throws IOException {
    for (byte[] key : keys) {
      connection.send(command.getBytes(StandardCharsets.US_ASCII), key);
    }
    connection.flush();
    List<RedisReply> replies = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      replies.add(connection.read());
    }
    return replies;
  }

  private void compareValues() throws IOException {
    int count = Math.ceilDiv(options.sampleKeys() > 0 ? options.sampleKeys() : DEFAULT_SAMPLES,
        sources.size());
    for (Map.Entry<Shard, SourceClient> each : sources.entrySet()) {
      SourceClient source = each.getValue();
      if (!hasRandomKey(each.getKey())) {
        tally.note("the source refuses RANDOMKEY, so values were compared only with what was read");
        continue;
      }
      List<Samples.Sample> drawn = source
          .ask(connection -> LiveSamples.draw(connection, count, options.choice()));
      // A second look drops keys that expired during the first.
      List<Samples.Sample> suspects = Verifier.compare(options.table(), drawn).stream()
          .map(Verifier.Difference::sample).toList();
      for (Verifier.Difference difference : Verifier.compare(options.table(),
          source.ask(connection -> LiveSamples.again(connection, suspects)))) {
        differences.add("sampled keys that are missing or different", 1, difference.told().key());
      }
      meter.addExpiryChecks(drawn.size());
    }
  }

  /** Probes on its own connection, which a proxy may close in reply. */
  private static boolean hasRandomKey(Shard shard) {
    if (shard.info().isClassicPika()) {
      return false;
    }
    try (RedisConnection probe = RedisConnection.open(shard.address(), REPLY)) {
      return !probe.call("RANDOMKEY").isError();
    } catch (IOException closed) {
      return false;
    }
  }

  /** The shard's INFO as it is now. */
  ServerInfo info(Shard shard) throws IOException {
    return Objects.requireNonNull(sources.get(shard)).ask(ServerInfo::read);
  }

  /** False if the source took writes since the import began, or does not tell. */
  boolean isSourceUnchanged() throws IOException {
    for (Map.Entry<Shard, SourceClient> source : sources.entrySet()) {
      String before = source.getKey().info().field("rdb_changes_since_last_save");
      String now = source.getValue().ask(ServerInfo::read).field("rdb_changes_since_last_save");
      // A full sync through the disk resets the counter.
      if (now.isEmpty() || (!now.equals(before) && !now.equals("0"))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() {
    sources.values().forEach(SourceClient::close);
  }
}
