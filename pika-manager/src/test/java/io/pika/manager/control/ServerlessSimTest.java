package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random requests, stale reports and faults; the invariants hold after every step, and the cluster converges once it is healed. */
final class ServerlessSimTest {
  private static final List<ComputeEvent> EVENTS = List.of(ComputeEvent.COMPUTE_SERVING,
      ComputeEvent.COMPUTE_SERVING,
      ComputeEvent.COMPUTE_WAKE_ERROR, ComputeEvent.COMPUTE_IDLE, ComputeEvent.COMPUTE_RELEASED,
      ComputeEvent.COMPUTE_FAILED);
  private static final int TABLES = 4;

  private final Map<Integer, TableRecord> previous = new HashMap<>();
  private final Map<Integer, String> assignments = new HashMap<>();
  private final List<ComputeReport.Builder> reports = new ArrayList<>();

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void assignmentsStaySafeAndConverge(long seed) throws Exception {
    Random random = new Random(seed);
    try (ServerlessSim sim = new ServerlessSim()) {
      sim.startServers();
      sim.start(NodeRole.WAL, NodeRole.STORAGE);
      sim.start(NodeRole.WAL, NodeRole.STORAGE);
      sim.createTenant("acme");
      sim.createTenant("beta");
      for (String name : seed % 2 == 0
          ? List.of("a", "b", "c", "d")
          : List.of("acme/a", "acme/b", "acme/c", "beta/a")) {
        reports.add(sim.report(sim.create(name), ComputeEvent.COMPUTE_SERVING));
      }
      for (int step = 0; step < 500; step++) {
        act(sim, random);
        sim.run(100 + random.nextInt(600));
        sim.state().tables().values().forEach(table -> check(sim, table));
        assertThat(assignments.keySet()).as("a used node never returns to the pool")
            .allMatch(node -> sim.state().node(node) == null || sim.state().tableOfCompute(node) != null);
        assertThat(sim.state().serverless().countByPhase()).isEqualTo(sim.state().tables().values().stream()
            .collect(Collectors.toMap(table -> table.asServerless().phase(), _ -> 1, Integer::sum)));
        assertThat(sim.walMembers()).hasSize(3).doesNotHaveDuplicates()
            .filteredOn(sim.voters.getOrDefault(1, List.of())::contains).hasSizeGreaterThanOrEqualTo(2);
      }
      assertThat(assignments).hasSizeGreaterThan(10);
      healAndDrop(sim);
    }
  }

  private void act(ServerlessSim sim, Random random) throws Exception {
    int table = 1 + random.nextInt(TABLES);
    int node = pick(sim.state().nodes(), random).id();
    switch (random.nextInt(16)) {
      case 0 -> sim.kill(node);
      case 1 -> sim.node(node).silent = true;
      case 2, 3 -> sim.node(node).silent = false;
      case 4 -> disturbManager(sim, random);
      case 5 -> sim.accepted(new ServerlessRequest.SuspendTable(table));
      case 6 -> sim.send(pick(reports, random));
      case 7 -> sim.raftReconfigures = random.nextBoolean();
      case 8, 9 -> sim.start(NodeRole.COMPUTE);
      case 10, 11, 12 -> sim.ask(sim.term().serverless().wakeRequest(table));
      default -> {
        reports.add(sim.report(table, pick(EVENTS, random)));
        sim.send(reports.getLast());
      }
    }
  }

  private static void disturbManager(ServerlessSim sim, Random random) throws Exception {
    if (random.nextInt(4) == 0) {
      sim.restartManager();
    } else {
      sim.pauseManager(random.nextInt(5000));
    }
  }

  private void check(ServerlessSim sim, TableRecord table) {
    assertThat(sim.topology.table(table.id())).isEqualTo(table.table());
    int node = table.computeNode();
    assertThat(node == SlotRange.NO_LEADER).isEqualTo(table.asServerless().phase() == Phase.SUSPENDED);
    TableRecord before = Objects.requireNonNullElse(previous.put(table.id(), table), table);
    if (node != SlotRange.NO_LEADER) {
      String assignment = table.tenant() != Tenant.DEFAULT_ID
          ? "tenant " + table.tenant()
          : table.name() + " at epoch " + table.epoch();
      assertThat(assignments.computeIfAbsent(node, first -> assignment)).isEqualTo(assignment);
      assertThat(sim.state().node(node)).isNotNull();
      assertThat(sim.state().tablesOfCompute(node)).contains(table);
      assertThat(table.epoch())
          .isGreaterThanOrEqualTo(before.epoch() + (node == before.computeNode() ? 0 : 1));
    }
    Serverless.Storage storage = table.asServerless().storage();
    if (!storage.equals(before.asServerless().storage())) {
      assertThat(storage.generation()).isGreaterThan(before.asServerless().storage().generation());
    }
    assertThat(sim.state().serverless().tablesOfStorage(storage.node())).contains(table.id());
  }

  private static void healAndDrop(ServerlessSim sim) throws Exception {
    sim.nodes.values().forEach(node -> node.silent = false);
    sim.raftReconfigures = true;
    sim.run(35_000);
    long version = sim.topology.version();
    sim.run(5000);
    assertThat(sim.topology.version()).as("a healthy cluster is left alone").isEqualTo(version);
    for (int table = 1; table <= TABLES; table++) {
      sim.start(NodeRole.COMPUTE);
      sim.activate(table);
      assertThat(sim.phase(table)).isEqualTo(Phase.ACTIVE);
      sim.accepted(new JobRequest.DropTable(table, Origin.MANAGER));
    }
    sim.run(1000);
    assertThat(sim.state().tables()).isEmpty();
    assertThat(sim.state().serverless().storageNodes()).isEmpty();
  }

  private static <T> T pick(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
