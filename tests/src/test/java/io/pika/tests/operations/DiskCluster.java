package io.pika.tests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.testkit.disk.LoopDisk;
import io.pika.testkit.patch.Patches;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.s3.MinioServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.serverless.ClusterPerClass;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** An encrypted cluster on MinIO, with the default timeouts. Every process has a file system of its own. */
final class DiskCluster implements AutoCloseable {
  static final String PASSWORD = "password-of-acme";
  /** Serverless, with four slots, a reader and branches. */
  static final String SHOP = "acme/shop";
  /** Serverless, and suspended during each fault. */
  static final String WAKING = "acme/waking";
  static final String REPLICATED = "acme/replicated";
  static final String RAFT = "acme/raft";
  static final List<String> TABLES = List.of(SHOP, WAKING, REPLICATED, RAFT);
  static final Duration RETENTION = Duration.ofSeconds(60);
  private static final String STORE = "minio";
  private static final String BUCKET = "soak";

  private final Map<String, LoopDisk> disks = new HashMap<>();
  private final ServerlessCluster cluster = ServerlessCluster.prepare(layout()).withDedicatedCompute()
      .withEncryption();
  private @Nullable MinioServer minio;

  private static TestCluster.Builder layout() {
    TestCluster.Builder layout = TestCluster.of(0).node("gateway-1", "gateway").managerHeapMb(256)
        .nodeSetting("upload-interval", "2s").nodeSetting("compute-cache", "8mb");
    IntStream.rangeClosed(1, 3).forEach(i -> layout.node("node-" + i, "data,wal"));
    IntStream.rangeClosed(1, 2).forEach(i -> layout.node("storage-" + i, "storage"));
    IntStream.rangeClosed(1, 4).forEach(i -> layout.node("compute-" + i, "compute"));
    return layout;
  }

  void start(Path directory) throws IOException {
    minio = MinioServer.start(createDisk(directory, STORE).root());
    cluster.useS3(minio.createBucket(BUCKET) + "/pika", URI.create(minio.endpoint()), minio.environment());
    for (Member member : members()) {
      member.setEnvironment(Map.of(Patches.MAX_TIMEOUT_EXTENSION, ""));
      Path home = createDisk(directory, member.name()).root().resolve(member.name());
      member.set("dir", Files.createDirectory(home).toString());
      Files.createSymbolicLink(member.dir(), home);
      // The pool opens a compute node's log for each start, and must not block.
      if (!member.has(NodeRole.COMPUTE)) {
        Files.createSymbolicLink(member.dir().resolveSibling(member.name() + ".log"),
            home.resolveSibling("log"));
      }
    }
    Stream.of("failover-after", "compute-timeout").forEach(cluster.processes().manager()::unset);
    cluster.startAll();
    createTables();
  }

  private LoopDisk createDisk(Path directory, String name) throws IOException {
    LoopDisk disk = LoopDisk.create(Files.createDirectory(directory.resolve(name)));
    disks.put(name, disk);
    return disk;
  }

  private void createTables() {
    String retention = RETENTION.toSeconds() + "s";
    cluster.api().post("/tenants", Map.of("name", "acme", "password", PASSWORD)).good();
    Stream.of(Map.of("name", SHOP, "serverless", true, "slots", 4, "retention", retention),
        Map.of("name", WAKING, "serverless", true, "retention", "0"),
        Map.of("name", REPLICATED, "serverless", false, "slots", 4, "replicas", 3, "acks", "majority"),
        Map.of("name", RAFT, "serverless", false, "slots", 1, "log", "raft"))
        .forEach(table -> cluster.awaitJob(cluster.api().post("/tables", table)));
    Map<String, Integer> size = Map.of("readers", 1);
    cluster.api().put(path(SHOP) + "/scaling", Map.of("min", size, "max", size)).good();
  }

  static String path(String table) {
    return "/tables/" + table.replace("/", "%2F");
  }

  ServerlessCluster cluster() {
    return cluster;
  }

  MinioServer minio() {
    return Objects.requireNonNull(minio);
  }

  List<Member> members() {
    return Stream.concat(cluster.processes().managers().stream(), cluster.processes().nodes().stream())
        .toList();
  }

  LoopDisk disk(Member member) {
    return Objects.requireNonNull(disks.get(member.name()));
  }

  LoopDisk storeDisk() {
    return Objects.requireNonNull(disks.get(STORE));
  }

  /** Restarts MinIO on its empty mount point, where a start script creates the bucket again. */
  LoopDisk.Fault unmountStore() throws IOException {
    minio().stop();
    LoopDisk.Fault unmounted = storeDisk().unmount();
    minio().restart();
    minio().createBucket(BUCKET);
    return () -> {
      minio().stop();
      unmounted.close();
      minio().restart();
    };
  }

  RespConnection connect(String table) throws IOException {
    RespConnection client = cluster.gateway().connect();
    client.timeout(ServerlessCluster.TIMEOUT);
    RespValue reply = client.call("AUTH", table, PASSWORD);
    if (reply.isError()) {
      client.close();
      throw new IOException("AUTH: " + reply.text());
    }
    return client;
  }

  JsonNode table(String name) {
    return cluster.api().get(path(name)).good();
  }

  Member walLeader() {
    return node(cluster.status().get("walGroups").get(0).get("leader"));
  }

  Member leader(String table) {
    return node(table(table).get("ranges").get(0).get("leader"));
  }

  Member storageOwner() {
    return node(table(SHOP).get("serverless").get("storageNode"));
  }

  Optional<Member> reader() {
    return table(SHOP).get("serverless").path("compute").valueStream()
        .filter(node -> node.get("role").asString().equals("reader") && node.get("ready").asBoolean())
        .map(node -> cluster.processes().node(node.get("name").asString())).findFirst();
  }

  private Member node(JsonNode id) {
    return cluster.node(id.asInt()).orElseThrow();
  }

  List<JsonNode> alerts() {
    return cluster.api().get("/alerts").good().get("alerts").valueStream().toList();
  }

  void assertHealthy() {
    assertThat(members()).filteredOn(member -> !member.isReady()).extracting(Member::name).as("not ready")
        .isEmpty();
    assertThat(alerts()).as("alerts").isEmpty();
    assertThat(cluster.status().get("walGroups").valueStream()).allMatch(DiskCluster::isHealthy);
    assertThat(cluster.api().get("/raft/groups").good().get("groups").valueStream())
        .allMatch(DiskCluster::isHealthy);
    assertThat(cluster.status().get("pool").get("idle").asInt()).as("idle compute nodes").isPositive();
    assertThat(reader()).as("a ready reader").isPresent();
  }

  private static boolean isHealthy(JsonNode group) {
    return group.get("state").asString().equals("healthy");
  }

  @Override
  public void close() throws IOException {
    try (cluster) {
      ClusterPerClass.copyLogs(cluster.processes(), "OperatingFaultsIT");
    } finally {
      if (minio != null) {
        minio.close();
      }
      for (LoopDisk disk : disks.values()) {
        disk.close();
      }
    }
  }
}
