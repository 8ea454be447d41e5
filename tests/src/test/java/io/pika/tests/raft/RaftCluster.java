package io.pika.tests.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.etcd.EtcdCluster;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/** Five data nodes with a breakable network, and a manager on etcd. */
public final class RaftCluster implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  final EtcdCluster etcd;
  public final TestCluster processes;
  private final Map<Integer, Member> nodes = new TreeMap<>();

  public RaftCluster(Path directory) {
    etcd = EtcdCluster.start(directory, 1);
    // The small log makes snapshots frequent.
    processes = TestCluster.of(5).managers(1, etcd.endpoints()).breakableNetwork()
        .nodeSetting("repl-log-size", "4mb")
        .nodeSetting("object-store", directory.resolve("objects").toString()).prepare();
    processes.manager().set("heartbeat-interval", "250ms");
    processes.manager().set("default-table", "false");
    processes.manager().set("min-nodes", "3");
    // A move to a node that is slow to restart would be given up.
    processes.manager().set("node-dead-after", "5m");
  }

  public void start() {
    processes.startAll();
    await("all nodes have registered",
        () -> api().get("/nodes").good().get("nodes").size() == processes.nodes().size());
    processes.nodes().forEach(node -> nodes.put(processes.id(node), node));
  }

  static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what).atMost(TIMEOUT).pollInSameThread().ignoreExceptions().until(condition);
  }

  AdminApi api() {
    return processes.api();
  }

  public void create(String table, int slots) {
    finish(api().post("/tables", Map.of("name", table, "slots", slots, "log", "raft")));
    awaitHealthy();
  }

  void finish(AdminApi.Answer accepted) {
    String path = "/jobs/" + accepted.good().get("id").asLong();
    JsonNode job = Awaitility.await().atMost(TIMEOUT).ignoreExceptions().until(() -> api().get(path).good(),
        now -> !now.get("status").asString().equals("running"));
    assertThat(job.get("status").asString()).as("%s", job).isEqualTo("done");
  }

  List<JsonNode> groups() {
    return api().get("/raft/groups").good().get("groups").valueStream().toList();
  }

  void awaitHealthy() {
    Awaitility.await().atMost(TIMEOUT).ignoreExceptions().until(this::groups,
        all -> all.stream().allMatch(group -> group.get("state").asString().equals("healthy")));
  }

  JsonNode range(String table, int slot) {
    return processes.table(table).get("ranges").valueStream().filter(range -> slot <= range.get("to").asInt())
        .findFirst().orElseThrow();
  }

  Member leader(String table, int slot) {
    return node(range(table, slot).get("leader"));
  }

  /** The leader comes first. */
  List<Member> replicas(String table, int slot) {
    JsonNode range = range(table, slot);
    return Stream.concat(Stream.of(range.get("leader")), range.get("replicas").valueStream()).map(this::node)
        .distinct().toList();
  }

  List<Member> others(List<Member> excluded) {
    return processes.nodes().stream().filter(node -> !excluded.contains(node)).toList();
  }

  private Member node(JsonNode id) {
    return Objects.requireNonNull(nodes.get(id.asInt()));
  }

  AdminApi.Answer move(String table, String slots, Member from, Member to) {
    return api().post("/moves",
        Map.of("table", table, "slots", slots, "from", processes.id(from), "to", processes.id(to)));
  }

  /** Repeats an idempotent command until it succeeds: a loaded machine can cause an election at any time. */
  static RespValue call(Member node, String table, String... command) {
    return Awaitility.await().atMost(TIMEOUT).pollDelay(Duration.ZERO).pollInSameThread().ignoreExceptions()
        .until(() -> {
          try (RespConnection client = TestCluster.connect(node, table, "")) {
            return client.call(command);
          }
        }, reply -> !reply.isError());
  }

  /** Waits until a replica's own store gives this reply. The table must have one slot. */
  void awaitLocal(Member replica, String table, RespValue expected, String... command) {
    await(replica.name() + " has " + List.of(command), () -> {
      long before = metric(replica, "pika_replica_reads_total");
      try (RespConnection client = TestCluster.connect(replica, table, "")) {
        client.call("PKCONSISTENCY", "STRONG");
        return client.call(command).equals(expected)
            && (metric(replica, "pika_replica_reads_total") > before || leader(table, 0).equals(replica));
      }
    });
  }

  static long metric(Member node, String name) {
    String page = Awaitility.await().atMost(TIMEOUT).pollDelay(Duration.ZERO)
        .until(() -> node.says("/metrics"), text -> text.contains(name));
    return (long) page.lines().filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ')))).sum();
  }

  static List<Path> raftDirectories(Member node) throws IOException {
    try (Stream<Path> files = Files.list(node.dir())) {
      return files
          .filter(file -> Files.isDirectory(file) && file.getFileName().toString().startsWith("raft-"))
          .toList();
    }
  }

  @Override
  public void close() {
    try (etcd) {
      processes.close();
    }
  }
}
