package io.pika.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.proxy.protocol.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class UndeclaredKeysTest {
  private static final int SCRIPT = 7;

  private final SimulatedCluster cluster = new SimulatedCluster(1, SimulatedSlot.Bug.NONE);

  /** Runs a script that declares no key and adds to one in each slot. Returns the number of slots that were locked when it began. */
  private CompletableFuture<Reply> run(int... slots) {
    CompletableFuture<Reply> reply = cluster.submit(1, new Procedure(List.of(), List.of(), keys -> {
      long locked = cluster.slots.stream().filter(slot -> slot.participant.isLocked()).count();
      Arrays.stream(slots).forEach(slot -> SimulatedBank.add(keys, cluster.keyIn(slot), 1));
      return Reply.of(locked);
    }, error -> error, RunLength.SHORT, SCRIPT));
    cluster.scheduler.runFor(5000);
    return reply;
  }

  @Test
  void keysOfBothEarlierRunsAreLockedInAdvance() {
    assertThat(run(1, 2, 3)).isCompletedWithValue(Reply.of(0));
    assertThat(run(1, 2, 4)).isCompletedWithValue(Reply.of(0));
    assertThat(run(1, 5)).isCompletedWithValue(Reply.of(2));
    assertThat(run(1, 6)).isCompletedWithValue(Reply.of(1));
    cluster.settle();
  }

  @Test
  void aWrongPredictionDoesNotFailTheScriptAtAnUnavailableSlot() {
    assertThat(run(5)).isCompleted();
    assertThat(run(5)).isCompleted();
    cluster.isUnreachable = slot -> slot == 5;
    assertThat(run(1)).isCompletedWithValue(Reply.of(0));
    assertThat(cluster.stats.restarts.sum()).isOne();
    cluster.settle();
  }
}
