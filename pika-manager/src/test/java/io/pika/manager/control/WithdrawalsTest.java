package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeInfo;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.manager.state.cluster.NodeRecord;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Grants of ten seconds, backed for one. The other node, which answers no order, was last heard at 14 s; the leader at 20 s. */
final class WithdrawalsTest {
  private static final int LEADER = 1;
  private static final int OTHER = 2;

  private long nowMs;
  private final NodeReports reports = new NodeReports(this::nanos,
      new NodeReports.Silence(Duration.ofSeconds(1), Duration.ofSeconds(10), Duration.ofMinutes(2)), 0);
  private final Withdrawals withdrawals = new Withdrawals(reports, new NodeOrders(this::nanos, 1));
  private final List<NodeRecord> nodes = Stream.of(LEADER, OTHER).map(
      id -> new NodeRecord(new NodeInfo(id, "host", id, 2, 3, ""), "store" + id, "1", 0, false, false, id, 0,
          0))
      .toList();

  private long nanos() {
    return Duration.ofMillis(nowMs).toNanos();
  }

  private void hear(int node, long atMs) {
    nowMs = atMs;
    reports.heard(node, HeartbeatRequest.getDefaultInstance());
  }

  private boolean isOver(long atMs) {
    nowMs = atMs;
    withdrawals.look(List.of(LEADER), nodes);
    return reports.of(LEADER).leaseIsOver();
  }

  @Test
  void whoDoesNotAnswerMayBackForAsLongAsItHasAGrant() {
    hear(OTHER, 14_000);
    hear(LEADER, 20_000);
    assertThat(isOver(22_000)).isFalse();
    assertThat(isOver(26_000)).isFalse();
    assertThat(isOver(26_200)).isTrue();
  }

  @Test
  void andThatMayBeRenewed() {
    hear(OTHER, 14_000);
    hear(LEADER, 20_000);
    assertThat(isOver(22_000)).isFalse();
    hear(OTHER, 23_000);
    assertThat(isOver(30_900)).isFalse();
    assertThat(isOver(31_100)).isTrue();
  }
}
