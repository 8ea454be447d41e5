package io.pika.tests.serverless;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.s3.MinioServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Reads that miss the compute node's cache, on MinIO: a storage server dies, and objects are missing or damaged. */
class ColdReadsIT {
  private static final String BUCKET = "tables";
  private static final int KEYS = 200;
  /** MinIO keeps each object as a directory with this file, which also holds the content of a small one. */
  private static final String OBJECT_FILE = "xl.meta";

  private static FaultyS3 s3;
  private static Path bucket;

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(ColdReadsIT::prepare);

  private final ServerlessCluster cluster = CLUSTER.get();

  @BeforeAll
  static void startS3(@TempDir Path directory) throws IOException {
    assumeTrue(MinioServer.program().isPresent(), "minio is not installed");
    s3 = new FaultyS3(directory);
    s3.createBucket(BUCKET);
    bucket = directory.resolve("data").resolve(BUCKET);
  }

  @AfterAll
  static void stopS3() {
    if (s3 != null) {
      s3.close();
    }
  }

  private static ServerlessCluster prepare() {
    ServerlessCluster cluster = ServerlessCluster.prepare(ServerlessCluster.layout().node("node-3", "wal")
        .nodeSetting("compute-cache", "64kb").nodeSetting("upload-interval", "1h")).withDedicatedCompute();
    cluster.processes().manager().set("heartbeat-interval", "500ms");
    cluster.processes().manager().set("default-table", "false");
    s3.configure(cluster, BUCKET);
    return cluster;
  }

  @Test
  void activeTableKeepsReadingWhileAFollowerTakesOver() throws IOException {
    cluster.createTable("sharded", Map.of("slots", 8, "retention", "0"));
    try (RespConnection client = cluster.connect("sharded")) {
      SampleData folded = SampleData.write(client, "folded");
      writeAndFold(client, "sharded");
      assertThat(client.call("DEL", "key0").number()).isOne();
      long epoch = cluster.epoch("sharded");
      Member owner = owner("sharded");

      owner.kill();

      // The node was a WAL server too, and may have been the leader.
      Replies.awaitSuccess(client, "SET", "after", "v");
      assertValues(client);
      await("the follower owns the table", () -> !owner("sharded").equals(owner));
      folded.assertIntact(client);
      assertThat(cluster.epoch("sharded")).isEqualTo(epoch);
      await("the status shows its cache", () -> Stream.of("hotBytes", "coldBytes", "cacheMisses")
          .allMatch(field -> cluster.view("sharded").path("tiering").path(field).asLong(0) > 0));

      cluster.startAll();
      cluster.suspendAndTrim("sharded");
      assertThat(client.call("GET", "key0").isNull()).isTrue();
      assertThat(client.call("GET", "after")).isEqualTo(RespValue.bulk("v"));
    }
  }

  @Test
  @Soak
  void missingAndDamagedPacksAreNamedUntilTheyAreRestored(@TempDir Path aside) throws IOException {
    cluster.createTable("damaged", Map.of("retention", "0"));
    try (RespConnection client = cluster.connect("damaged")) {
      writeAndFold(client, "damaged");
      owner("damaged").kill();
      Path pack = objects("damaged", ".pack").getFirst();
      Path content = pack.resolve(OBJECT_FILE);
      Path saved = Files.move(pack, aside.resolve("pack"));
      String name = pack.getFileName().toString();

      assertThat(Replies.awaitError("is missing", client, "GET", "key7")).contains(name);

      Files.createDirectories(pack);
      Files.copy(objects("damaged", ".manifest").getLast().resolve(OBJECT_FILE), content);
      assertThat(Replies.awaitError("is damaged", client, "GET", "key7")).contains(name);
      Replies.awaitError(name, client, "KEYS", "*");
      Replies.awaitError(name, client, "SETNX", "key7", "other");

      Files.delete(content);
      Files.move(saved, pack, StandardCopyOption.REPLACE_EXISTING);
      Replies.awaitSuccess(client, "GET", "key7");
      assertValues(client);
    }
    cluster.startAll();
  }

  private static String value(int key) {
    byte[] bytes = new byte[4000];
    new Random(key).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private void writeAndFold(RespConnection client, String table) throws IOException {
    for (int key = 0; key < KEYS; key++) {
      client.send("SET", "key" + key, value(key));
    }
    client.flush();
    for (int key = 0; key < KEYS; key++) {
      assertThat(client.read()).isEqualTo(RespValue.OK);
    }
    cluster.suspendAndTrim(table);
    await("the deltas are folded and deleted", () -> objects(table, ".delta").isEmpty());
  }

  /** All but the first key. */
  private static void assertValues(RespConnection client) throws IOException {
    for (int key = 1; key < KEYS; key++) {
      assertThat(client.call("GET", "key" + key)).isEqualTo(RespValue.bulk(value(key)));
    }
  }

  private Member owner(String table) {
    return cluster.node(cluster.view(table).get("storageNode").asInt()).orElseThrow();
  }

  private List<Path> objects(String table, String suffix) {
    String prefix = cluster.view(table).get("objectPrefix").asString();
    return s3.keys(BUCKET).stream().filter(key -> key.contains(prefix) && key.endsWith(suffix))
        .map(bucket::resolve).toList();
  }
}
