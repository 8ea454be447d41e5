package io.pika.tests.serverless;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.s3.MinioServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A new cluster recovers tables from MinIO after the loss of every local directory, including the metadata. */
@Soak
class BucketRecoveryIT {
  private static final String BUCKET = "tables";
  private static final String LIBRARY = "#!lua name=lib\nredis.register_function('answer', function() return 42 end)";

  @Test
  void theBucketAloneRestoresDataPasswordsUsersAndFunctions(@TempDir Path directory) throws IOException {
    assumeTrue(MinioServer.program().isPresent(), "minio is not installed");
    try (FaultyS3 s3 = new FaultyS3(directory)) {
      s3.createBucket(BUCKET);
      SampleData sample;
      String uploadedUntil;
      try (ServerlessCluster lost = start(s3)) {
        sample = fill(lost);
        branchAcrossAManagerCrash(lost, s3);
        changeWhileSuspended(lost);
        uploadedUntil = lost.api().get("/tables/shop/timeline").good().get("uploadedUntil").asString();
        lost.killAll();
        Stream.concat(lost.processes().nodes().stream(), lost.processes().managers().stream())
            .map(Member::dir)
            .forEach(TestCluster::delete);
      }
      try (ServerlessCluster cluster = start(s3)) {
        await("the bucket can be listed", () -> cluster.api().get("/recovery").isGood());
        JsonNode listed = cluster.api().get("/recovery").good();
        assertThat(listed.findValuesAsString("name")).containsExactly("copy", "empty", "shop");
        assertThat(listed.at("/tables/2/reaches").asString()).isEqualTo(uploadedUntil);
        assertThat(recoverAll(cluster)).containsExactly("recovered", "recovered", "recovered");

        cluster
            .awaitJob(cluster.api().delete("/recovery?prefix=" + listed.at("/tables/2/prefix").asString()));
        assertServes(cluster, sample);
        cluster.dropTable("copy");
        assertThat(recoverAll(cluster)).containsExactly("superseded", "recovered");
      }
    }
  }

  private static ServerlessCluster start(FaultyS3 s3) {
    ServerlessCluster cluster = ServerlessCluster
        .prepare(TestCluster.of(0).node("node-1", "gateway,wal,storage")
            .node("compute-1", "compute").nodeSetting("wake-timeout", "60s")
            .nodeSetting("request-timeout", "15s"))
        .withDedicatedCompute();
    s3.configure(cluster, BUCKET);
    return cluster.startAll();
  }

  private static SampleData fill(ServerlessCluster cluster) throws IOException {
    cluster.createTable("draft", Map.of("slots", 4, "password", "first-secret", "retention", "2h"));
    try (RespConnection client = connect(cluster, "draft", "first-secret")) {
      SampleData sample = SampleData.write(client, "uploaded");
      assertThat(client.call("FUNCTION", "LOAD", LIBRARY)).isEqualTo(RespValue.bulk("lib"));
      assertThat(client.call("ACL", "SETUSER", "reader", "on", ">reader-secret", "~*", "+get"))
          .isEqualTo(RespValue.OK);
      cluster.suspendAndTrim("draft");
      return sample;
    }
  }

  private static void branchAcrossAManagerCrash(ServerlessCluster cluster, FaultyS3 s3) {
    awaitDescriptor(cluster, "draft");
    s3.switchTo(FaultyS3.Mode.THROTTLING);
    AdminApi.Answer job = cluster.api().post("/tables/draft/branches",
        Map.of("name", "copy", "password", "copy-secret"));
    assertThat(job.status()).as("%s", job.body()).isEqualTo(202);
    cluster.processes().manager().kill();
    s3.switchTo(FaultyS3.Mode.WORKING);
    cluster.processes().manager().start();
    cluster.awaitJob(job);
  }

  private static void changeWhileSuspended(ServerlessCluster cluster) {
    await("tables can be created again", () -> cluster.api()
        .post("/tables?dry-run=true", Map.of("name", "empty", "serverless", true)).isGood());
    cluster.createTable("empty", Map.of("password", "empty-secret"));
    cluster.createTable("dropped");
    cluster.awaitJob(cluster.api().post("/tables/draft/rename", Map.of("name", "shop")));
    cluster.awaitJob(cluster.api().put("/tables/shop/password", Map.of("password", "shop-secret")));
    List.of("shop", "copy", "empty", "dropped").forEach(table -> awaitDescriptor(cluster, table));
    cluster.dropTable("dropped");
  }

  private static void assertServes(ServerlessCluster cluster, SampleData sample) throws IOException {
    for (String table : List.of("shop", "copy")) {
      assertThat(cluster.view(table).get("retention").asString()).isEqualTo("2h");
      try (RespConnection client = connect(cluster, table, table + "-secret")) {
        sample.assertIntact(client);
        assertThat(client.call("FCALL", "answer", "0").number()).isEqualTo(42);
        assertThat(client.call("SET", "new", table, "NX")).isEqualTo(RespValue.OK);
        assertThat(client.call("AUTH", table, "first-secret").text()).startsWith("WRONGPASS");
        assertThat(client.call("AUTH", "reader@" + table, "reader-secret")).isEqualTo(RespValue.OK);
        assertThat(client.call("GET", "new")).isEqualTo(RespValue.bulk(table));
        assertThat(client.call("DEL", "new").text()).startsWith("NOPERM");
      }
      cluster.suspendAndTrim(table);
      await("the storage server reports the size of " + table,
          () -> cluster.view(table).at("/tiering/coldBytes").asLong(0) > 0);
    }
    try (RespConnection client = connect(cluster, "empty", "empty-secret")) {
      assertThat(client.call("DBSIZE").number()).isZero();
    }
  }

  private static List<String> recoverAll(ServerlessCluster cluster) {
    JsonNode tables = cluster.api().post("/recovery", Map.of()).good().get("tables");
    tables.findValues("job").forEach(job -> cluster.awaitJob(new AdminApi.Answer(202, job)));
    return tables.valueStream().map(table -> table.get("status").asString()).toList();
  }

  private static void awaitDescriptor(ServerlessCluster cluster, String table) {
    await("the bucket describes " + table, () -> cluster.view(table).get("descriptorCurrent").asBoolean());
  }

  private static RespConnection connect(ServerlessCluster cluster, String table, String password)
      throws IOException {
    RespConnection client = TestCluster.connect(cluster.gateway(), table, password);
    client.timeout(ServerlessCluster.TIMEOUT);
    return client;
  }
}
