package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.ComputeEvent;
import io.pika.manager.plan.scaling.PoolDemand;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PoolDemandSimTest {
  @Test
  void theRefillAlsoWaitsForTheWakeThatTookTheLastSpare() throws Exception {
    try (ServerlessSim sim = new ServerlessSim()) {
      sim.poolSize = PoolDemand.Bounds.fixed(1);
      sim.restartManager();
      sim.startServers();
      sim.fillPool(1);
      int shop = sim.create("shop");
      sim.run(1000);

      sim.wake(shop);
      assertThat(sim.provisioner.target).isEqualTo(1);

      sim.send(sim.report(shop, ComputeEvent.COMPUTE_SERVING));
      assertThat(sim.provisioner.target).as("the first requests are still to come").isEqualTo(1);

      sim.run(200);
      assertThat(sim.provisioner.target).isEqualTo(2);
    }
  }

  @Test
  void thePoolGrowsWithABurstOfWakesAndShrinksAfterTheWindow() throws Exception {
    try (ServerlessSim sim = new ServerlessSim()) {
      sim.maxComputeNodes = 16;
      sim.poolSize = new PoolDemand.Bounds(1, 3, Duration.ofSeconds(30));
      sim.restartManager();
      sim.startServers();
      sim.fillPool(7);
      sim.run(20_000);
      assertThat(sim.provisioner.target).isEqualTo(1);
      assertThat(sim.term().serverless().pool().idle()).as("a new manager stops none").hasSize(7);

      for (int i = 0; i < 4; i++) {
        sim.activate(sim.create("table" + i));
      }
      sim.run(29_000);
      assertThat(sim.provisioner.target).isEqualTo(4 + 3);
      assertThat(sim.term().serverless().pool().idle()).hasSize(3);

      sim.run(2000);
      assertThat(sim.provisioner.target).isEqualTo(4 + 1);
      assertThat(sim.term().serverless().pool().idle()).hasSize(1);
    }
  }
}
