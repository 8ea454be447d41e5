package io.pika.tests.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.core.settings.Settings;
import io.pika.manager.ManagerSettings;
import io.pika.proxy.routing.SlotHash;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Soak;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * How long slots are away when their leader is killed, frozen or cut off, or the manager is started anew, with the settings that users
 * run: a client for each slot writes all the time through a node that stays. Measures only, with {@code -Dpika.full=true}; the table goes into
 * {@code target/failover-times.md} and from there into docs/replication.md. {@code -Dpika.faults=N}: so many of each kind;
 * {@code -Dpika.failover.manager=node-lease=4s,...}: other settings of the manager.
 */
@Soak
class FailoverTimesIT {
  private static final int FAULTS = Integer.getInteger("pika.faults", 20);
  private static final String TABLE = "shop";
  private static final int SLOTS = 16;
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Path REPORT = Path.of("target/failover-times.md");

  private enum Fault {
    KILLED, FROZEN, CUT_OFF, MANAGER_KILLED
  }

  /** Writes one key of one slot, again and again. */
  private static final class Probe implements Runnable {
    private final String key;
    private final int slot;
    private volatile Member node;
    private volatile boolean stopped;
    private volatile long longestNanos;
    private volatile long endedAtNanos = System.nanoTime();

    Probe(int slot, Member node) {
      this.slot = slot;
      this.node = node;
      this.key = IntStream.iterate(0, i -> i + 1).mapToObj(i -> "probe" + i)
          .filter(each -> SlotHash.slot(each.getBytes(StandardCharsets.UTF_8), SLOTS) == slot).findFirst()
          .orElseThrow();
    }

    @Override
    public void run() {
      while (!stopped) {
        Member now = node;
        try (RespConnection client = TestCluster.connect(now, TABLE, "")) {
          while (!stopped && now == node) {
            if (client.call("SET", key, "v").equals(RespValue.OK)) {
              long endNanos = System.nanoTime();
              longestNanos = Math.max(longestNanos, endNanos - endedAtNanos);
              endedAtNanos = endNanos;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
          }
        } catch (IOException | IllegalStateException notNow) {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
      }
    }

    void begin(Member through) {
      node = through;
    }

    boolean hasWorkedSince(long nanos) {
      return endedAtNanos - nanos > 0;
    }
  }

  @Test
  void measuresHowLongSlotsAreAway() throws Exception {
    assumeTrue(Boolean.getBoolean("pika.full"), "measures only, with -Dpika.full=true");
    try (TestCluster cluster = TestCluster.of(3).breakableNetwork().prepare()) {
      cluster.manager().set("failover-after",
          Settings.of(ManagerSettings.SPEC).text(ManagerSettings.FAILOVER_AFTER));
      String settings = System.getProperty("pika.failover.manager", "");
      for (String setting : settings.isEmpty() ? new String[0] : settings.split(",", -1)) {
        String[] parts = setting.split("=", 2);
        cluster.manager().set(parts[0], parts[1]);
      }
      cluster.startAll();
      cluster.api()
          .post("/tables", Map.of("name", TABLE, "slots", SLOTS, "replicas", 3, "acks", "majority")).good();
      cluster.awaitTable(TABLE, "");
      Map<Fault, List<Long>> away = measure(cluster);
      report(settings, away);
      assertThat(away).hasSize(Fault.values().length);
    }
  }

  private static Map<Fault, List<Long>> measure(TestCluster cluster) throws InterruptedException {
    List<Probe> probes = IntStream.range(0, SLOTS).mapToObj(slot -> new Probe(slot, cluster.node(1)))
        .toList();
    List<Thread> threads = probes.stream().map(probe -> Thread.ofPlatform().start(probe)).toList();
    Map<Fault, List<Long>> away = new TreeMap<>();
    try {
      for (int i = 0; i < FAULTS * Fault.values().length; i++) {
        Fault fault = Fault.values()[i % Fault.values().length];
        away.computeIfAbsent(fault, kind -> new ArrayList<>()).addAll(awayMs(cluster, probes, fault));
      }
    } finally {
      probes.forEach(probe -> probe.stopped = true);
      for (Thread thread : threads) {
        thread.join();
      }
    }
    return away;
  }

  /** Of each slot that the victim led. */
  private static List<Long> awayMs(TestCluster cluster, List<Probe> probes, Fault fault) {
    TestCluster.await("followers are in step", PATIENCE, () -> ranges(cluster).stream()
        .allMatch(range -> range.path("inStep").size() == 2));
    int leader = ranges(cluster).getFirst().get("leader").asInt();
    Member victim = cluster.nodes().stream().filter(node -> cluster.id(node) == leader).findFirst()
        .orElseThrow();
    Member stays = cluster.nodes().stream().filter(node -> node != victim).findFirst().orElseThrow();
    List<Integer> led = ranges(cluster).stream().filter(range -> range.get("leader").asInt() == leader)
        .flatMap(range -> IntStream.rangeClosed(range.get("from").asInt(), range.get("to").asInt()).boxed())
        .toList();
    probes.forEach(probe -> probe.begin(stays));
    awaitWork(probes);
    awaitWork(probes);
    probes.forEach(probe -> probe.longestNanos = 0);
    switch (fault) {
      case KILLED -> victim.kill();
      case FROZEN -> victim.process().freeze();
      case CUT_OFF -> cluster.network().cutOff(victim);
      case MANAGER_KILLED -> {
        cluster.manager().kill();
        cluster.manager().start();
      }
    }
    awaitWork(probes);
    List<Long> away = probes.stream().filter(probe -> led.contains(probe.slot))
        .map(probe -> TimeUnit.NANOSECONDS.toMillis(probe.longestNanos)).toList();
    switch (fault) {
      case KILLED -> victim.start();
      case FROZEN -> victim.process().thaw();
      case CUT_OFF -> cluster.network().heal();
      // In the time of its first lease a manager replaces nobody early.
      case MANAGER_KILLED -> LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(7));
    }
    return away;
  }

  private static void awaitWork(List<Probe> probes) {
    // What was answered a moment ago may have been on its way before the fault.
    long now = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(200);
    TestCluster.await("all slots are written to", PATIENCE,
        () -> probes.stream().allMatch(probe -> probe.hasWorkedSince(now)));
  }

  private static List<JsonNode> ranges(TestCluster cluster) {
    List<JsonNode> ranges = new ArrayList<>();
    cluster.table(TABLE).get("ranges").forEach(ranges::add);
    return ranges;
  }

  private static void report(String settings, Map<Fault, List<Long>> away) throws IOException {
    StringBuilder table = new StringBuilder("| fault | times | p50 | worst |\n|---|---|---|---|\n");
    away.forEach((fault, ms) -> {
      List<Long> sorted = new ArrayList<>(ms);
      Collections.sort(sorted);
      table.append(String.format(Locale.ROOT, "| %s | %d | %.1f s | %.1f s |%n",
          fault.name().toLowerCase(Locale.ROOT).replace('_', ' '), FAULTS,
          sorted.get(sorted.size() / 2) / 1e3, sorted.getLast() / 1e3));
    });
    System.out.println("FailoverTimesIT " + settings + ", ms of each slot: " + away + "\n" + table);
    Files.createDirectories(REPORT.getParent());
    Files.writeString(REPORT, table);
  }
}
