package io.pika.tests.elastic;

import io.pika.testkit.process.TestCluster;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import io.pika.tests.faults.HistoryLoad;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** Strong reads on the followers of a classic table, with slow links and failing leaders. {@code -Dpika.full=true} runs 30 failovers. */
@Soak
class FollowerHistoryIT {
  private static final String TABLE = "shop";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Random random = new Random(Sizes.seed("FollowerHistoryIT"));

  @Test
  void strongFollowerReadsAreLinearizable() throws Exception {
    try (TestCluster cluster = TestCluster.of(3).breakableNetwork().prepare()) {
      cluster.manager().set("heartbeat-interval", "500ms");
      cluster.manager().set("node-lease", "2s");
      cluster.startAll();
      cluster.api().post("/tables", Map.of("name", TABLE, "slots", 4, "replicas", 3, "acks", "majority"))
          .good();
      cluster.awaitTable(TABLE, "");
      cluster.network().delay(Duration.ofMillis(3));
      HistoryLoad load = new HistoryLoad(cluster, cluster.nodes(), TABLE, random, "STRONG");
      try (load) {
        for (int i = 0; i < Sizes.of(1, 30); i++) {
          awaitFollowerReads(cluster);
          failOver(cluster, load);
        }
        awaitFollowerReads(cluster);
      }
      cluster.network().delay(Duration.ZERO);
      load.checkHistories("FollowerHistoryIT");
    }
  }

  /** The old leader's clients still reach it. It returns as a follower, with records that were never committed. */
  private static void failOver(TestCluster cluster, HistoryLoad load) {
    int leader = leader(cluster);
    cluster.network().cutOff(
        cluster.nodes().stream().filter(node -> cluster.id(node) == leader).findFirst().orElseThrow());
    TestCluster.await("another node leads", TIMEOUT, () -> leader(cluster) != leader);
    load.awaitWork();
    cluster.network().heal();
  }

  private static int leader(TestCluster cluster) {
    return cluster.table(TABLE).at("/ranges/0/leader").asInt();
  }

  private static void awaitFollowerReads(TestCluster cluster) {
    TestCluster.await("the followers are in sync", TIMEOUT,
        () -> cluster.table(TABLE).get("ranges").valueStream()
            .allMatch(range -> range.path("inStep").size() == 2));
    LongSupplier reads = () -> cluster.nodes().stream().mapToLong(node -> ReadCounter.ANSWERED.of(node))
        .sum();
    long before = reads.getAsLong();
    TestCluster.await("followers answer reads", TIMEOUT, () -> reads.getAsLong() > before + 200);
  }
}
