package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import io.pika.tests.cluster.RangeTable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Splits and merges under checked load. A default run kills at one random step; {@code -Dpika.full=true} kills each victim at each step. */
final class RangeFaultsIT {
  /** Between the two pipelining writers of {@link HistoryLoad}. */
  private static final String BOUNDARY = "w1";
  private static final List<String> STEPS = List.of("split-copy", "split-commit", "merge-prepare",
      "merge-copy",
      "merge-retire");
  private static TestCluster cluster;

  private final long seed = Sizes.seed("RangeFaultsIT");
  private final Random random = new Random(seed);

  private enum Victim {
    LEADER, MANAGER_AND_OTHER_NODE
  }

  private record Fault(String step, Victim victim) {}

  @BeforeAll
  static void start() {
    cluster = TestCluster.of(3).breakableNetwork().prepare();
    cluster.manager().set("heartbeat-interval", "500ms");
    cluster.startAll();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  @Soak
  void clientsGetNoErrorAndReadsOfTheWholeTableMissNothing() throws Exception {
    RangeTable table = RangeTable.create(cluster, "calm", Map.of("replicas", 3, "acks", "majority"));
    List<String> fixed = fill(table);
    HistoryLoad load = new HistoryLoad(cluster, table.name(), random);
    try (load;
        RespConnection client = table.connect(3);
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      var changes = thread.submit(() -> {
        for (int i = 0; i < Sizes.of(1, 10); i++) {
          load.awaitWork();
          table.split(BOUNDARY);
          load.awaitWork();
          table.merge(BOUNDARY);
        }
      });
      while (!changes.isDone()) {
        assertThat(table.scan("0", "*")).containsAll(fixed);
        assertThat(RangeTable.texts(client.call("KEYS", "?-fixed*"))).isEqualTo(fixed);
      }
      changes.get();
    }
    assertThat(load.refusals()).isEmpty();
    load.check("RangeFaultsIT, seed " + seed);
  }

  @Test
  void aKillAtAnyStepLosesNothing() throws Exception {
    RangeTable table = RangeTable.create(cluster, "killed", Map.of("replicas", 3, "acks", "majority"));
    List<String> fixed = fill(table);
    List<Fault> faults = new ArrayList<>();
    STEPS.forEach(step -> Stream.of(Victim.values()).forEach(victim -> faults.add(new Fault(step, victim))));
    Collections.shuffle(faults, random);
    HistoryLoad load = new HistoryLoad(cluster, table.name(), random);
    try (load) {
      for (Fault fault : faults.subList(0, Sizes.of(1, faults.size()))) {
        load.awaitWork();
        inject(table, fault, fixed);
      }
    }
    load.check("RangeFaultsIT, seed " + seed);
  }

  @Test
  @Soak
  void theOnlyReplicaFinishesAfterItsRestart() throws IOException {
    RangeTable table = RangeTable.create(cluster, "single", Map.of());
    List<String> fixed = fill(table);
    List<String> steps = new ArrayList<>(STEPS);
    Collections.shuffle(steps, random);
    for (String step : steps.subList(0, Sizes.of(1, steps.size()))) {
      inject(table, new Fault(step, Victim.LEADER), fixed);
    }
  }

  private static List<String> fill(RangeTable table) throws IOException {
    return Stream.concat(table.fill("a-fixed", 100, "v").stream(), table.fill("z-fixed", 100, "v").stream())
        .toList();
  }

  /** Splits and merges in turn until the step is caught. */
  private void inject(RangeTable table, Fault fault, List<String> fixed) throws IOException {
    for (int attempt = 0; !tryToInject(table, fault); attempt++) {
      assertThat(attempt).as("attempts to catch %s", fault).isLessThan(20);
    }
    Awaitility.await().atMost(RangeTable.TIMEOUT).ignoreExceptions()
        .until(() -> !table.scan("0", "*").isEmpty());
    assertThat(table.scan("0", "?-fixed*")).as("%s, seed %d", fault, seed).isEqualTo(fixed);
  }

  private boolean tryToInject(RangeTable table, Fault fault) {
    String change = table.column("start").contains(BOUNDARY) ? "merge" : "split";
    // A slow network makes each step long enough to be seen.
    cluster.network().delay(Duration.ofMillis(fault.step.startsWith(change) ? 40 : 0));
    int slot = Integer.parseInt(table.column("slot").getFirst());
    AdminApi.Answer job = table.start(change, BOUNDARY);
    JsonNode seen = Awaitility.await().atMost(RangeTable.TIMEOUT).pollInterval(Duration.ofMillis(10)).until(
        () -> cluster.table(table.name()),
        now -> List.of(fault.step, "none").contains(now.get("rangeChange").asString()));
    boolean caught = seen.get("rangeChange").asString().equals(fault.step);
    List<Member> victims = caught ? victims(fault.victim, seen, slot) : List.of();
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(60)));
    victims.forEach(Member::kill);
    cluster.network().delay(Duration.ZERO);
    victims.forEach(Member::start);
    JsonNode ended = table.awaitEnd(job);
    assertThat(ended.get("error").asString()).matches("|the merge was rolled back.*|.* is dead|.* cannot .*");
    if (caught) {
      System.out.println(fault + ": " + ended.get("status").asString() + " " + ended.get("error").asString());
    }
    return caught;
  }

  private static List<Member> victims(Victim victim, JsonNode table, int slot) {
    int leader = table.get("ranges").valueStream().filter(range -> slot <= range.get("to").asInt())
        .findFirst()
        .orElseThrow().get("leader").asInt();
    Member node = cluster.nodes().stream()
        .filter(each -> (cluster.id(each) == leader) == (victim == Victim.LEADER))
        .findFirst().orElseThrow();
    return victim == Victim.LEADER ? List.of(node) : List.of(cluster.manager(), node);
  }
}
