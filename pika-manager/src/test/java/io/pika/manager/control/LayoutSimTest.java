package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.ComputeLayout;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.manager.state.Revisions;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.cluster.Rollout;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.DeploymentRequest;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random resizes, moves, drains, rollouts, stale reports and faults. The invariants hold after every step, and a healed cluster converges. */
final class LayoutSimTest {
  private static final List<Integer> TABLES = List.of(1, 2, 3, 4);

  private final Map<Integer, Table> previous = new HashMap<>();
  private final Map<Integer, String> owners = new HashMap<>();
  private final Set<SlotRange> handedOver = new HashSet<>();
  private final List<ComputeReport.Builder> sent = new ArrayList<>();

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("pika.seeds", 3));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void layoutsStaySafeAndConverge(long seed) throws Exception {
    Random random = new Random(seed);
    try (ServerlessSim sim = new ServerlessSim()) {
      sim.maxComputeNodes = 64;
      sim.restartManager();
      sim.startServers();
      sim.accepted(new DeploymentRequest.AddRevision(new Rollout.Revision("v2", "")));
      sim.createTenant("acme");
      sim.createTenant("beta");
      for (String name : List.of("a", "acme/a", "acme/b", "beta/a")) {
        sent.add(sim.report(sim.create(name), ComputeEvent.COMPUTE_SERVING));
      }
      sim.topology.listen(change -> change.tables().forEach(this::checkChange));
      for (int step = 0; step < 400; step++) {
        // Requests are queued, so that several share a transaction and some are stale when they are decided.
        for (int i = random.nextInt(4); i >= 0; i--) {
          act(sim, random);
        }
        sim.run(100 + random.nextInt(300));
        checkState(sim);
      }
      assertThat(handedOver).hasSizeGreaterThan(5);
      heal(sim);
      for (int table : TABLES) {
        sim.accepted(new ServerlessRequest.Relocate(table, 0, 0, "test"));
        sim.accepted(new JobRequest.DropTable(table, Origin.MANAGER));
      }
      assertThat(owners.keySet()).allMatch(node -> sim.state().node(node) == null);
      assertThat(sim.state().assignedNodes()).isEmpty();
    }
  }

  private void act(ServerlessSim sim, Random random) throws Exception {
    int table = pick(TABLES, random);
    List<Integer> nodes = sim.table(table).computeNodes();
    if (nodes.isEmpty()) {
      fillPools(sim, 1);
      sim.ask(sim.term().serverless().wakeRequest(table));
      return;
    }
    int node = pick(nodes, random);
    switch (random.nextInt(40)) {
      case 0 -> sim.kill(node);
      case 1 -> sim.node(node).silent = !sim.node(node).silent;
      case 2 -> disturb(sim, random, table, node);
      case 3, 4 -> sim.fixSize(table, random.nextInt(3), 1 + random.nextInt(4));
      case 5, 6 -> sim.ask(new ServerlessRequest.Relocate(table, node,
          random.nextBoolean() ? 0 : pick(sim.state().nodes(), random).id(), "test"));
      case 7 -> sim.ask(new JobRequest.DrainNode(node, List.of(), Origin.MANAGER));
      case 8, 9, 10 -> queue(sim, sent.get(Math.max(0, sent.size() - 1 - random.nextInt(20))));
      case 11, 12 -> queue(sim, sim.report(table, node, ComputeEvent.forNumber(random.nextInt(8))));
      case 13, 14, 15, 16 -> fillPools(sim, 1 + random.nextInt(4));
      default -> sim.dueReports(table).stream().filter(_ -> random.nextInt(4) > 0)
          .forEach(report -> queue(sim, report));
    }
  }

  private static void disturb(ServerlessSim sim, Random random, int table, int node) throws Exception {
    switch (random.nextInt(6)) {
      case 0 -> sim.restartManager();
      case 1 -> sim.node(node).stopping = true;
      case 2 -> sim.accepted(new ServerlessRequest.SuspendTable(table));
      case 3 -> sim.ask(new JobRequest.RemoveNode(node, Request.Loss.REFUSED, Origin.MANAGER));
      case 4 ->
        sim.accepted(new DeploymentRequest.RollOut(new Rollout.Rule("v2", 50 * random.nextInt(3), "", "")));
      default -> sim.pauseManager(random.nextInt(200_000));
    }
  }

  private void queue(ServerlessSim sim, ComputeReport.Builder report) {
    sent.add(report);
    sim.term().serverless().requestFor(report.build()).map(sim.term()::submit)
        .ifPresent(decision -> assertThat(decision).isNotDone());
  }

  /** Checks every version that nodes see. */
  private void checkChange(Table table) {
    Table before = Objects.requireNonNullElse(previous.put(table.id(), table), table);
    ComputeLayout layout = table.layout();
    assertThat(table.computeNodes()).as("one role per node").doesNotHaveDuplicates();
    assertThat(layout.pending()).isSubsetOf(SlotRange.leaders(table.ranges()));
    assertThat(Stream.of(table.ranges(), layout.targets(), layout.departing()).flatMap(List::stream)
        .map(SlotRange::epoch)).doesNotHaveDuplicates();
    assertThat(table.maxEpoch()).isGreaterThanOrEqualTo(before.maxEpoch());
    assertThat(table.ranges()).as("a new writer can fence all earlier ones")
        .allMatch(range -> range.leader() == SlotRange.NO_LEADER || before.ranges().contains(range)
            || range.epoch() > before.maxEpoch());
    String owner = table.tenant() == Tenant.DEFAULT_ID ? table.name() : "tenant " + table.tenant();
    table.computeNodes()
        .forEach(node -> assertThat(owners.computeIfAbsent(node, _ -> owner)).isEqualTo(owner));
    handedOver.addAll(layout.departing());
  }

  private void checkState(ServerlessSim sim) {
    Set<Integer> assigned = new HashSet<>();
    for (TableRecord table : sim.state().tables().values()) {
      assertThat(sim.topology.table(table.id())).isEqualTo(table.table());
      assertThat(table.computeNodes().isEmpty()).isEqualTo(sim.phase(table.id()) == Phase.SUSPENDED);
      assertThat(table.computeNodes()).allMatch(node -> sim.state().tablesOfCompute(node).contains(table));
      assigned.addAll(table.computeNodes());
    }
    assertThat(sim.state().nodes().stream().map(NodeRecord::id).filter(owners::containsKey))
        .as("a used node is removed with its last role").containsExactlyInAnyOrderElementsOf(assigned);
  }

  private static void heal(ServerlessSim sim) throws Exception {
    sim.nodes.values().forEach(node -> node.silent = false);
    for (int round = 0; round < 10; round++) {
      sim.pauseManager(10_000);
      sim.run(500);
      for (int table : TABLES) {
        fillPools(sim, 4);
        sim.wake(table);
        sim.settle(table);
      }
    }
    sim.run(100);
    long version = sim.topology.version();
    sim.run(5000);
    assertThat(sim.topology.version()).as("a healthy cluster is left alone").isEqualTo(version);
    assertThat(sim.state().runningJobs()).isEmpty();
    for (TableRecord table : sim.state().tables().values()) {
      assertThat(new ComputeSize(0, table.layout().readyReaders().size(), table.ranges().size()))
          .isEqualTo(table.asServerless().scaling().desired());
      assertThat(table.layout().withReaders(List.of())).isEqualTo(ComputeLayout.EMPTY);
      assertThat(table.computeNodes()).allMatch(
          node -> sim.node(node).info.profile().revision().equals(Revisions.wanted(sim.state(), table)));
    }
  }

  private static void fillPools(ServerlessSim sim, int idle) throws Exception {
    for (String revision : sim.state().cluster().rollout().reachable("")) {
      long present = sim.term().serverless().pool().idle().stream()
          .filter(node -> sim.node(node).info.profile().revision().equals(revision)).count();
      // Counted once, because the manager may remove surplus spares.
      for (long i = present; i < idle; i++) {
        sim.startCompute(revision, "");
      }
    }
  }

  private static <T> T pick(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
