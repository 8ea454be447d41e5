package io.pika.tests.raft;

import static io.pika.tests.raft.RaftCluster.await;
import static io.pika.tests.raft.RaftCluster.call;
import static io.pika.tests.raft.RaftCluster.metric;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.etcd.EtcdCluster;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.faults.FaultTally;
import io.pika.tests.faults.HistoryLoad;
import io.pika.tests.serverless.ClusterPerClass;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The history test injects 3 faults; 104 with {@code -Dpika.full=true}, or {@code -Dpika.faults=N}. {@code -Dpika.seconds=N} ends it earlier. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RaftTablesIT {
  private static final String COPIED = "pika_raft_slots_copied_total";
  private static final String ROLLED_BACK = "pika_raft_slots_rolled_back_total";

  @TempDir static Path directory;
  private static @Nullable RaftCluster shared;

  private final long seed = Sizes.seed("RaftTablesIT");
  private final Random random = new Random(seed);
  private RaftCluster cluster;

  @RegisterExtension final AfterEachCallback cleanUp = this::cleanUp;

  @BeforeEach
  void start() throws IOException {
    assumeTrue(EtcdCluster.program().isPresent(), "etcd is not installed (Debian: etcd-server)");
    if (shared == null) {
      shared = new RaftCluster(Files.createTempDirectory(directory, "cluster"));
      shared.start();
    }
    cluster = shared;
  }

  /** After a failure, the next test gets a new cluster. */
  private void cleanUp(ExtensionContext context) throws IOException {
    if (shared != null && context.getExecutionException().isPresent()) {
      ClusterPerClass.saveLogs(shared.processes, context.getRequiredTestMethod().getName());
      stop();
    } else if (shared != null) {
      cluster.api().get("/tables").good().get("tables").valueStream()
          .map(table -> cluster.api().delete("/tables/" + table.get("name").asString())).toList()
          .forEach(cluster::finish);
    }
  }

  @AfterAll
  static void stop() {
    if (shared != null) {
      shared.close();
      shared = null;
    }
  }

  @Test
  void failsOverAndRestartsWithoutManagerAndEtcd() throws Exception {
    cluster.create("alone", 1);
    List<Member> replicas = cluster.replicas("alone", 0);
    Member outsider = cluster.others(replicas).getFirst();
    HistoryLoad load = new HistoryLoad(cluster.processes, List.of(outsider, replicas.getLast()), "alone",
        random);
    try (load) {
      load.awaitWork();
      cluster.processes.manager().kill();
      cluster.etcd.members().getFirst().kill();
      replicas.getFirst().kill();
      call(outsider, "alone", "SET", "after", "failover");
      load.awaitWork();
      // A restarted node has no lease from the manager, and the outsider must find the leader anew.
      Stream.of(outsider, replicas.get(1), replicas.get(2)).forEach(Member::kill);
      Stream.concat(replicas.stream(), Stream.of(outsider)).forEach(Member::launch);
      assertThat(call(outsider, "alone", "GET", "after").text()).isEqualTo("failover");
      call(replicas.getLast(), "alone", "DBSIZE");
      load.awaitWork();
    }
    check(load);
    cluster.etcd.members().getFirst().start();
    cluster.processes.startAll();
    cluster.awaitHealthy();
  }

  @Test
  void deposedLeaderDropsItsTailWithoutACopy() throws IOException {
    cluster.create("tail", 1);
    call(cluster.leader("tail", 0), "tail", "SET", "kept", "committed");
    for (int attempt = 0; !deposeWithTail(); attempt++) {
      assertThat(attempt).as("the leader always stepped down before the write").isLessThan(5);
    }
  }

  private boolean deposeWithTail() throws IOException {
    cluster.awaitHealthy();
    List<Member> replicas = cluster.replicas("tail", 0);
    Member leader = replicas.getFirst();
    long copied = metric(leader, COPIED);
    long rolledBack = metric(leader, ROLLED_BACK);
    try (RespConnection client = TestCluster.connect(leader, "tail", "")) {
      cluster.processes.network().cutOff(leader);
      assertThat(client.call("MSET", "kept", "uncommitted", "tail", "uncommitted").isError()).isTrue();
    }
    call(replicas.getLast(), "tail", "SET", "later", "committed");
    cluster.processes.network().heal();
    RespValue expected = call(replicas.getLast(), "tail", "MGET", "kept", "tail", "later");
    cluster.awaitLocal(leader, "tail", expected, "MGET", "kept", "tail", "later");
    if (metric(leader, ROLLED_BACK) == rolledBack) {
      call(leader, "tail", "DEL", "tail");
      call(leader, "tail", "SET", "kept", "committed");
      return false;
    }
    assertThat(expected.items()).extracting(value -> value.isNull() ? "nil" : value.text())
        .containsExactly("committed", "nil", "committed");
    assertThat(metric(leader, COPIED)).isEqualTo(copied);
    return true;
  }

  @Test
  void groupWithoutQuorumStallsOnlyItsOwnSlots() throws IOException {
    cluster.create("stalled", 1);
    cluster.create("working", 1);
    List<Member> frozen = cluster.others(cluster.replicas("working", 0));
    List<Member> stalled = cluster.replicas("stalled", 0);
    assertThat(stalled).containsAll(frozen);
    Member inBoth = stalled.stream().filter(node -> !frozen.contains(node)).findFirst().orElseThrow();
    try (RespConnection client = TestCluster.connect(inBoth, "stalled", "")) {
      frozen.forEach(node -> node.process().freeze());
      client.send("SET", "key", "value");
      client.flush();
      call(inBoth, "working", "SET", "key", "value");
      await("the group is reported", () -> cluster.groups().stream()
          .anyMatch(group -> group.get("state").asString().equals("unavailable")));
      assertThat(client.read().isError()).isTrue();
    }
    frozen.forEach(node -> node.process().thaw());
    call(inBoth, "stalled", "SET", "key", "again");
  }

  @Test
  void followerBehindThePurgedLogCopiesTheSlots() {
    cluster.create("purged", 1);
    List<Member> replicas = cluster.replicas("purged", 0);
    Member writer = replicas.getFirst();
    Member late = replicas.getLast();
    call(writer, "purged", "SET", "first", "value");
    late.kill();
    String fragmented = "x".repeat(2 << 20);
    await("the logs are purged", () -> {
      call(writer, "purged", "SET", "large", fragmented);
      return hasPurged(writer) && hasPurged(replicas.get(1));
    });
    call(writer, "purged", "SET", "last", "value");
    writer.kill();
    cluster.processes.startAll();

    for (Member replica : replicas) {
      cluster.awaitLocal(replica, "purged", new RespValue.Int(3), "EXISTS", "first", "large", "last");
      cluster.awaitLocal(replica, "purged", RespValue.bulk(fragmented), "GET", "large");
    }
    assertThat(metric(late, COPIED)).isPositive();
  }

  private static boolean hasPurged(Member node) throws IOException {
    try (Stream<Path> files = Files.walk(node.dir())) {
      return files.noneMatch(file -> file.getFileName().toString().matches("log_(0-\\d+|inprogress_0)"));
    }
  }

  @Test
  void historyHoldsUnderFaults() throws Exception {
    cluster.create("history", 4);
    RaftFaults faults = new RaftFaults(cluster, "history", random);
    FaultTally<RaftFaults.Kind> tally = new FaultTally<>();
    List<RaftFaults.Kind> kinds = new ArrayList<>();
    HistoryLoad load = new HistoryLoad(cluster.processes, cluster.processes.nodes(), "history", random,
        "STRONG");
    try (load) {
      for (int i = 0; i < Integer.getInteger("pika.faults", Sizes.of(3, 104)) && hasTime(); i++) {
        if (kinds.isEmpty()) {
          kinds.addAll(List.of(RaftFaults.Kind.values()));
          Collections.shuffle(kinds, random);
        }
        RaftFaults.Kind kind = kinds.removeLast();
        System.out.println(Instant.now() + " fault " + (i + 1) + ": " + kind);
        load.awaitWork();
        long started = System.nanoTime();
        faults.inject(kind);
        tally.add(kind, (System.nanoTime() - started) / 1e9);
      }
    }
    check(load);
    tally.write(Path.of("target/raft-faults.md"), load.found());
  }

  private static boolean hasTime() {
    return ManagementFactory.getRuntimeMXBean().getUptime() / 1000 < Long.getLong("pika.seconds",
        Long.MAX_VALUE);
  }

  /** Last, because a node leaves the cluster. */
  @Test
  @Order(Integer.MAX_VALUE)
  void operationsKeepTheData() throws Exception {
    cluster.create("busy", 2);
    Member leaving = cluster.leader("busy", 0);
    Member entry = cluster.others(List.of(leaving)).getFirst();
    HistoryLoad load = new HistoryLoad(cluster.processes, List.of(entry), "busy", random);
    try (load) {
      load.awaitWork();
      cluster.finish(cluster.api().post("/tables/busy/double", Map.of()));
      load.awaitWork();
      Member drained = cluster.replicas("busy", 0).stream().filter(node -> !node.equals(leaving)).findFirst()
          .orElseThrow();
      int drainedId = cluster.processes.id(drained);
      cluster.finish(cluster.api().post("/nodes/" + drainedId + "/drain", Map.of()));
      await("the drained node has deleted its logs", () -> RaftCluster.raftDirectories(drained).isEmpty());
      cluster.api().post("/nodes/" + drainedId + "/undrain", Map.of()).good();
      leaving.terminate();
      cluster.finish(cluster.api().post("/nodes/" + cluster.processes.id(leaving) + "/replace",
          Map.of("by", drainedId)));
      load.awaitWork();
      assertThat(cluster.replicas("busy", 0)).hasSize(3).contains(drained).doesNotContain(leaving);
    }
    check(load);

    cluster.finish(cluster.api().post("/tables/busy/backups", Map.of()));
    String backup = cluster.api().get("/backups?table=busy").good().at("/backups/0/id").asString();
    cluster.finish(cluster.api().post("/backups/" + backup + "/restore", Map.of("name", "raft")));
    cluster.finish(cluster.api().post("/backups/" + backup + "/restore",
        Map.of("name", "binlog", "log", "binlog", "replicas", 1)));
    for (String restored : List.of("raft", "binlog")) {
      assertThat(cluster.processes.table(restored).get("log").asString()).isEqualTo(restored);
      assertThat(call(entry, restored, "KEYS", "*").items()).isNotEmpty()
          .hasSameElementsAs(call(entry, "busy", "KEYS", "*").items());
      call(entry, restored, "FLUSHDB");
      assertThat(call(entry, restored, "DBSIZE")).isEqualTo(new RespValue.Int(0));
    }
    cluster.awaitHealthy();
  }

  @Test
  void tablesShareGroupsAndUnsupportedOptionsAreRefused() {
    cluster.create("first", 8);
    int groups = cluster.groups().size();
    int more = 10;
    IntStream.range(0, more)
        .mapToObj(i -> cluster.api().post("/tables", Map.of("name", "t" + i, "log", "raft"))).toList()
        .forEach(AdminApi.Answer::good);
    call(cluster.processes.node(1), "t" + (more - 1), "SET", "key", "value");
    assertThat(cluster.groups()).hasSize(groups)
        .allMatch(group -> group.get("tableCount").asInt() == more + 1);

    Map.of("replicas", 2, "acks", "1", "serverless", true, "partition", "range")
        .forEach((option, value) -> assertRefused(
            cluster.api().post("/tables", Map.of("name", "refused", "log", "raft", option, value))));
    assertRefused(cluster.api().put("/tables/first/replication", Map.of("replicas", 1)));
    assertRefused(cluster.api().post("/tables/first/verification", Map.of()));
  }

  private static void assertRefused(AdminApi.Answer answer) {
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.body().toString()).contains("a raft table");
  }

  /** An election can fail one of the final reads. A flaw is an assertion error, which ends the wait. */
  private void check(HistoryLoad load) {
    System.out.println("errors that clients got: " + load.refusals());
    Awaitility.await().atMost(Duration.ofMinutes(5)).pollInSameThread()
        .ignoreExceptionsInstanceOf(IOException.class).until(() -> {
          load.checkHistories("RaftTablesIT, seed " + seed);
          return true;
        });
  }
}
