package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.TenantNames;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.faults.FaultTally;
import io.pika.tests.faults.HistoryLoad;
import io.pika.tests.serverless.ServerlessFaults.Fault;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/**
 * Clients record what they see while every role is killed, paused and partitioned, and suspends race their writes. The histories must show
 * no lost write and no stale read. {@code ./pika soak serverless} runs 100 faults; the report is {@code target/serverless-faults.md}.
 */
class ServerlessHistoryIT {
  private static final int FAULTS = Integer.getInteger("pika.faults",
      Boolean.getBoolean("pika.soak") ? 100 : Sizes.of(4, 100));
  private static final String TABLE = "shop";
  private static final String MOVING = "acme/shop";
  private static final String NEIGHBOUR = "globex/shop";
  private static final int MAX_MOVE_HEAD_START_MS = 2500;
  private static final int MAX_BRIEF_FAULT_MS = 1500;
  private static final int MAX_SUSPEND_HEAD_START_MS = 60;

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(
      () -> ServerlessFaults.prepareCluster().withDedicatedCompute().withEncryption().withQuickPromotions());

  private final ServerlessCluster cluster = CLUSTER.get();
  private final TestCluster processes = cluster.processes();
  private final long seed = Sizes.seed("ServerlessHistoryIT");
  private final Random random = new Random(seed);

  @Test
  void faultsLoseNoWriteAndAllowNoStaleRead() throws Exception {
    cluster.createTable(TABLE, Map.of("slots", 4));
    List<Member> entries = List.of(cluster.gateway(), processes.node(1));
    FaultTally<Fault> tally = new FaultTally<>();
    HistoryLoad load = new HistoryLoad(processes, entries, TABLE, random);
    try (load) {
      load.awaitWork();
      assertThat(cluster.isEncrypting()).isTrue();
      for (Fault fault : schedule()) {
        long started = System.nanoTime();
        run(fault, TABLE, load);
        awaitRecovery(entries, TABLE);
        load.awaitWork();
        tally.add(fault, (System.nanoTime() - started) / 1e9);
      }
    } finally {
      load.refusals().forEach((error, times) -> System.out.println(times + " x " + error));
    }
    try {
      checkAfterASuspend(entries, TABLE, load, FAULTS + " faults, seed " + seed);
    } finally {
      tally.write(Path.of("target/serverless-faults.md"), load.found());
    }
  }

  /** Before every other fault one tenant starts to be promoted or demoted, so that the fault races the move. */
  @Test
  void tenantsThatShareANodeOrChangeTheirClassLoseNoWrite() throws Exception {
    for (String table : List.of(MOVING, NEIGHBOUR)) {
      cluster.createTenant(TenantNames.tenantOf(table), "shared");
      cluster.createTable(table, Map.of("slots", 4));
    }
    List<Member> entries = List.of(cluster.gateway(), processes.node(1));
    HistoryLoad moving = new HistoryLoad(processes, entries, MOVING, random);
    HistoryLoad neighbour = new HistoryLoad(processes, entries, NEIGHBOUR, random);
    int moves = 0;
    try (moving; neighbour) {
      moving.awaitWork();
      neighbour.awaitWork();
      assertThat(cluster.compute(MOVING)).isEqualTo(cluster.compute(NEIGHBOUR));
      int round = 0;
      for (Fault fault : schedule()) {
        boolean promoted = round / 2 % 2 == 0;
        if (round++ % 2 == 0) {
          cluster.setCompute(MOVING, promoted ? "auto" : "shared");
          Pause.millis(random.nextInt(MAX_MOVE_HEAD_START_MS));
          moves++;
        }
        boolean onNeighbour = random.nextBoolean();
        run(fault, onNeighbour ? NEIGHBOUR : MOVING, onNeighbour ? neighbour : moving);
        awaitPlacement(NEIGHBOUR, "shared");
        awaitPlacement(MOVING, promoted ? "auto" : "shared");
        awaitRecovery(entries, NEIGHBOUR);
        awaitRecovery(entries, MOVING);
      }
    }
    String why = FAULTS + " faults, " + moves + " promotions and demotions, seed " + seed;
    checkAfterASuspend(entries, MOVING, moving, why);
    checkAfterASuspend(entries, NEIGHBOUR, neighbour, why);
  }

  /** Under this load, auto means dedicated. A tenant that had a slow command when its node was lost is isolated until its class is set again. */
  private void awaitPlacement(String table, String compute) {
    ServerlessCluster.await(table + " runs where " + compute + " puts it", () -> {
      JsonNode view = cluster.view(table);
      if (view.get("promotion").asString().equals("crash")) {
        cluster.setCompute(table, compute);
        return false;
      }
      boolean isPlaced = view.path("runsOn").asString("")
          .equals(compute.equals("auto") ? "dedicated" : "shared");
      if (!isPlaced) {
        var _ = ServerlessFaults.hasOrFreesSpare(cluster);
      }
      return isPlaced;
    });
  }

  /** The final reads come from storage and the WAL, not from the node that took the writes. */
  private void checkAfterASuspend(List<Member> entries, String table, HistoryLoad load, String why)
      throws IOException {
    cluster.api().post(TestCluster.path(table) + "/suspend?wait=15", Map.of()).good();
    awaitRecovery(entries, table);
    load.checkHistories("ServerlessHistoryIT, " + table + ", " + why);
  }

  /** Under load a deposed node is stuck behind uncommitted writes. An idle one has only its read lease to stop it. */
  @Test
  void replacedComputeNodeServesNothingToAGatewayThatStillReachesIt() throws IOException {
    cluster.createTable("split");
    try (RespConnection minority = cluster.connect("split")) {
      Replies.awaitSuccess(minority, "SET", "key", "old");
      processes.network()
          .isolate(List.of(cluster.gateway(), ServerlessFaults.find(() -> cluster.compute("split"))));
      try (RespConnection majority = TestCluster.connect(processes.node(1), "split", "")) {
        Replies.awaitSuccess(majority, "SET", "key", "new");
      }
      assertThat(minority.call("GET", "key")).isInstanceOf(RespValue.Err.class);

      processes.network().heal();
      assertThat(Replies.awaitSuccess(minority, "GET", "key")).isEqualTo(RespValue.bulk("new"));
    }
  }

  /** Shuffled rounds of all kinds, so that each comes equally often. */
  private List<Fault> schedule() {
    List<Fault> schedule = new ArrayList<>();
    while (schedule.size() < FAULTS) {
      List<Fault> round = Arrays.asList(Fault.values());
      Collections.shuffle(round, random);
      schedule.addAll(round);
    }
    return schedule.subList(0, FAULTS);
  }

  /** Most faults stay in place until writes succeed despite them. The others end at a random point of the failover. */
  private void run(Fault fault, String table, HistoryLoad load) {
    cluster.awaitState(table, "active");
    ServerlessFaults faults = new ServerlessFaults(cluster, table, random);
    Member victim = faults.victim(fault);
    boolean suspend = random.nextBoolean();
    // A table cannot wake without the manager.
    boolean brief = random.nextInt(3) == 0 || (suspend && victim == processes.manager());
    System.out.printf("%s %s of %s, suspend: %s, brief: %s%n", Instant.now(), fault, victim.name(), suspend,
        brief);
    if (suspend) {
      cluster.api().post(TestCluster.path(table) + "/suspend", Map.of()).good();
      Pause.millis(random.nextInt(MAX_SUSPEND_HEAD_START_MS));
    }
    Runnable repair = faults.inject(fault, victim);
    Pause.millis(random.nextInt(MAX_BRIEF_FAULT_MS));
    if (!brief) {
      load.awaitWork();
    }
    repair.run();
  }

  private void awaitRecovery(List<Member> entries, String table) throws IOException {
    cluster.awaitHealthyWal();
    for (Member entry : entries) {
      try (RespConnection client = TestCluster.connect(entry, table, "")) {
        Replies.awaitSuccess(client, "SET", "probe", entry.name());
      }
    }
    ServerlessFaults.awaitSpare(cluster);
  }
}
