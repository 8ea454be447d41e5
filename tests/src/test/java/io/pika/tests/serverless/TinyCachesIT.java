package io.pika.tests.serverless;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.differential.Compatibility;
import io.pika.testkit.differential.Differential;
import io.pika.testkit.differential.Grammar;
import io.pika.testkit.differential.Grammars;
import io.pika.testkit.differential.Payloads;
import io.pika.testkit.differential.RespTarget;
import io.pika.testkit.differential.Target;
import io.pika.testkit.differential.TransactionGrammar;
import io.pika.testkit.differential.Vocabulary;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.s3.MinioServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Serverless tables on MinIO with the smallest caches, so that most reads go to the storage server. */
class TinyCachesIT {
  private static final String BUCKET = "tables";
  private static final int KEYS = 200;
  private static final long SEED = Sizes.seed("TinyCachesIT");

  private static FaultyS3 s3;

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(TinyCachesIT::prepare);

  private final ServerlessCluster cluster = CLUSTER.get();

  @BeforeAll
  static void startS3(@TempDir Path directory) throws IOException {
    assumeTrue(MinioServer.program().isPresent(), "minio is not installed");
    s3 = new FaultyS3(directory);
    s3.createBucket(BUCKET);
  }

  @AfterAll
  static void stopS3() {
    if (s3 != null) {
      s3.close();
    }
  }

  private static ServerlessCluster prepare() {
    ServerlessCluster cluster = ServerlessCluster.prepare(ServerlessCluster.layout().node("node-1", "wal")
        .node("node-2", "wal").node("node-3", "wal").node("storage-1", "storage")
        .nodeSetting("compute-cache", "64kb").nodeSetting("storage-cache", "1mb")).withDedicatedCompute();
    s3.configure(cluster, BUCKET);
    return cluster;
  }

  @Test
  @Soak
  void repliesMatchRedisAcrossEvictionsAndSuspends(@TempDir Path directory) throws IOException {
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    cluster.createTable("compared");
    Vocabulary words = Vocabulary.scattered();
    try (RedisServer redis = RedisServer.start(directory, "proto-max-bulk-len", "64mb");
        Target judge = new RespTarget("127.0.0.1", redis.port());
        EvictingTarget tested = new EvictingTarget(cluster, "compared")) {
      Grammar commands = Grammars.allTypes(words, Payloads.of(judge));
      // WAIT counts WAL servers, and this Redis has no replicas. Its value is asserted below.
      Grammar transactions = TransactionGrammar.around(words,
          Grammars.strings(words).and(Grammars.keys(words, Payloads.of(judge)))).without("WAIT");
      Differential differential = new Differential(judge, tested, Compatibility.OVER_SLOTS);
      Random seeds = new Random(SEED);
      double fetches = 0;
      for (int round = 0; round < Sizes.of(2, 40); round++) {
        cluster.awaitIdleCompute();
        tested.suspendWithinPrograms();
        assertThat(differential.search(commands, seeds.nextLong(), 1)).as("-Dpika.seed=%d", SEED).isEmpty();
        tested.stopSuspending();
        assertThat(differential.search(commands, seeds.nextLong(), 30)).as("-Dpika.seed=%d", SEED).isEmpty();
        assertThat(differential.search(transactions, seeds.nextLong(), 10)).as("-Dpika.seed=%d", SEED)
            .isEmpty();
        fetches += metric("compared", "pika_compute_fetches_total");
      }
      assertThat(fetches).isGreaterThan(400);
    }
    try (RespConnection client = cluster.connect("compared")) {
      assertThat(client.call("WAIT", "0", "1").number()).isEqualTo(2);
    }
  }

  @Test
  @Soak
  void deletedKeysNeverReturn() throws IOException {
    cluster.createTable("deleted", Map.of("slots", 4));
    Random random = new Random(SEED);
    Map<String, Map<String, String>> model = new HashMap<>();
    try (RespConnection client = cluster.connect("deleted")) {
      for (int round = 0; round < Sizes.of(3, 30); round++) {
        if (round % 10 == 2) {
          assertThat(client.call("FLUSHALL")).isEqualTo(RespValue.OK);
          model.clear();
        }
        for (int i = 0; i < 2 * KEYS; i++) {
          client.send(change(model, random));
        }
        client.flush();
        for (int i = 0; i < 2 * KEYS; i++) {
          assertThat(client.read().number()).isNotNegative();
        }
        assertContents(client, model);
        cluster.suspendAndTrim("deleted");
        assertContents(client, model);
      }
    }
  }

  /** Applies a random write to the model and returns its command. Large hashes are deleted by range. */
  private static String[] change(Map<String, Map<String, String>> model, Random random) {
    String key = "key" + random.nextInt(KEYS);
    Map<String, String> hash = model.computeIfAbsent(key, _ -> new HashMap<>());
    List<String> command = new ArrayList<>();
    switch (random.nextInt(6)) {
      case 0, 1 -> {
        command.addAll(random.nextBoolean() ? List.of("DEL", key) : List.of("PEXPIREAT", key, "1"));
        hash.clear();
      }
      case 2 -> {
        command.addAll(List.of("HDEL", key, "f1"));
        hash.remove("f1");
      }
      default -> {
        command.addAll(List.of("HSET", key));
        for (int field = random.nextInt(10) == 0 ? 150 : 1 + random.nextInt(3); field > 0; field--) {
          String value = random.longs(8).mapToObj(Long::toHexString).collect(Collectors.joining());
          command.addAll(List.of("f" + field, value));
          hash.put("f" + field, value);
        }
      }
    }
    model.remove(key, Map.of());
    return command.toArray(String[]::new);
  }

  private static void assertContents(RespConnection client, Map<String, Map<String, String>> model)
      throws IOException {
    for (int key = 0; key < KEYS; key++) {
      client.send("HGETALL", "key" + key);
    }
    client.flush();
    for (int key = 0; key < KEYS; key++) {
      List<RespValue> items = client.read().items();
      Map<String, String> hash = new HashMap<>();
      for (int i = 0; i < items.size(); i += 2) {
        hash.put(items.get(i).text(), items.get(i + 1).text());
      }
      assertThat(hash).as("key%d, -Dpika.seed=%d", key, SEED)
          .isEqualTo(model.getOrDefault("key" + key, Map.of()));
    }
    assertThat(client.call("KEYS", "*").items().stream().map(RespValue::text))
        .containsExactlyInAnyOrderElementsOf(model.keySet());
    assertThat(client.call("DBSIZE").number()).isEqualTo(model.size());
  }

  @Test
  void clientThatWaitsForTheStorageServerDelaysNoOther() throws IOException {
    cluster.createTable("stalled");
    Member storage = cluster.processes().node("storage-1");
    String value = "x".repeat(1000);
    try (RespConnection cold = cluster.connect("stalled")) {
      cold.call("EVAL", "for i = 1, 300 do redis.call('SET', i, ARGV[1]) end", "0", value);
      cluster.suspend("stalled");
      assertThat(cold.call("DBSIZE").number()).isEqualTo(300);
      storage.process().freeze();
      try {
        // On a loaded machine the fetch may time out first, so one success is enough.
        await("a command overtakes a stalled one", () -> isOvertaken(cold));
      } finally {
        storage.process().thaw();
      }
      Replies.awaitSuccess(cold, "GET", "7");
      assertThat(cold.call("GET", "7").text()).isEqualTo(value);
    }
  }

  private boolean isOvertaken(RespConnection cold) {
    try (RespConnection other = cluster.connect("stalled")) {
      double misses = metric("stalled", "pika_compute_cache_misses_total");
      double errors = metric("stalled", "pika_compute_fetch_errors_total");
      cold.send("EVAL", "for i = 1, 300 do redis.pcall('GET', i) end", "1", "1");
      cold.flush();
      await("the script misses", () -> metric("stalled", "pika_compute_cache_misses_total") > misses);
      assertThat(other.call("EVAL", "return 1", "1", "1").number()).isEqualTo(1);
      boolean overtaken = metric("stalled", "pika_compute_fetch_errors_total") == errors;
      assertThat(cold.read().text()).startsWith("ERR the table's data cannot be read: ");
      return overtaken;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private double metric(String table, String name) {
    Member compute = cluster.compute(table).orElseThrow();
    // A process that has just started can serve a table before it serves its metrics.
    await("the compute node has metrics", () -> !compute.says("/metrics").isEmpty());
    return compute.says("/metrics").lines().filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ')))).findFirst()
        .orElseThrow();
  }
}
