package io.pika.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.HeartbeatRequest;
import org.junit.jupiter.api.Test;

class HeartbeatPaceTest {
  private static final HeartbeatRequest IDLE = HeartbeatRequest.newBuilder().setServes(true).build();

  private final HeartbeatPace pace = new HeartbeatPace();

  private long afterCalm(long leaseMs, boolean mayRest) {
    for (int i = 0; i < HeartbeatPace.CALM; i++) {
      pace.after(IDLE, 500, leaseMs, mayRest);
    }
    return pace.after(IDLE, 500, leaseMs, mayRest);
  }

  @Test
  void aNodeRestsUntilItHasSomethingToSay() {
    assertThat(afterCalm(6_000, true)).isEqualTo(2_000);
    assertThat(pace.after(IDLE.toBuilder().setOperations(1).build(), 500, 6_000, true)).isEqualTo(500);
    assertThat(afterCalm(6_000, true)).isEqualTo(2_000);
    assertThat(pace.after(IDLE.toBuilder().setAppliedVersion(1).build(), 500, 6_000, true)).isEqualTo(500);
  }

  @Test
  void itNeverRestsSoLongThatItIsSuspected() {
    assertThat(afterCalm(3_000, true)).isEqualTo(1_000);
    assertThat(afterCalm(1_000, true)).isEqualTo(500);
    assertThat(afterCalm(0, true)).as("its lease is not renewed").isEqualTo(500);
  }

  @Test
  void itNeverRestsWhereTablesHaveFollowers() {
    assertThat(afterCalm(6_000, false)).isEqualTo(500);
  }
}
