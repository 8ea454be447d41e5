package io.pika.node.engine.executor;

import static io.pika.node.store.StoreBench.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.memory.TenantMemory;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.scan.RangeExecutor;
import io.pika.node.engine.scan.ScanQuery;
import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogException;
import io.pika.node.log.LogOptions;
import io.pika.node.store.Store;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreOptions;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Expensive commands on a shared node, where each table is a tenant and the test's thread is the event loop. Only the test flushes. */
@Timeout(60)
class NoisyTenantTest {
  private static final int HEAVY = 1;
  private static final int QUIET = 2;
  private static final int THIRD = 3;
  private static final int BUFFER_BYTES = 8 << 20;
  private static final int BUDGET_BYTES = 10 << 20;

  private final Workers workers = new Workers("test", 2, 16);
  private final TenantMemory memory = new TenantMemory(BUDGET_BYTES);
  private final List<String> told = new CopyOnWriteArrayList<>();
  private final List<Runnable> returning = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private EngineBench engine;
  private Store store;
  private SlotExecutor executor;

  private final TaskOwner loop = new TaskOwner() {
    @Override
    public void execute(Runnable work) {
      returning.add(work);
    }

    @Override
    public void back(List<SlotTask> notTaken) {
      if (!notTaken.isEmpty()) {
        executor.run(notTaken, this);
      }
    }
  };

  @BeforeEach
  void open(@TempDir Path directory) {
    engine = new EngineBench(
        new StoreBench(directory, new StoreOptions(new LogOptions(FsyncMode.NO, 1 << 20, false),
            BUFFER_BYTES, 0, 0, 1 << 20, 1 << 20, 64, Duration.ZERO, Duration.ofMinutes(1), 1 << 30)));
    store = engine.bench.store();
    executor = new SlotExecutor(store, engine, Followers.NOT_ASKED, workers, null);
    executor.isolateWhile(() -> true);
    executor.limitTime(_ -> 5000);
    executor.chargeTo(memory);
  }

  @AfterEach
  void close() {
    end.complete(null);
    await().until(() -> workers.busy() == 0 && memory.usedBytes() == 0);
    workers.close();
    engine.close();
  }

  private SlotTask task(int table, String name, KeyHandler handler, String... words) {
    return new SlotTask(table, 0, engine.epoch, Request.of(words), handler,
        new EngineBench.Told(0, (_, text) -> told.add(name + " " + text)));
  }

  private SlotTask set(int table, String name) {
    return task(table, name, EngineBench.SET, "SET", "key", name);
  }

  /** A command that starts on the event loop, or with LCS on a worker. */
  private SlotTask command(int table, String command, String name, Consumer<KeySpace> work) {
    return task(table, name, (_, keys) -> {
      work.accept(keys);
      return Reply.OK;
    }, command, "a", "b");
  }

  private RunResult run(SlotTask... tasks) {
    return executor.run(List.of(tasks), loop);
  }

  private void hold(int table, Consumer<KeySpace> before) {
    run(command(table, "LCS", "held", keys -> {
      before.accept(keys);
      begun.complete(null);
      end.join();
    }));
    begun.join();
  }

  private void awaitReplies(int count) {
    await().pollInSameThread().until(() -> {
      while (!returning.isEmpty()) {
        returning.removeFirst().run();
      }
      return told.size() == count;
    });
  }

  private static void write(KeySpace keys, int bytes) {
    for (int i = 0; i < bytes >> 13; i++) {
      keys.put(bytes("key" + i), Entry.string(new byte[8 << 10], 0));
    }
  }

  @Test
  void aQuietTenantWritesWhileAnotherHasFilledTheWriteBuffer() {
    run(command(HEAVY, "LCS", "fill", keys -> write(keys, BUFFER_BYTES)));
    await().until(() -> told.size() == 1 && !returning.isEmpty() && !executor.isHeld(HEAVY, 0));
    SlotTask large = task(HEAVY, "heavy", EngineBench.SET, "SET", "key", "x".repeat(128 << 10));

    assertThat(run(large, set(QUIET, "not taken")).away()).containsExactly(large);
    assertThat(run(set(QUIET, "quiet"), large).away()).containsExactly(large);
    assertThat(told).containsExactly("fill +OK", "quiet +OK");

    store.flush();
    awaitReplies(4);
    assertThat(told).endsWith("heavy +OK", "heavy +OK");
  }

  @Test
  void aTenantsReserveInAFullBufferIsBoundedByItsEffects() throws LogException {
    engine.bench.run(HEAVY, 0, keys -> write(keys, BUFFER_BYTES));

    assertThat(run(command(QUIET, "SET", "amplifies", keys -> write(keys, 128 << 10))).away()).isEmpty();
    assertThat(run(set(QUIET, "next")).away()).hasSize(1);

    store.flush();
    awaitReplies(2);
  }

  @Test
  void aQueuedLongWriteWaitsForRoomWithoutItsLockOrWorker() {
    hold(HEAVY, keys -> write(keys, BUFFER_BYTES));
    run(command(HEAVY, "LCS", "reads", _ -> {}));
    run(task(HEAVY, "writes", EngineBench.SET, "RESTORE", "key", "0", "x".repeat(1 << 20)));
    end.complete(null);

    await().until(() -> workers.done() == 3);
    assertThat(told).containsExactly("held +OK", "reads +OK");
    assertThat(executor.isHeld(HEAVY, 0)).isFalse();

    store.flush();
    awaitReplies(3);
    assertThat(told).endsWith("writes +OK");
  }

  @Test
  void aTenantWithQueuedLongCommandsGetsFewStepsOfTheEventLoop() {
    workers.shareBy(table -> table == QUIET ? QUIET : HEAVY);
    hold(THIRD, _ -> {});
    Thread eventLoop = Thread.currentThread();
    AtomicInteger steps = new AtomicInteger();
    Consumer<KeySpace> expensive = keys -> {
      for (int i = 0; i <= SlotExecutor.STEPS_AT_ONCE; i++) {
        keys.work(1);
        steps.addAndGet(Thread.currentThread().equals(eventLoop) ? 1 : 0);
      }
    };
    for (int client = 0; client < 6; client++) {
      run(command(HEAVY, "GET", "heavy", expensive));
    }
    run(command(QUIET, "GET", "quiet", keys -> keys.work(5000)));

    assertThat(steps)
        .hasValueLessThanOrEqualTo((int) (SlotExecutor.STEPS_AT_ONCE + 5 * SlotExecutor.FEW_STEPS));
    assertThat(told).containsExactly("quiet +OK");
    end.complete(null);
    awaitReplies(8);
  }

  @Test
  void theEventLoopDoesNotWaitForALockThatAScanHolds() {
    Thread scan = Thread.ofPlatform().start(() -> executor.oneSlot().run(HEAVY, 0, engine.epoch, (_, _) -> {
      begun.complete(null);
      end.join();
      return true;
    }));
    begun.join();

    assertThat(run(set(HEAVY, "heavy")).away()).hasSize(1);
    run(set(QUIET, "quiet"));
    end.complete(null);

    awaitReplies(2);
    await().until(() -> !scan.isAlive());
    assertThat(told).containsExactly("quiet +OK", "heavy +OK");
  }

  @Test
  void aFlushOfManyBufferedKeysLeavesTheEventLoop() throws LogException {
    engine.bench.run(HEAVY, 0, keys -> {
      for (int i = 0; i <= SlotExecutor.STEPS_AT_ONCE; i++) {
        keys.put(bytes("key" + i), Entry.string(bytes("v"), 0));
      }
    });

    assertThat(run(command(HEAVY, "SET", "flush", KeySpace::clear)).away()).hasSize(1);

    awaitReplies(1);
    assertThat(engine.bench.keys(HEAVY, 0)).isEmpty();
  }

  @Test
  void aCommandThatHasQueuedForTooLongDoesNotRun() {
    hold(HEAVY, _ -> {});
    run(command(HEAVY, "LCS", "late", _ -> {}));
    engine.bench.nowMs += LongCommands.MAX_WAIT_MS + 1;
    end.complete(null);

    awaitReplies(2);
    assertThat(told).containsExactly("held +OK", "late -" + LongCommands.OVERDUE.text());
  }

  @Test
  void aCommandWithoutMemoryIsUndoneAndWaitsWhileOthersGoOn() {
    hold(HEAVY, keys -> write(keys, 2 << 20));
    assertThat(memory.bytesByTenant()).containsOnlyKeys(HEAVY);

    run(command(THIRD, "LCS", "second", keys -> write(keys, 2 << 20)));
    await().until(() -> workers.done() == 1);
    run(task(THIRD, "undone", EngineBench.GET, "GET", "key0"));
    run(command(QUIET, "LCS", "small", keys -> write(keys, 64 << 10)));
    awaitReplies(2);
    assertThat(told).containsExactly("undone " + Reply.NIL, "small +OK");
    assertThat(memory.bytesByTenant()).containsOnlyKeys(HEAVY);

    end.complete(null);
    awaitReplies(4);
    assertThat(told).contains("held +OK", "second +OK");
  }

  @Test
  void keysWaitsForItsTenantsMemoryAndIsChargedUntilItsReplyLeaves() throws LogException {
    checkWaitsAndIsCharged(
        task -> new RangeExecutor(executor, 64 << 20).keys(task, KeyFilter.ALL, returning::add));
  }

  @Test
  void aLargeScanPageWaitsForItsTenantsMemoryAndIsChargedUntilItsReplyLeaves() throws LogException {
    checkWaitsAndIsCharged(task -> new RangeExecutor(executor, 64 << 20).scan(task,
        () -> new ScanQuery(0, 5000, KeyFilter.ALL), returning::add));
  }

  private void checkWaitsAndIsCharged(Consumer<RangeTask> listKeys) throws LogException {
    engine.bench.run(HEAVY, 0, keys -> {
      for (int i = 0; i < 2000; i++) {
        keys.put(bytes("k".repeat(1000) + i), Entry.string(bytes("v"), 0));
      }
    });
    List<Long> charged = new CopyOnWriteArrayList<>();
    RangeTask task = engine.range(0, 0, new EngineBench.Told(0, (_, text) -> {
      charged.add(memory.usedBytes());
      told.add(text.chars().filter(c -> c == 'k').count() / 1000 + " keys");
    }));

    try (Charge unread = memory.open(HEAVY, Holder.NOT_EVICTABLE)) {
      unread.set(BUDGET_BYTES);
      listKeys.accept(task);
      assertThat(told).isEmpty();
    }

    awaitReplies(1);
    assertThat(told).containsExactly("2000 keys");
    assertThat(charged.getFirst()).isGreaterThan(2_000_000);
  }
}
