package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.time.TimeoutClock;
import io.pika.manager.plan.Observed;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Leases of 6 s, which the manager takes for over after 6.6 s. */
class StarvedNodesTest {
  private static final int NODE = 1;

  private long nowMs;
  private long extensionMs;
  private boolean disconnected;
  private final NodeReports reports = new NodeReports(new TimeoutClock() {
    @Override
    public long nanos() {
      return Duration.ofMillis(nowMs).toNanos();
    }

    @Override
    public long extensionNanos() {
      return Duration.ofMillis(extensionMs).toNanos();
    }
  }, _ -> disconnected,
      new NodeReports.Silence(Duration.ofSeconds(2), Duration.ofSeconds(6), Duration.ofSeconds(30)), 0);

  private Observed at(long ms) {
    nowMs = ms;
    return reports.of(NODE);
  }

  @Test
  void aStarvedManagerWaitsLongerForAnyNode() {
    reports.heard(NODE, HeartbeatRequest.getDefaultInstance());
    extensionMs = 8_000;
    assertThat(at(14_000).isAlive()).isTrue();
    assertThat(at(14_001).isAlive()).isFalse();
    assertThat(at(14_600).leaseIsOver()).isFalse();
    assertThat(at(14_601).leaseIsOver()).isTrue();
  }

  @Test
  void aNodeThatStarvesElsewhereGetsItsOwnExtensionUpToTheBound() {
    reports.heard(NODE, HeartbeatRequest.newBuilder().setTimeoutExtensionMs(Integer.MAX_VALUE).build());
    reports.heard(2, HeartbeatRequest.getDefaultInstance());

    assertThat(at(66_600).leaseIsOver()).isFalse();
    assertThat(reports.of(2).leaseIsOver()).isTrue();
    assertThat(at(66_601).leaseIsOver()).isTrue();
  }

  @Test
  void aClosedConnectionCutsTheExtensionButNotTheLease() {
    reports.heard(NODE, HeartbeatRequest.getDefaultInstance());
    extensionMs = 8_000;
    disconnected = true;
    assertThat(at(8_600).leaseIsOver()).isFalse();
    assertThat(at(8_601).leaseIsOver()).isTrue();
  }
}
