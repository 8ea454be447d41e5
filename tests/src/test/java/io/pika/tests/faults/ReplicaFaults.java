package io.pika.tests.faults;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;

/** Injects one fault at a time into a table with three replicas on three nodes, and repairs it. */
public record ReplicaFaults(TestCluster cluster, String table, Random random, Duration maxFault,
    Duration maxFreeze) {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  public enum Kind {
    CUT_OFF, KILLED, MANAGER_AND_LEADER, FROZEN, MUTE, DEAF, TWO_NODES, CUT_OFF_AND_KILLED, MANAGER_IN_A_MOVE
  }

  /** Three nodes with a lease of 2 s, not started yet. */
  public static TestCluster prepareCluster() {
    TestCluster cluster = TestCluster.of(3).breakableNetwork().prepare();
    cluster.manager().set("heartbeat-interval", "500ms");
    cluster.manager().set("node-lease", "2s");
    return cluster;
  }

  public void inject(Kind kind) {
    Member victim = leader();
    Member other = cluster.nodes().get((cluster.nodes().indexOf(victim) + 1) % cluster.nodes().size());
    switch (kind) {
      case KILLED -> {
        victim.kill();
        pause();
        victim.start();
      }
      case FROZEN -> {
        victim.process().freeze();
        pauseUpToMillis(maxFreeze.toMillis());
        victim.process().thaw();
      }
      case CUT_OFF -> {
        cluster.network().cutOff(victim);
        pause();
        cluster.network().heal();
      }
      case MUTE -> {
        cluster.network().mute(victim);
        pause();
        cluster.network().heal();
      }
      case DEAF -> {
        cluster.network().deafen(victim);
        pause();
        cluster.network().heal();
      }
      case MANAGER_AND_LEADER -> {
        cluster.manager().kill();
        pauseUpToMillis(300);
        victim.kill();
        cluster.manager().start();
        pause();
        victim.start();
      }
      case MANAGER_IN_A_MOVE -> {
        AdminApi.Answer answer = cluster.api().post("/moves",
            Map.of("table", table, "from", cluster.id(victim), "to", cluster.id(other)));
        if (answer.status() != 409) { // the last one goes on
          answer.good();
        }
        pauseUpToMillis(200);
        cluster.manager().kill();
        pauseUpToMillis(1_000);
        cluster.manager().start();
      }
      case TWO_NODES -> {
        other.process().freeze();
        victim.kill();
        pause();
        other.process().thaw();
        pause();
        victim.start();
      }
      case CUT_OFF_AND_KILLED -> {
        cluster.network().cutOff(victim);
        pause();
        other.kill();
        cluster.network().heal();
        pause();
        other.start();
      }
    }
    awaitWhole();
  }

  /** The next fault must find a majority that it leaves, and nothing half done by the one before. */
  private void awaitWhole() {
    TestCluster.await("followers are in step, and no job runs", TIMEOUT,
        () -> ranges().stream().allMatch(range -> range.path("inStep").size() == 2)
            && !cluster.api().get("/jobs").good().findValuesAsString("status").contains("running"));
  }

  private List<JsonNode> ranges() {
    return StreamSupport.stream(cluster.table(table).get("ranges").spliterator(), false).toList();
  }

  private Member leader() {
    Set<Integer> leaders = new TreeSet<>();
    ranges().forEach(range -> leaders.add(range.get("leader").asInt()));
    List<Member> leading = cluster.nodes().stream().filter(node -> leaders.contains(cluster.id(node)))
        .toList();
    return leading.get(random.nextInt(leading.size()));
  }

  private void pause() {
    pauseUpToMillis(maxFault.toMillis());
  }

  private void pauseUpToMillis(long millis) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextLong(millis)));
  }
}
