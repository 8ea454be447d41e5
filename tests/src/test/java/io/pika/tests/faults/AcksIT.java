package io.pika.tests.faults;

import io.pika.testkit.process.TestCluster;
import io.pika.tests.Sizes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Three replicas and {@code acks majority} under faults of leaders, links and the manager, one and two at once: what was acknowledged
 * is there whoever leads, and nobody reads what is older, also not from a leader that is cut off from the others and not from its
 * clients. At the end all replicas have the same. Everyday 3 faults, full 200; {@code -Dpika.faults=N} for another number. What
 * happened is told in {@code target/acks-faults.md}.
 */
class AcksIT {
  private static final Logger LOG = LoggerFactory.getLogger(AcksIT.class);
  private static final int FAULTS = Integer.getInteger("pika.faults", Sizes.of(3, 200));
  private static final String TABLE = "shop";
  private static final Path REPORT = Path.of("target/acks-faults.md");
  /** Longer than a lease, most of the time. */
  private static final Duration MAX_FAULT = Duration.ofSeconds(6);
  private static final Duration MAX_FREEZE = Duration.ofSeconds(Sizes.of(6, 20));

  private final long seed = Sizes.seed("AcksIT");
  private final Random random = new Random(seed);
  private final FaultTally<ReplicaFaults.Kind> tally = new FaultTally<>();
  private TestCluster cluster;

  @BeforeEach
  void start() {
    cluster = ReplicaFaults.prepareCluster();
    cluster.startAll();
    cluster.api().post("/tables", Map.of("name", TABLE, "slots", 16, "replicas", 3, "acks", "majority"))
        .good();
    cluster.awaitTable(TABLE, "");
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void acknowledgedWritesSurviveTheirLeadersAndNobodyReadsWhatIsOld() throws Exception {
    ReplicaFaults faults = new ReplicaFaults(cluster, TABLE, random, MAX_FAULT, MAX_FREEZE);
    HistoryLoad load = new HistoryLoad(cluster, TABLE, random);
    try (load) {
      for (int number = 0; number < FAULTS; number++) {
        load.awaitWork();
        ReplicaFaults.Kind fault = ReplicaFaults.Kind.values()[number % ReplicaFaults.Kind.values().length];
        long began = System.nanoTime();
        faults.inject(fault);
        tally.add(fault, (System.nanoTime() - began) / 1e9);
        LOG.info("fault {} of {} was {}", number + 1, FAULTS, fault);
      }
      load.awaitWork();
    } catch (IllegalStateException stuck) {
      throw new IllegalStateException(stuck.getMessage() + "\n" + cluster.logs(), stuck);
    }
    try {
      load.check("AcksIT, " + FAULTS + " faults, seed " + seed);
    } finally {
      tally.write(REPORT, load.found());
    }
  }
}
