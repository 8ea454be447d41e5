package io.pika.tests.serverless;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.core.model.NodeRole;
import io.pika.testkit.differential.Call;
import io.pika.testkit.differential.Compatibility;
import io.pika.testkit.differential.Differential;
import io.pika.testkit.differential.Grammar;
import io.pika.testkit.differential.Grammars;
import io.pika.testkit.differential.Payloads;
import io.pika.testkit.differential.RespTarget;
import io.pika.testkit.differential.Target;
import io.pika.testkit.differential.Vocabulary;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Acknowledged data outlives processes and disks, and a table that cannot be served says why instead of looking empty. The upload interval
 * is long, so small writes are in the WAL only until their table is suspended.
 */
class DurabilityIT {
  private static final int LARGE_VALUE_BYTES = 20 << 20;

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(() -> {
    ServerlessCluster cluster = ServerlessCluster.prepare(
        ServerlessCluster.layout().nodeHeapMb(688).nodeSetting("upload-interval", "1h"))
        .withDedicatedCompute();
    cluster.processes().manager().set("heartbeat-interval", "500ms");
    cluster.processes().manager().set("default-table", "false");
    cluster.processes().node(3).set("wake-timeout", "2s");
    return cluster;
  });

  private final ServerlessCluster cluster = CLUSTER.get();
  private final TestCluster processes = cluster.processes();

  @Test
  void connectionReadsEverythingAfterItsComputeNodeIsKilledAndDeleted() throws IOException {
    byte[] large = new byte[LARGE_VALUE_BYTES];
    new Random(1).nextBytes(large);
    try (RespConnection client = create("failover", 1)) {
      client.send("SET".getBytes(StandardCharsets.UTF_8), "large".getBytes(StandardCharsets.UTF_8), large);
      client.flush();
      assertThat(client.read()).isEqualTo(RespValue.OK);
      SampleData sample = SampleData.write(client, "logged");

      cluster.pool().destroy(cluster.compute("failover").orElseThrow());

      sample.assertIntact(client);
      assertThat(client.call("GET", "large")).isEqualTo(new RespValue.Bulk(large));
      cluster.suspendAndTrim("failover");
      assertThat(client.call("GET", "large")).isEqualTo(new RespValue.Bulk(large));
    }
  }

  @Test
  @Soak
  void aValueOf100MbIsStoredAndNoOtherCommandFails() throws Exception {
    byte[] huge = new byte[100 << 20];
    new Random(2).nextBytes(huge);
    try (RespConnection client = create("huge", 1);
        RespConnection other = cluster.connect("huge");
        ExecutorService sender = Executors.newSingleThreadExecutor()) {
      Future<RespValue> stored = sender.submit(() -> {
        client.send("SET".getBytes(StandardCharsets.UTF_8), "huge".getBytes(StandardCharsets.UTF_8), huge);
        client.flush();
        return client.read();
      });
      long count = 0;
      do {
        assertThat(other.call("INCR", "counter")).isEqualTo(new RespValue.Int(++count));
      } while (!stored.isDone());
      assertThat(stored.get()).isEqualTo(RespValue.OK);

      cluster.suspendAndTrim("huge");
      assertThat(other.call("INCR", "counter")).isEqualTo(new RespValue.Int(count + 1));
      assertThat(client.call("GET", "huge").equals(new RespValue.Bulk(huge))).as("the value reads back")
          .isTrue();
    }
    cluster.dropTable("huge");
  }

  @Test
  void shardedTableSurvivesKillingAllProcessesAndLosingEveryStorageDisk() throws IOException {
    SampleData uploaded;
    SampleData logged;
    RespValue keys;
    try (RespConnection client = create("sharded", 16)) {
      uploaded = SampleData.write(client, "uploaded");
      cluster.suspendAndTrim("sharded");
      logged = SampleData.write(client, "logged");
      keys = client.call("DBSIZE");
    }

    cluster.killAll();
    cluster.nodes(NodeRole.STORAGE).forEach(node -> TestCluster.delete(node.dir().resolve("storage")));
    cluster.startAll();

    try (RespConnection client = cluster.connect("sharded")) {
      assertThat(Replies.awaitSuccess(client, "DBSIZE")).isEqualTo(keys);
      uploaded.assertIntact(client);
      logged.assertIntact(client);
    }
  }

  @Test
  void keysThatExpireDuringASuspendAreGoneOnWake() throws IOException {
    try (RespConnection client = create("expiry", 1)) {
      assertThat(client.call("MSET", "stays", "v", "string", "v")).isEqualTo(RespValue.OK);
      assertThat(client.call("HSET", "hash", "f", "v").number()).isOne();
      long expiresAtMs = System.currentTimeMillis() + 2000;
      for (String key : List.of("string", "hash")) {
        assertThat(client.call("PEXPIREAT", key, Long.toString(expiresAtMs)).number()).isOne();
      }
      cluster.suspend("expiry");
      await("the keys are due", () -> System.currentTimeMillis() > expiresAtMs);
      assertThat(cluster.state("expiry")).isEqualTo("suspended");

      assertThat(client.call("DBSIZE").number()).isOne();
      assertThat(client.call("EXISTS", "string", "hash").number()).isZero();
      assertThat(client.call("KEYS", "*").items()).containsExactly(RespValue.bulk("stays"));
    }
  }

  @Test
  void replacementWalMemberCountsTowardsTheQuorum() throws IOException {
    try (RespConnection client = create("replaced", 1)) {
      SampleData uploaded = SampleData.write(client, "uploaded");
      cluster.suspendAndTrim("replaced");
      SampleData logged = SampleData.write(client, "logged");

      cluster.replace(processes.node(2));
      processes.node(1).kill();
      cluster.pool().destroy(cluster.compute("replaced").orElseThrow());

      Replies.awaitSuccess(client, "SET", "after", "v");
      uploaded.assertIntact(client);
      logged.assertIntact(client);
    }
    cluster.startAll();
  }

  @Test
  void lostWalQuorumIsNamedToActiveAndWakingTables() throws IOException {
    try (RespConnection active = create("active", 1); RespConnection waking = create("waking", 1)) {
      SampleData sample = SampleData.write(active, "logged");
      cluster.awaitIdleCompute();
      processes.node(1).kill();
      processes.node(2).kill();

      waking.send("GET", "key");
      waking.flush();
      Replies.awaitError("quorum", active, "SET", "key", "v");
      assertThat(Replies.awaitError("CLUSTERDOWN", active, "SET", "refused", "v")).contains("quorum");
      assertThat(waking.read().toString()).contains("CLUSTERDOWN table 'waking' cannot wake", "quorum");

      cluster.startAll();
      Replies.awaitSuccess(waking, "SET", "key", "v");
      Replies.awaitSuccess(active, "SET", "key", "v");
      sample.assertIntact(active);
    }
  }

  @Test
  void emptyPoolIsNamed() throws IOException {
    try (RespConnection client = create("unserved", 1)) {
      SampleData sample = SampleData.write(client, "logged");
      cluster.pool().stopRefilling();
      cluster.nodes(NodeRole.COMPUTE).forEach(Member::kill);

      try (RespConnection shortTimeout = TestCluster.connect(processes.node(3), "unserved", "")) {
        Replies.awaitError("pool is empty", shortTimeout, "GET", "key");
        Replies.awaitError("pool is empty", shortTimeout, "DBSIZE");
      }

      cluster.pool().startRefilling();
      cluster.awaitIdleCompute();
      sample.assertIntact(client);
    }
  }

  @Test
  void damagedAndMissingObjectsAreNamedAndDropDeletesAllObjects() throws IOException {
    try (RespConnection client = create("damaged", 1)) {
      String prefix = cluster.view("damaged").get("objectPrefix").asString();
      SampleData sample = SampleData.write(client, "uploaded");
      cluster.suspendAndTrim("damaged");
      Member storage = cluster.node(cluster.view("damaged").get("storageNode").asInt()).orElseThrow();
      storage.kill();
      TestCluster.delete(storage.dir().resolve("storage"));
      Map<Path, byte[]> originals = new HashMap<>();
      for (Path object : objects(prefix + "data")) {
        byte[] bytes = Files.readAllBytes(object);
        originals.put(object, bytes.clone());
        // A read verifies only the blocks that it needs.
        for (int at = 0; at < bytes.length; at += 8) {
          bytes[at] ^= 1;
        }
        Files.write(object, bytes);
      }
      cluster.startAll();

      assertThat(Replies.awaitError("is damaged", client, "GET", "uploaded:0:string")).contains(prefix);
      for (Path object : originals.keySet()) {
        Files.delete(object);
      }
      assertThat(Replies.awaitError("is missing", client, "GET", "uploaded:0:string")).contains(prefix);

      for (Map.Entry<Path, byte[]> original : originals.entrySet()) {
        Files.write(original.getKey(), original.getValue());
      }
      Replies.awaitSuccess(client, "GET", "uploaded:0:string");
      sample.assertIntact(client);

      cluster.dropTable("damaged");
      assertThat(objects(prefix)).isEmpty();
    }
  }

  @Test
  void repliesMatchRedisWhileTheTableIsSuspendedAgainAndAgain(@TempDir Path directory) {
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    cluster.createTable("compared");
    long seed = Sizes.seed("DurabilityIT");
    try (RedisServer redis = RedisServer.start(directory, "proto-max-bulk-len", "64mb");
        Target judge = new RespTarget("127.0.0.1", redis.port());
        Target tested = new RespTarget("127.0.0.1", cluster.gateway().clientPort(),
            Call.of("SELECT", "compared"))) {
      Grammar grammar = Grammars.allTypes(Vocabulary.scattered(), Payloads.of(judge));
      Differential differential = new Differential(judge, tested, Compatibility.OVER_SLOTS);
      for (int round = 0; round < Sizes.of(3, 50); round++) {
        cluster.awaitIdleCompute();
        cluster.api().post("/tables/compared/suspend", Map.of()).good();
        assertThat(differential.search(grammar, seed + round, 40)).as("-Dpika.seed=%d", seed).isEmpty();
      }
    }
    assertThat(cluster.view("compared").get("epoch").asInt()).isGreaterThan(2);
  }

  private RespConnection create(String table, int slots) throws IOException {
    cluster.createTable(table, Map.of("slots", slots));
    return cluster.connect(table);
  }

  private List<Path> objects(String prefix) throws IOException {
    try (Stream<Path> files = Files.walk(cluster.objectDirectory().resolve(prefix))) {
      return files.filter(Files::isRegularFile).toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }
}
