package io.pika.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.HeartbeatRequest;
import org.junit.jupiter.api.Test;

final class LifecycleTest {
  private final Lifecycle lifecycle = new Lifecycle(() -> {});

  private HeartbeatRequest heartbeat() {
    return lifecycle.report(HeartbeatRequest.newBuilder()).setServes(true).build();
  }

  @Test
  void nodeWithoutAManagerWaitsForNothing() {
    assertThat(lifecycle.notReadyReason()).isEmpty();
    lifecycle.beginShutdown();
    assertThat(lifecycle.blocker()).isEmpty();
  }

  @Test
  void nodeIsReadyFromTheManagersConfirmationUntilShutdown() {
    lifecycle.registered();
    lifecycle.answered(heartbeat().toBuilder().setServes(false).build(), "");
    assertThat(lifecycle.notReadyReason()).isPresent();
    lifecycle.answered(heartbeat(), "a replica");
    assertThat(lifecycle.notReadyReason()).contains("waiting for a replica");
    lifecycle.answered(heartbeat(), "");
    lifecycle.answered(heartbeat(), "a replica");
    assertThat(lifecycle.notReadyReason()).isEmpty();
    lifecycle.beginShutdown();
    assertThat(lifecycle.notReadyReason()).contains("stopping");
  }

  /** An older manager always sends the empty reply. */
  @Test
  void onlyTheReplyToAStoppingHeartbeatPermitsTheExit() {
    HeartbeatRequest earlier = heartbeat();
    lifecycle.beginShutdown();
    lifecycle.answered(earlier, "");
    assertThat(lifecycle.blocker()).isPresent();
    lifecycle.answered(heartbeat(), "");
    assertThat(lifecycle.blocker()).isEmpty();
  }

  @Test
  void shutdownWithTimeToSpareOutlastsAnElection() {
    lifecycle.registered();
    lifecycle.allowWaitForSuccessor(true);
    lifecycle.beginShutdown();
    for (int lost = 0; lost < 40; lost++) {
      assertThat(lifecycle.blocker()).isPresent();
      lifecycle.unanswered();
    }
    assertThat(lifecycle.blocker()).isEmpty();
  }

  @Test
  void shutdownGivesUpAtTheThirdLostHeartbeat() {
    lifecycle.registered();
    lifecycle.beginShutdown();
    lifecycle.unanswered();
    lifecycle.unanswered();
    assertThat(lifecycle.blocker()).isPresent();
    lifecycle.unanswered();
    assertThat(lifecycle.blocker()).isEmpty();
  }
}
