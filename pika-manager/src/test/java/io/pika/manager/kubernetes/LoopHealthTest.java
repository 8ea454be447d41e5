package io.pika.manager.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoopHealthTest {
  private long nanos;
  private final LoopHealth health = new LoopHealth(() -> nanos);

  @Test
  void aLoopThatOnlyRestartsOrHangsIsReportedUntilItProgressesOrTheTermEnds() {
    health.starting("POOL");
    health.starting("TABLES");
    nanos += LoopHealth.TIMEOUT.toNanos();
    health.failed("POOL", "timed out");
    health.starting("POOL");
    assertThat(health.problems()).isEmpty();

    nanos++;
    assertThat(health.problems()).containsExactly(
        "the Kubernetes loop POOL has made no progress for 20 s: timed out",
        "the Kubernetes loop TABLES has made no progress for 20 s");

    health.progressed("POOL");
    health.stopped("TABLES");
    assertThat(health.problems()).isEmpty();
  }
}
