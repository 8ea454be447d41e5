package io.pika.node.compute.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FairSharesTest {
  private static final long STEP_NANOS = 20_000_000;
  private static final int STEPS = 1000;

  /** The cores that each tenant gets of those that it asks for, on a node with one event loop. */
  private static List<Double> served(double... wanted) {
    FairShares shares = new FairShares(2);
    double[] total = new double[wanted.length];
    for (int step = 0; step < STEPS; step++) {
      Map<Integer, Double> used = new HashMap<>();
      for (int tenant = 0; tenant < wanted.length; tenant++) {
        double cores = shares.isExhausted(tenant) ? 0 : wanted[tenant];
        used.put(tenant, cores * STEP_NANOS);
        total[tenant] += cores;
      }
      shares.charge(used, STEP_NANOS);
    }
    return Arrays.stream(total).map(sum -> sum / STEPS).boxed().toList();
  }

  @Test
  void aTenantThatIsAloneIsNotLimited() {
    assertThat(served(1)).containsExactly(1.0);
  }

  @Test
  void busyTenantsShareHalfOfTheLoopEquallyAndQuietOnesNeverWait() {
    List<Double> cores = served(0.9, 0.4, 0.02);
    assertThat(cores.subList(0, 2)).allSatisfy(each -> assertThat(each).isBetween(0.22, 0.3));
    assertThat(cores.getLast()).isBetween(0.01999, 0.02001);
  }
}
