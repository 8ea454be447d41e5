package io.pika.tests.serverless;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import java.time.Instant;
import java.util.Map;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/** Makes one running cluster the standby of another. Closing it stops only the bucket's replication. */
final class RegionPair implements AutoCloseable {
  private final ServerlessCluster primary;
  private final ServerlessCluster standby;
  private final LaggingCopy copy;

  /** An encrypted cluster with short intervals, not started yet. */
  static ServerlessCluster prepare() {
    ServerlessCluster cluster = ServerlessCluster
        .prepare(TestCluster.of(0).node("node-1", "gateway,wal,storage").node("compute-1", "compute")
            .nodeSetting("upload-interval", "300ms").nodeSetting("wake-timeout", "60s")
            .nodeSetting("request-timeout", "15s"))
        .withDedicatedCompute()
        .withEncryption();
    cluster.processes().manager().set("standby-interval", "1s");
    cluster.processes().manager().set("usage-interval", "1s");
    return cluster;
  }

  RegionPair(ServerlessCluster primary, ServerlessCluster standby, long seed) {
    this.primary = primary;
    this.standby = standby;
    String source = primary.api().post("/standby/enable", Map.of()).good().get("clusterId").asString();
    standby.api().post("/standby/follow", Map.of("source", source)).good();
    copy = new LaggingCopy(primary.objectDirectory(), standby.objectDirectory(), seed);
  }

  /** Changes of the matching keys are not replicated until the next call. */
  void hold(Predicate<String> keys) {
    copy.hold(keys);
  }

  JsonNode status() {
    return standby.api().get("/standby").good();
  }

  /** Waits until the standby claims every write that was acknowledged before this call. */
  void awaitCopied() {
    Instant now = Instant.now();
    awaitStatus(status -> status.has("completeUntil")
        && Instant.parse(status.get("completeUntil").asString()).isAfter(now));
  }

  /** Fences the primary, and waits until the standby claims every write. */
  void fence() {
    primary.api().post("/standby/fence", Map.of()).good();
    awaitStatus(status -> status.path("lossless").asBoolean(false));
  }

  JsonNode awaitStatus(Predicate<JsonNode> condition) {
    return Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
        .until(() -> standby.api().get("/standby").body(), condition);
  }

  AdminApi.Answer promote(boolean acceptLoss) {
    return Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
        .until(() -> standby.api().post("/standby/promote", Map.of("acceptLoss", acceptLoss)),
            answer -> answer.status() != 503);
  }

  @Override
  public void close() {
    copy.close();
  }
}
