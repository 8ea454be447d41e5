package io.pika.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.Scale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Replay one seed with {@code -Dpika.seed=N}, many with {@code -Dpika.seeds=N}. */
class ReplicaSimTest {
  private static final int SEEDS = Scale.count("pika.seeds", 500);
  private static final int STEPS = 400;

  @Test
  void aFollowerHasWhatItAcknowledgedAndAllReplicasBecomeTheSame() {
    long only = Long.getLong("pika.seed", -1);
    int acknowledgements = 0;
    int copies = 0;
    int elections = 0;
    int handedOver = 0;
    Map<ReplicaSim.Fault, Integer> faults = new TreeMap<>();
    for (long seed = Math.max(0, only); seed < (only < 0 ? SEEDS : only + 1); seed++) {
      ReplicaSim sim = new ReplicaSim(seed);
      try {
        sim.run(STEPS);
      } catch (Exception | AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
      acknowledgements += sim.acknowledgements;
      copies += sim.copies;
      elections += sim.elections;
      handedOver += sim.handedOver;
      sim.faultsMet.forEach((fault, times) -> faults.merge(fault, times, Integer::sum));
    }
    if (only >= 0) {
      return;
    }
    assertThat(faults).containsOnlyKeys(ReplicaSim.Fault.values());
    assertThat(acknowledgements).isPositive();
    assertThat(elections).isPositive();
    assertThat(copies).isPositive();
    assertThat(handedOver).isPositive();
  }
}
