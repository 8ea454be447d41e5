package io.pika.tests.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.etcd.EtcdCluster;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import io.pika.tests.cluster.RangeTable;
import io.pika.tests.faults.ReplicaFaults;
import io.pika.tests.raft.RaftCluster;
import io.pika.tests.raft.RaftFaults;
import io.pika.tests.serverless.ClusterPerClass;
import io.pika.tests.serverless.ServerlessFaults;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Under faults, every audit sees the same total, each acknowledged transfer is applied once, no client starves, and no lock is left.
 * Each table gets 4 faults; 100 with {@code -Dpika.full=true}, or {@code -Dpika.faults=N}.
 */
final class BankIT {
  private static final int FAULTS = Integer.getInteger("pika.faults", Sizes.of(4, 100));
  private static final int SLOTS = 8;
  /** Twice the lease, so that about half of the faults cause a failover. */
  private static final Duration MAX_FAULT = Duration.ofSeconds(4);

  private final Random random = new Random(Sizes.seed("BankIT"));

  private interface Injection {
    void run(BankLoad load) throws IOException;
  }

  private record Fault(String name, Injection injection) {}

  @Test
  void acksMajorityTableKeepsItsTotal() throws IOException {
    try (TestCluster cluster = ReplicaFaults.prepareCluster()) {
      cluster.startAll();
      cluster.api().post("/tables", Map.of("name", "acks", "slots", SLOTS, "replicas", 3, "acks", "majority"))
          .good();
      cluster.awaitTable("acks", "");
      ReplicaFaults faults = new ReplicaFaults(cluster, "acks", random, MAX_FAULT, MAX_FAULT);
      run(cluster, cluster.nodes(), "acks", withResets(cluster, Stream.of(ReplicaFaults.Kind.values())
          .map(kind -> new Fault(kind.name(), _ -> {
            faults.inject(kind);
            new Resharding(cluster, "acks", random).spreadLeaders();
          }))));
    }
  }

  @Test
  void onePhaseCommitsKeepTheTotalThroughCrashes() throws IOException {
    try (TestCluster cluster = TestCluster.of(1).prepare()) {
      cluster.startAll();
      cluster.api().post("/tables", Map.of("name", "local", "slots", SLOTS)).good();
      cluster.awaitTable("local", "");
      Member node = cluster.nodes().getFirst();
      run(cluster, List.of(node), "local", Collections.nCopies(FAULTS, new Fault("KILL", _ -> {
        TestCluster.await("a commit in one phase", BankLoad.TIMEOUT, () -> node.says("/metrics").lines()
            .anyMatch(line -> line.matches("pika_transaction_one_phase_commits_total [1-9].*")));
        node.kill();
        node.start();
      })));
    }
  }

  @Test
  @Soak
  void raftTableKeepsItsTotal(@TempDir Path directory) throws IOException {
    assumeTrue(EtcdCluster.program().isPresent(), "etcd is not installed (Debian: etcd-server)");
    try (RaftCluster cluster = new RaftCluster(directory)) {
      cluster.start();
      cluster.create("raft", SLOTS);
      RaftFaults faults = new RaftFaults(cluster, "raft", random);
      run(cluster.processes, cluster.processes.nodes(), "raft", withResets(cluster.processes,
          Stream.of(RaftFaults.Kind.values()).map(kind -> new Fault(kind.name(), _ -> faults.inject(kind)))));
    }
  }

  @Test
  @Soak
  void serverlessTableWithTwoWritersKeepsItsTotal() throws IOException {
    try (ServerlessCluster cluster = ServerlessFaults.prepareCluster().withDedicatedCompute().startAll()) {
      cluster.createTable("sharded", Map.of("slots", SLOTS));
      Map<String, Integer> size = Map.of("writers", 2);
      cluster.api().put("/tables/sharded/scaling", Map.of("min", size, "max", size)).good();
      ServerlessFaults faults = new ServerlessFaults(cluster, "sharded", random);
      TestCluster processes = cluster.processes();
      run(processes, List.of(cluster.gateway(), processes.node(1)), "sharded", withResets(processes,
          Stream.of(ServerlessFaults.Fault.values()).map(kind -> new Fault(kind.name(), load -> {
            ServerlessCluster.await("the table has two writers",
                () -> processes.table("sharded").get("leaders").size() == 2);
            load.awaitProgress();
            Runnable repair = faults.inject(kind, faults.victim(kind));
            Pause.millis(random.nextLong(MAX_FAULT.toMillis()));
            repair.run();
            cluster.awaitHealthyWal();
          }))));
    }
  }

  @Test
  @Soak
  void movesSplitsAndMergesKeepTheTotal() throws IOException {
    try (TestCluster cluster = TestCluster.of(3).prepare()) {
      cluster.manager().set("heartbeat-interval", "250ms");
      cluster.startAll();
      cluster.api().post("/tables", Map.of("name", "hash", "slots", 2, "replicas", 2, "acks", "1")).good();
      cluster.awaitTable("hash", "");
      Resharding hash = new Resharding(cluster, "hash", random);
      run(cluster, cluster.nodes(), "hash",
          rounds(Stream.of(new Fault("MOVE", _ -> hash.move()),
              new Fault("DOUBLE_OR_MOVE", _ -> hash.doubleOrMove())), FAULTS / 2));

      RangeTable.create(cluster, "range",
          Map.of("replicas", 2, "acks", "1", "splitAt", List.of(BankClient.prefix(3), BankClient.prefix(6))));
      Resharding range = new Resharding(cluster, "range", random);
      run(cluster, cluster.nodes(), "range",
          rounds(Stream.of(new Fault("MOVE", _ -> range.move()),
              new Fault("SPLIT_AND_MERGE", _ -> range.splitAndMerge())), FAULTS / 2));
    }
  }

  /** Every second fault resets the connections between all nodes, which loses messages at arbitrary steps of the protocol. */
  private List<Fault> withResets(TestCluster cluster, Stream<Fault> kinds) {
    Fault reset = new Fault("RESET_CONNECTIONS",
        _ -> cluster.nodes()
            .forEach(from -> cluster.nodes().forEach(to -> cluster.network().disconnect(from, to))));
    return rounds(kinds, FAULTS / 2).stream().flatMap(fault -> Stream.of(fault, reset)).toList();
  }

  /** Shuffled rounds of all kinds, so that each comes equally often. */
  private List<Fault> rounds(Stream<Fault> kinds, int count) {
    List<Fault> round = new ArrayList<>(kinds.toList());
    List<Fault> schedule = new ArrayList<>();
    while (schedule.size() < count) {
      Collections.shuffle(round, random);
      schedule.addAll(round);
    }
    return schedule.subList(0, count);
  }

  private void run(TestCluster cluster, List<Member> entries, String table, List<Fault> schedule)
      throws IOException {
    BankLoad load = new BankLoad(entries, table, random);
    try {
      try (load) {
        load.awaitProgress();
        TestCluster.await("the manager reports cross-slot transactions", BankLoad.TIMEOUT,
            () -> cluster.table(table).get("crossSlotShare").asDouble() > 0);
        for (Fault fault : schedule) {
          System.out.println(Instant.now() + " " + table + ": " + fault.name);
          fault.injection.run(load);
          load.awaitProgress();
        }
      }
      load.check();
      for (Member entry : entries) {
        assertCountsTransactions(entry, table);
      }
    } catch (RuntimeException | AssertionError failure) {
      ClusterPerClass.saveLogs(cluster, "bank-" + table);
      throw failure;
    }
  }

  /** The final check ran a transaction through each entry. */
  private static void assertCountsTransactions(Member entry, String table) throws IOException {
    try (RespConnection client = TestCluster.connect(entry, table, "")) {
      assertThat(client.call("INFO", "stats").text()).containsPattern("total_cross_slot_transactions:[1-9]");
    }
  }
}
