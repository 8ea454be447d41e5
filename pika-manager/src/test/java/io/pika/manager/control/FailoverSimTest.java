package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Acks;
import io.pika.testkit.Scale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** {@code -Dpika.seeds=N} runs more than the usual number. A seed that failed gets a test with a name of its own. */
final class FailoverSimTest {
  private static final int SEEDS = Scale.count("pika.seeds", 300);
  private static final int STEPS = 200;

  @Test
  void noAcknowledgedWriteIsLostAndNobodyServesBesideTheLeader() throws Exception {
    // Not scaled: an unbacked lease is too rare for its rate to hold over a few seeds.
    int seeds = Integer.getInteger("pika.seeds", 300);
    int elections = 0;
    int acknowledged = 0;
    int early = 0;
    Map<SimFault, Integer> faults = new TreeMap<>();
    for (long seed = 1; seed <= seeds; seed++) {
      FailoverSim sim = run(seed, 0, 0);
      elections += sim.elections;
      acknowledged += sim.acknowledged;
      early += sim.early;
      sim.faultsMet.forEach((fault, times) -> faults.merge(fault, times, Integer::sum));
    }
    assertThat(faults).containsOnlyKeys(SimFault.values());
    assertThat(elections).as("elections").isGreaterThan(seeds);
    assertThat(acknowledged).as("acknowledged writes").isGreaterThan(seeds);
    assertThat(early).as("leases that nobody backed any more").isGreaterThan(seeds / 10);
  }

  @Test
  void replicasAndAcksAreChangedMeanwhile() throws Exception {
    int reshapes = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      reshapes += run(seed, 4, 0).reshapes;
    }
    assertThat(reshapes).as("changes of replicas and acks").isGreaterThan(SEEDS);
  }

  @Test
  void slotsAreMovedMeanwhile() throws Exception {
    int moves = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      moves += run(seed, 2, 8).moves;
    }
    assertThat(moves).as("moves").isGreaterThan(SEEDS);
  }

  private static FailoverSim run(long seed, int reshapes, int moves) throws Exception {
    Acks[] acks = {Acks.MAJORITY, Acks.of(1), Acks.of(2), Acks.NONE};
    FailoverSim sim = new FailoverSim(seed, seed % 3 == 0 ? 5 : 3, acks[(int) (seed % acks.length)],
        reshapes, moves);
    try {
      sim.run(STEPS);
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
    } finally {
      sim.close();
    }
    return sim;
  }
}
