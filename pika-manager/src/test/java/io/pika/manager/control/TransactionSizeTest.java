package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.meta.MetadataStore;
import io.pika.manager.plan.Planner;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.Request;
import io.pika.testkit.disk.FakeDisk;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class TransactionSizeTest {
  /** Padded tokens stand in for tables with many ranges and jobs with many moves. */
  @Test
  void largeRecordsOfAnyKindAreSplitOverTransactions() throws Exception {
    String padding = "0".repeat(MetadataStore.MAX_TRANSACTION_BYTES / 10);
    try (ManagerSim sim = new ManagerSim(new FakeDisk(), 0,
        new Planner.Rules(1, Planner.DefaultTable.UNWANTED))) {
      for (int i = 0; i < 12; i++) {
        var _ = sim.term().submit(new Request.CreateToken("token" + i, Role.VIEWER, i + padding, 0));
      }
      sim.term().controller().pass();
      sim.restart(new Random(1));
      assertThat(sim.term().state().tokens()).hasSize(12);
    }
  }
}
