package io.pika.tests.tenant;

import static io.pika.tests.tenant.TenantCluster.call;
import static io.pika.tests.tenant.TenantCluster.eventually;
import static io.pika.tests.tenant.TenantCluster.words;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Caches at their storage quota. */
class EvictionIT {
  private static final int QUOTA = 8 << 20;
  private static final int INDEXED_QUOTA = 4 << 20;
  private static final int VALUE_BYTES = 1000;
  private static final int PIPELINE = 100;

  @RegisterExtension static final TenantCluster TENANTS = new TenantCluster(() -> {
    ServerlessCluster cluster = ServerlessCluster.prepare(TenantCluster.layout());
    cluster.processes().manager().set("usage-interval", "1s");
    return cluster;
  });

  private final ServerlessCluster cluster = TENANTS.get();
  private final Random random = new Random(Sizes.seed("EvictionIT"));

  private RespConnection tenant(String name, int quota) throws IOException {
    TENANTS.createTenant(name, Map.of("compute", "shared", "limits", Map.of("storedBytes", quota)));
    return TENANTS.connect(name);
  }

  /** Values that do not compress. Returns the highest key count seen after a pipeline. */
  private long write(RespConnection client, String prefix, int from, int to, String... options)
      throws IOException {
    long most = 0;
    byte[] bytes = new byte[VALUE_BYTES * 3 / 4];
    for (int first = from; first < to; first += PIPELINE) {
      int count = Math.min(PIPELINE, to - first);
      for (int i = first; i < first + count; i++) {
        random.nextBytes(bytes);
        client.send(Stream.concat(Stream.of("SET", prefix + i, Base64.getEncoder().encodeToString(bytes)),
            Stream.of(options)).toArray(String[]::new));
      }
      client.flush();
      for (int i = 0; i < count; i++) {
        assertThat(client.read()).isEqualTo(RespValue.OK);
      }
      most = Math.max(most, call(client, "DBSIZE").number());
    }
    return most;
  }

  private static long info(RespConnection client, String field) throws IOException {
    return call(client, "INFO").text().lines().filter(line -> line.startsWith(field + ":"))
        .mapToLong(line -> Long.parseLong(line.substring(field.length() + 1))).findFirst().orElseThrow();
  }

  private void assertStaysNearQuota(RespConnection client, String what) throws IOException {
    int keys = 10 * QUOTA / VALUE_BYTES;
    write(client, "hot:", 0, PIPELINE);
    long most = 0;
    for (int first = 0; first < keys; first += 10 * PIPELINE) {
      most = Math.max(most, write(client, "key:", first, first + 10 * PIPELINE));
      call(client,
          "MGET " + IntStream.range(0, PIPELINE).mapToObj(i -> "hot:" + i).collect(Collectors.joining(" ")));
    }
    System.out.printf("EvictionIT, %s: at most %.3f of the quota, at the end %.3f%n", what,
        (double) most * VALUE_BYTES / QUOTA,
        (double) call(client, "DBSIZE").number() * VALUE_BYTES / QUOTA);
    assertThat(most * VALUE_BYTES).as(what).isLessThan(QUOTA * 12L / 10);
    assertThat(call(client, "DBSIZE").number() * VALUE_BYTES).as(what).isGreaterThan(QUOTA * 8L / 10);
    assertThat(call(client, "KEYS hot:*").items().size()).as("keys that were read all along")
        .isGreaterThan(PIPELINE * 9 / 10);
    eventually(() -> assertThat(info(client, "evicted_keys")).isGreaterThan(keys * 8L / 10));
  }

  @Test
  void aServerlessCacheThatIsWrittenTenTimesOverGetsNoErrorAndStaysNearItsQuota() throws IOException {
    RespConnection client = tenant("cache", QUOTA);
    assertThat(words(call(client, "CONFIG GET maxmemory-policy"))).isEqualTo("maxmemory-policy noeviction");
    assertThat(client.call("CONFIG", "SET", "maxmemory-policy", "oldest").text())
        .contains("must be one of the following: volatile-lru");
    call(client, "CONFIG SET maxmemory-policy allkeys-lru", "SELECT 5");

    assertStaysNearQuota(client, "serverless");
    eventually(() -> assertThat(info(client, "used_memory")).isBetween(QUOTA * 8L / 10, QUOTA * 12L / 10));
    call(client, "SET still accepted");
  }

  @Test
  void soDoesAClassicOne() throws IOException {
    cluster
        .awaitJob(cluster.api().post("/tables", Map.of("name", "classic", "slots", 8, "password", "secret")));
    cluster.api().put("/tables/classic/limits", Map.of("storedBytes", QUOTA)).good();
    assertThat(cluster.api().put("/tables/classic/eviction", Map.of("eviction", "allkeys-lfu")).good()
        .get("eviction").asString()).isEqualTo("allkeys-lfu");
    RespConnection client = TENANTS.connect(cluster.gateway(), "classic", "secret");

    assertStaysNearQuota(client, "classic");
    call(client, "SET counted 1");
    assertThat(call(client, "OBJECT FREQ counted").number()).isPositive();
  }

  /** A document has about 450 bytes, and its index rows 2,500. */
  private void writeDocuments(RespConnection client) throws IOException {
    for (int first = 0; first < 6000; first += PIPELINE) {
      for (int i = first; i < first + PIPELINE; i++) {
        client.send("HSET", "doc:" + i, "body", random.ints(60, 0, 50_000).mapToObj(word -> "w" + word)
            .collect(Collectors.joining(" ")));
      }
      client.flush();
      for (int i = 0; i < PIPELINE; i++) {
        assertThat(client.read()).isEqualTo(new RespValue.Int(1));
      }
    }
  }

  @Test
  void indexRowsCountWithTheirDocuments() throws IOException {
    RespConnection client = tenant("indexed", INDEXED_QUOTA);
    call(client, "CONFIG SET maxmemory-policy allkeys-lru", "FT.CREATE texts SCHEMA body TEXT");
    writeDocuments(client);

    eventually(() -> assertThat(call(client, "DBSIZE").number()).isBetween(1000L, 1500L));
    cluster.suspend("indexed/db0");
    eventually(
        () -> assertThat(info(client, "used_memory")).isBetween(INDEXED_QUOTA * 7L / 10,
            INDEXED_QUOTA * 12L / 10));
    eventually(() -> assertThat(call(client, "FT.SEARCH texts * LIMIT 0 0").items().getFirst())
        .isEqualTo(call(client, "DBSIZE")));
    call(client, "SET still accepted");
  }

  @Test
  void aBackfillEvictsAlthoughNoKeyIsWritten() throws IOException {
    RespConnection client = tenant("backfilled", INDEXED_QUOTA);
    call(client, "CONFIG SET maxmemory-policy allkeys-lru");
    writeDocuments(client);
    assertThat(call(client, "DBSIZE").number()).isEqualTo(6000);

    call(client, "FT.CREATE texts SCHEMA body TEXT");
    eventually(() -> assertThat(call(client, "DBSIZE").number()).isBetween(1000L, 1500L));
  }

  @Test
  void aVolatilePolicyEvictsOnlyKeysWithATtlAndOnlyInItsOwnTable() throws IOException {
    RespConnection client = tenant("mixed", 2 << 20);
    RespConnection listener = TENANTS.connect("mixed");
    write(client, "queue:", 0, 300, "EX", "100");
    call(client, "CONFIG SET notify-keyspace-events Ee", "SELECT 1", "EXISTS k");
    cluster.api().put("/tables/mixed%2Fdb1/eviction", Map.of("eviction", "volatile-ttl")).good();
    call(listener, "SUBSCRIBE __keyevent@1__:evicted");

    write(client, "kept:", 0, 300);
    write(client, "late:", 0, 300, "EX", "100000");
    write(client, "soon:", 0, 3000, "EX", "1000");

    assertThat(words(listener.read())).startsWith("message __keyevent@1__:evicted soon:");
    eventually(() -> assertThat(call(client, "DBSIZE").number()).as("after the other database is measured")
        .isBetween(1300L, 1800L));
    assertThat(call(client, "KEYS kept:*").items()).hasSize(300);
    assertThat(call(client, "KEYS late:*").items().size()).isGreaterThan(250);
    assertThat(call(client, "SELECT 0", "SET more 1", "DBSIZE").number()).isEqualTo(301);
  }

  /** Prints the hit rates of a cache-aside load, with Redis at the same number of keys. */
  @Test
  @Soak
  void leastRecentlyUsedKeysGoAsInRedis(@TempDir Path directory) throws IOException {
    RespConnection client = tenant("zipf", QUOTA);
    call(client, "CONFIG SET maxmemory-policy allkeys-lru");
    double ours = hitRate(client);
    long keys = call(client, "DBSIZE").number();
    try (RedisServer server = RedisServer.start(directory, "maxmemory-policy", "allkeys-lru");
        RespConnection redis = RespConnection.open("127.0.0.1", server.port(), ServerlessCluster.TIMEOUT)) {
      write(redis, "z", 1_000_000, 1_000_000 + (int) keys);
      call(redis, "CONFIG SET maxmemory " + info(redis, "used_memory"), "FLUSHALL");
      double theirs = hitRate(redis);
      long theirKeys = call(redis, "DBSIZE").number();
      System.out.printf("EvictionIT, Zipf: %.4f with %d keys, Redis %.4f with %d keys, ratio %.3f%n", ours,
          keys, theirs, theirKeys, ours / theirs);
      assertThat(theirKeys).isBetween(keys * 95 / 100, keys * 105 / 100);
      assertThat(ours).isGreaterThan(0.9 * theirs);
    }
  }

  /** Of 400,000 reads of 100,000 keys with a Zipf exponent of 0.99, after 200,000 that fill the cache. */
  private static double hitRate(RespConnection client) throws IOException {
    double[] cumulative = IntStream.rangeClosed(1, 100_000).mapToDouble(rank -> Math.pow(rank, -0.99))
        .toArray();
    Arrays.parallelPrefix(cumulative, Double::sum);
    Random draws = new Random(1);
    String value = "v".repeat(VALUE_BYTES);
    long hits = 0;
    for (int read = -200_000; read < 400_000; read += PIPELINE) {
      List<String> keys = draws.doubles(PIPELINE, 0, cumulative[cumulative.length - 1])
          .mapToObj(
              draw -> "z" + (1_000_000 + Math.abs(Arrays.binarySearch(cumulative, draw)) * 7919L % 1_000_000))
          .toList();
      List<RespValue> found = call(client, "MGET " + String.join(" ", keys)).items();
      List<String> missing = IntStream.range(0, PIPELINE).filter(i -> found.get(i).isNull())
          .mapToObj(keys::get).toList();
      for (String key : missing) {
        client.send("SET", key, value);
      }
      client.flush();
      for (String key : missing) {
        assertThat(client.read()).as(key).isEqualTo(RespValue.OK);
      }
      hits += read < 0 ? 0 : PIPELINE - missing.size();
    }
    return hits / 400_000.0;
  }
}
