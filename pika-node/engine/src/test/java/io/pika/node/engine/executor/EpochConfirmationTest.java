package io.pika.node.engine.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.RaftEpoch;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.scan.RangeExecutor;
import io.pika.node.engine.scan.ScanQuery;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.log.FsyncMode;
import io.pika.node.store.Store;
import io.pika.node.store.api.KeyFilter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new leader must outrank its predecessor before it answers, because that may hold an unreplicated commit decision. */
class EpochConfirmationTest {
  private static final int TABLE = 1;
  private static final int SLOTS = 4;
  private static final ScanQuery FIRST_PAGE = new ScanQuery(0, 10, KeyFilter.ALL);

  private final EngineBench engine;
  private final Store store;
  private final SlotExecutor executor;
  private final List<String> replies = new ArrayList<>();
  private final EngineBench.Told told = new EngineBench.Told(0, (_, text) -> replies.add(text));

  EpochConfirmationTest(@TempDir Path directory) {
    engine = new EngineBench(directory);
    store = engine.bench.store();
    store.log().fsync(FsyncMode.NO);
    store.followFeatureLevel(() -> FeatureLevel.MAX);
    engine.run(engine.set(0, "k", "old"));
    engine.followers = new SlotExecutorTest.AlwaysKept();
    engine.epoch = 2;
    executor = engine.executor();
    executor.locks().configure(_ -> true, () -> 0);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  /** The epoch of each slot's newest record. */
  private List<Long> epochs() {
    return IntStream.range(0, SLOTS).mapToObj(slot -> store.batch().epoch(TABLE, slot)).toList();
  }

  private void read(int slot) {
    executor.run(List.of(engine.task(slot, EngineBench.GET, told, "GET", "k")));
  }

  @Test
  void theFirstReadOfAnEpochLogsOneRecordEvenInAnEmptySlot() {
    assertThat(executor.oneSlot().isUnconfirmed(store.batch(), TABLE, 1, 2)).as("the fast path stops")
        .isTrue();
    read(0);
    read(1);
    assertThat(epochs()).containsExactly(2L, 2L, 0L, 0L);

    long end = store.log().endPosition();
    read(0);
    read(1);
    assertThat(store.log().endPosition()).isEqualTo(end);
    assertThat(replies).hasSize(4).first().isEqualTo("old");
  }

  @Test
  void tableWideCommandsLogARecordInEverySlot() {
    RangeExecutor ranges = new RangeExecutor(executor, 1 << 20);
    List<BiConsumer<RangeExecutor, RangeTask>> commands = List.of(RangeExecutor::count,
        (each, task) -> each.scan(task, () -> FIRST_PAGE, Runnable::run), RangeExecutor::flush);
    for (BiConsumer<RangeExecutor, RangeTask> command : commands) {
      RangeTask task = engine.range(0, SLOTS - 1, told);
      assertThat(ranges.scanNow(task, FIRST_PAGE)).isFalse();
      command.accept(ranges, task);
      assertThat(epochs()).containsOnly(engine.epoch);
      assertThat(ranges.scanNow(task, FIRST_PAGE)).isTrue();
      engine.epoch++;
    }
    assertThat(replies).containsExactly(":1", "[0, [k]]", "[0, [k]]", "[0, [k]]", "+OK", "[0, []]");
  }

  @Test
  void readsLogNothingWhereNoDecisionCanBeMissing() {
    store.followFeatureLevel(() -> FeatureLevel.CLASSIC);
    read(0);
    store.followFeatureLevel(() -> FeatureLevel.MAX);
    executor.locks().configure(_ -> false, () -> 0);
    read(0);
    executor.locks().configure(_ -> true, () -> 0);
    engine.epoch = RaftEpoch.of(1, 2);
    read(1);
    assertThat(replies).hasSize(3);
    assertThat(epochs()).containsExactly(1L, 0L, 0L, 0L);
  }
}
