package io.pika.node.wal.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.time.TimeoutClock;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RaftLivenessTest {
  private static final int LEADER = 1;
  private static final int CANDIDATE = 2;
  private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(1);

  private volatile long runningMs;
  private volatile long pausedMs;
  private volatile long extensionMs;
  private volatile boolean leaderIsGone;
  private final RaftLiveness liveness = new RaftLiveness(new TimeoutClock() {
    @Override
    public long nanos() {
      return Duration.ofMillis(runningMs).toNanos();
    }

    @Override
    public long extensionNanos() {
      return Duration.ofMillis(extensionMs).toNanos();
    }
  }, () -> Duration.ofMillis(runningMs + pausedMs).toNanos(), node -> node == LEADER && leaderIsGone);

  private boolean allowsPreVoteAt(long ms) {
    runningMs = ms;
    try {
      liveness.checkPreVote(CANDIDATE);
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  @Test
  void aGroupWithoutALeaderVotesAtOnce() {
    extensionMs = 10_000;
    assertThat(allowsPreVoteAt(0)).isTrue();
    liveness.heardLeader(CANDIDATE, 0);
    assertThat(allowsPreVoteAt(0)).as("the former leader may return").isTrue();
  }

  @Test
  void anIdleMemberVotesBeforeRatisTimesOutButNotBecauseOfItsOwnPause() {
    liveness.heardLeader(LEADER, 0);
    pausedMs = 60_000;
    assertThat(allowsPreVoteAt(399)).isFalse();
    assertThat(allowsPreVoteAt(400)).isTrue();
  }

  @Test
  void aSilentLeaderGetsTheLargerOfBothExtensions() {
    extensionMs = 5_000;
    liveness.heardLeader(LEADER, 2_000);
    assertThat(allowsPreVoteAt(5_399)).isFalse();
    assertThat(allowsPreVoteAt(5_400)).isTrue();

    runningMs = 10_000;
    liveness.heardLeader(LEADER, Long.MAX_VALUE);
    assertThat(allowsPreVoteAt(70_399)).isFalse();
    assertThat(allowsPreVoteAt(70_400)).isTrue();
  }

  @Test
  void aLeaderThatRefusesConnectionsGetsNoExtension() {
    extensionMs = 30_000;
    liveness.heardLeader(LEADER, 30_000);
    assertThat(allowsPreVoteAt(400)).isFalse();
    leaderIsGone = true;
    await().atMost(Duration.ofMinutes(1)).until(() -> allowsPreVoteAt(400));

    leaderIsGone = false;
    liveness.heardLeader(LEADER, 30_000);
    assertThat(allowsPreVoteAt(800)).as("it is back").isFalse();
  }

  @Test
  void aStarvedFollowerStillLooksForItsLeaderWithinSeconds() {
    extensionMs = 60_000;

    assertThat(liveness.maxFollowerTimeout(QUORUM_TIMEOUT)).hasMillis(2_500);
  }

  @Test
  void aLateReplyThatRatisHasNotNotedYetDoesNotCostTheQuorum() {
    liveness.heardReply(CANDIDATE);
    extensionMs = 10_000;
    runningMs = 5_000;

    liveness.heardReply(CANDIDATE);

    assertThat(liveness.quorumTimeout(QUORUM_TIMEOUT)).hasMillis(5_000);
  }

  @Test
  void aLeaderKeepsItsQuorumThroughAPauseAndItsExtension() {
    liveness.heardReply(CANDIDATE);
    assertThat(liveness.quorumTimeout(QUORUM_TIMEOUT)).isEqualTo(QUORUM_TIMEOUT);
    pausedMs = 60_000;
    extensionMs = 2_000;
    runningMs = 2_999;
    assertThat(liveness.quorumTimeout(QUORUM_TIMEOUT)).hasMillis(62_999);
    runningMs = 3_000;
    assertThat(liveness.quorumTimeout(QUORUM_TIMEOUT)).isEqualTo(QUORUM_TIMEOUT);
  }
}
