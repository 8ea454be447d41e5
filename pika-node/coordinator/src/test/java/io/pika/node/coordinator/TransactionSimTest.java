package io.pika.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.coordinator.SimulatedBank.Keys;
import io.pika.node.coordinator.SimulatedSlot.Bug;
import io.pika.node.engine.task.Transaction;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.WatchStamp;
import io.pika.node.transaction.participant.Participant;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.testkit.Scale;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commit protocol under crashes and network faults. {@code -Dpika.seed} sets the first seed, and {@code -Dpika.seeds} their number. */
class TransactionSimTest {
  private static final long FIRST_SEED = Long.getLong("pika.seed", 1);
  private static final int SEEDS = Scale.count("pika.seeds",
      Boolean.getBoolean("pika.full") ? 3000 : 50);

  private final SimulatedCluster cluster = new SimulatedCluster(FIRST_SEED, Bug.NONE);
  private final SimulatedBank bank = new SimulatedBank(cluster);

  @ParameterizedTest
  @EnumSource
  void anyNodeMayCrashAtAnyStep(Keys keys) {
    int steps = crashAt(-1, List.of(), keys);
    assertThat(steps).isGreaterThan(50);
    for (List<Integer> victims : List.of(List.of(1), List.of(2), List.of(3), List.of(1, 2, 3))) {
      IntStream.range(0, steps).forEach(step -> assertThatCode(() -> crashAt(step, victims, keys))
          .as("%s crash at step %d", victims, step).doesNotThrowAnyException());
    }
  }

  /** Returns the number of steps. */
  private static int crashAt(int crashStep, List<Integer> victims, Keys keys) {
    SimulatedCluster cluster = new SimulatedCluster(FIRST_SEED, Bug.NONE);
    SimulatedBank bank = new SimulatedBank(cluster);
    cluster.beforeStep = step -> victims.stream().filter(_ -> step == crashStep).forEach(cluster::crash);
    List<CompletableFuture<Reply>> replies = List.of(bank.transfer(1, 1, 5, keys),
        bank.transfer(2, 5, 0, keys), bank.audit(3, keys));
    cluster.scheduler.runFor(1000);
    bank.check();
    IntStream.rangeClosed(1, SimulatedCluster.NODES).filter(node -> !victims.contains(node))
        .forEach(node -> assertThat(replies.get(node - 1).join()).as("the client of a surviving node")
            .isNotInstanceOf(Reply.Err.class));
    return cluster.steps;
  }

  @Test
  void transfersStayAtomicAndIsolatedUnderRandomFaults() {
    assertThat(LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS)
        .map(seed -> withFaults(seed, Bug.NONE).applied).sum()).isGreaterThan(5L * SEEDS);
  }

  @Test
  void aSeedDeterminesTheRun() {
    assertThat(withFaults(7, Bug.NONE)).isEqualTo(withFaults(7, Bug.NONE));
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void theCheckerCatchesAPlantedBug(Bug bug) {
    assertThatThrownBy(() -> LongStream.rangeClosed(1, 500).forEach(seed -> withFaults(seed, bug)))
        .isInstanceOf(AssertionError.class).cause().hasMessageContaining("anomaly");
  }

  private record Summary(long applied, int steps) {}

  private static Summary withFaults(long seed, Bug bug) {
    SimulatedCluster cluster = new SimulatedCluster(seed, bug);
    SimulatedBank bank = new SimulatedBank(cluster);
    Random random = cluster.random;
    cluster.faultRate = random.nextDouble(0.02);
    cluster.beforeStep = _ -> {
      if (random.nextInt(1000) == 0) {
        cluster.crash(cluster.anyNode());
      }
    };
    for (int client = 0; client < 4; client++) {
      repeat(8, () -> {
        Keys keys = random.nextBoolean() ? Keys.DECLARED : Keys.UNDECLARED;
        return random.nextInt(4) == 0
            ? bank.audit(cluster.anyNode(), keys)
            : bank.transfer(cluster.anyNode(), random.nextInt(8), random.nextInt(8), keys);
      });
    }
    cluster.scheduler.runFor(60_000);
    try {
      return new Summary(bank.check(), cluster.steps);
    } catch (AssertionError failure) {
      throw new AssertionError("-Dpika.seed=" + seed, failure);
    }
  }

  /** Sends each request when the one before has its reply. */
  private static void repeat(int times, Supplier<CompletableFuture<Reply>> request) {
    if (times > 0) {
      var _ = request.get().thenRun(() -> repeat(times - 1, request));
    }
  }

  @ParameterizedTest
  @EnumSource
  void oppositeOrdersNeitherDeadlockNorStarve(Keys keys) {
    int[] started = new int[13];
    IntStream.range(0, 12).forEach(client -> repeat(50, () -> {
      started[client]++;
      return client % 2 == 0
          ? bank.transfer(cluster.anyNode(), 1, 6, keys)
          : bank.transfer(cluster.anyNode(), 6, 1, keys);
    }));
    repeat(10, () -> {
      started[12]++;
      return bank.audit(1, keys);
    });
    // Shorter than any timeout, so none of them has resolved a deadlock.
    cluster.scheduler.runFor(900);
    assertThat(Arrays.stream(started).boxed()).allMatch(count -> count >= 3);
    assertThat(bank.check()).isEqualTo(12 * 50);
    assertThat(cluster.stats.aborted.sum()).isZero();
  }

  @Test
  void anUnavailableSlotFailsItsTransactionsAndBlocksNoOthers() {
    cluster.isUnreachable = slot -> slot == 5;
    CompletableFuture<Reply> stuck = bank.transfer(1, 1, 5, Keys.DECLARED);
    cluster.scheduler.runFor(50);
    CompletableFuture<Reply> other = hold(1, 0);
    cluster.scheduler.runFor(50);
    assertThat(other).isCompletedWithValue(Reply.OK);
    cluster.scheduler.runFor(6000);
    assertThat(stuck).isCompletedWithValue(TransactionErrors.UNAVAILABLE);
    assertThat(bank.check()).isZero();
  }

  @Test
  void aLongRunKeepsItsLocks() {
    CompletableFuture<Reply> slow = hold(1, 4 * Participant.LOCK_TIMEOUT_MS);
    cluster.settle();
    assertThat(slow).isCompletedWithValue(Reply.OK);
    assertThat(cluster.stats.restarts.sum()).isZero();
  }

  @Test
  void aTransactionThatWaitsTooLongReleasesItsOtherSlotsAndTimesOut() {
    var _ = hold(5, 40_000);
    cluster.scheduler.runFor(10);
    CompletableFuture<Reply> waiting = bank.transfer(1, 1, 5, Keys.DECLARED);
    cluster.scheduler.runFor(2000);
    assertThat(cluster.slots.get(1).participant.isLocked()).isFalse();
    assertThat(bank.check()).isZero();
    assertThat(waiting).isCompletedWithValue(TransactionErrors.LOCK_TIMEOUT);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1 << 20})
  void aWatchedKeyThatExpiresWhileOtherSlotsAreLockedAbortsTheTransaction(int valueBytes) {
    byte[] key = cluster.keyIn(1);
    cluster.slotOf(key).keys.put(key, Entry.string(new byte[valueBytes], 200));
    var _ = hold(5, 400);
    cluster.scheduler.runFor(10);
    CompletableFuture<Reply> exec = cluster.submit(1, new Procedure(List.of(key, cluster.keyIn(5)),
        List.of(new Transaction.Watched(key, new WatchStamp(1, 0, 0, 0, 200, 0))), _ -> Reply.OK,
        error -> error));
    cluster.settle();
    assertThat(exec).isCompletedWithValue(Reply.NULL_ARRAY);
  }

  @Test
  void aRefusedCommandLeavesNoWrites() {
    CompletableFuture<Reply> refused = cluster.submit(1, new Procedure(List.of(), List.of(), keys -> {
      SimulatedBank.add(keys, cluster.keyIn(2), 1);
      throw new RefusalException("ERR no");
    }, error -> error));
    assertThat(bank.check()).isZero();
    assertThat(refused).isCompletedWithValue(Reply.error("ERR no"));
  }

  private CompletableFuture<Reply> hold(int slot, long durationMs) {
    return cluster.submit(2, new Procedure(List.of(cluster.keyIn(slot)), List.of(), _ -> {
      cluster.scheduler.await(new CompletableFuture<>(), durationMs);
      return Reply.OK;
    }, error -> error));
  }
}
