package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.disk.LoopDisk;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Soak;
import io.pika.tests.serverless.ClusterPerClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Three nodes with the data, wal and storage roles, each on a file system of its own that can be frozen. */
@Soak
@EnabledOnOs(OS.LINUX)
class DiskStallIT {
  private static final Log RAFT = new Log("raft", "/raft/groups", "groups", "pika_raft_stalled");
  private static final Log WAL = new Log("serverless", "/serverless", "walGroups", "pika_wal_member_stalled");

  @Test
  void writesContinueWhileALeadersDiskIsFrozen(@TempDir Path directory) throws Exception {
    try (LoopDisk first = LoopDisk.create(Files.createDirectory(directory.resolve("1")));
        LoopDisk second = LoopDisk.create(Files.createDirectory(directory.resolve("2")));
        LoopDisk third = LoopDisk.create(Files.createDirectory(directory.resolve("3")));
        ServerlessCluster cluster = ServerlessCluster.prepare(ServerlessCluster.layout())
            .withDedicatedCompute()) {
      Map<Member, LoopDisk> disks = Map.of(cluster.processes().node(1), first, cluster.processes().node(2),
          second, cluster.processes().node(3), third);
      for (Map.Entry<Member, LoopDisk> node : disks.entrySet()) {
        Files.createSymbolicLink(node.getKey().dir(),
            Files.createDirectory(node.getValue().root().resolve("node")));
      }
      cluster.startAll();
      cluster.createTable("serverless");
      cluster.awaitJob(cluster.api().post("/tables", Map.of("name", "raft", "slots", 1, "log", "raft")));
      try {
        // A read renews the lease and blocks in the raft log. A write blocks earlier, in the node log.
        stallLeader(cluster, disks, RAFT, "GET", "before");
        stallLeader(cluster, disks, RAFT, "SET", "first", "value");
        stallLeader(cluster, disks, WAL, "SET", "first", "value");
      } finally {
        ClusterPerClass.saveLogs(cluster.processes(), "DiskStallIT");
      }
    }
  }

  /** A table, where the REST API lists its groups, and the gauge of its stalled members. */
  private record Log(String table, String path, String field, String gauge) {
    List<JsonNode> groups(ServerlessCluster cluster) {
      return cluster.api().get(path).good().get(field).valueStream().toList();
    }

    boolean isHealthy(ServerlessCluster cluster) {
      return groups(cluster).stream().allMatch(group -> group.get("state").asString().equals("healthy"));
    }

    /** Of the group that has the table. */
    int leader(ServerlessCluster cluster) {
      return table.equals("raft")
          ? cluster.processes().table(table).get("ranges").get(0).get("leader").asInt()
          : groups(cluster).stream().filter(group -> group.get("tables").asInt() > 0).findFirst()
              .orElseThrow().get("leader").asInt();
    }
  }

  private static void stallLeader(ServerlessCluster cluster, Map<Member, LoopDisk> disks, Log log,
      String... firstCommand) throws IOException {
    call(cluster, log.table, "SET", "before", "value");
    await("the groups are healthy", () -> log.isHealthy(cluster));
    int id = log.leader(cluster);
    Member leader = cluster.node(id).orElseThrow();
    try (var _ = Objects.requireNonNull(disks.get(leader)).stall()) {
      long started = System.nanoTime();
      call(cluster, log.table, firstCommand);
      call(cluster, log.table, "SET", "during", "value");
      System.out.println(log.table + ": the first write after the stall took "
          + Duration.ofNanos(System.nanoTime() - started).toMillis() + " ms");
      await("an alert names the node and its disk",
          () -> cluster.api().get("/alerts").good().get("alerts").valueStream()
              .anyMatch(alert -> alert.path("node").asInt(0) == id && alert.get("text").asString()
                  .matches(".*the disk of \\S*" + leader.name() + "\\S* is stalled.*")));
      await("the gauge shows it", () -> leader.says("/metrics").lines()
          .anyMatch(line -> line.startsWith(log.gauge) && !line.endsWith(" 0.0")));
      await("another member leads", () -> log.leader(cluster) != id);
    }
    await("the member has rejoined", () -> log.isHealthy(cluster));
    await("the alert has ended", () -> !cluster.api().get("/alerts").good().toString().contains("stalled"));
    call(cluster, log.table, "SET", "after", "value");
    await("all writes can be read", () -> {
      try (RespConnection client = cluster.connect(log.table)) {
        assertThat(client.call("EXISTS", "before", "during", "after").number()).isEqualTo(3);
        return true;
      }
    });
  }

  private static void call(ServerlessCluster cluster, String table, String... command) {
    await(List.of(command) + " in table " + table, () -> {
      try (RespConnection client = cluster.connect(table)) {
        return !client.call(command).isError();
      }
    });
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what).atMost(ServerlessCluster.TIMEOUT).pollInSameThread().ignoreExceptions()
        .until(condition);
  }
}
