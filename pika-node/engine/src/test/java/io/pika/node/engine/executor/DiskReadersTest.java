package io.pika.node.engine.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.fastpath.FastPathBatch;
import io.pika.node.engine.fastpath.FastPathExecutor;
import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakRequests;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskReadersTest {
  private static final int KEYS = 400;
  private static final int SLOTS = 7;
  /** More would not fit into the write tier. */
  private static final int SOME = 100;
  /** A request of this length makes some commands long. */
  private static final int LARGE = 70_000;

  private final Workers workers = new Workers("long", 2, 16);
  private final DiskReaders readers = new DiskReaders();
  private EngineBench engine;
  private SlotExecutor executor;

  @BeforeEach
  void open(@TempDir Path directory) {
    engine = new EngineBench(directory);
    executor = new SlotExecutor(engine.bench.store(), engine, Followers.NOT_ASKED, workers, readers);
  }

  @AfterEach
  void close() throws Exception {
    readers.close();
    workers.close();
    engine.close();
  }

  /** An event loop that hears of what comes back when it asks for it. */
  private static final class Loop implements TaskOwner, FastPathBatch.Waiter {
    final BlockingQueue<Runnable> work = new LinkedBlockingQueue<>();
    List<SlotTask> back = List.of();
    int timesRead;

    @Override
    public void execute(Runnable later) {
      work.add(later);
    }

    @Override
    public void back(List<SlotTask> notTaken) {
      back = notTaken;
    }

    @Override
    public void keysRead() {
      timesRead++;
    }

    void runNext() throws InterruptedException {
      Runnable next = work.poll(10, TimeUnit.SECONDS);
      assertThat(next).isNotNull();
      next.run();
    }
  }

  /** How many of them there are, is up to the disk, which is memory here: whatever goes away comes back and is answered. */
  @Test
  void whatIsOnlyOnTheDiskIsReadElsewhereAndAnsweredInOrder() throws Exception {
    for (int i = 0; i < KEYS; i++) {
      engine.run(engine.set(i % SLOTS, "key" + i, "value" + i));
      if (i % SOME == SOME - 1) {
        engine.bench.store().flush();
      }
    }
    int timesAway = 0;
    for (int round = 0; round < 5; round++) {
      timesAway += readAll(KEYS, SLOTS);
    }
    assertThat(timesAway).isPositive();
  }

  /** A worker may wait for the disk: what it runs does not go away a second time. */
  @Test
  void longCommandOnWhatIsOnlyOnTheDiskIsRunOnce() throws Exception {
    for (int i = 0; i < SOME; i++) {
      engine.run(engine.set(1, "key" + i, "value" + i));
    }
    engine.bench.store().flush();
    readAll(SOME, 1);
    for (int i = 0; i < SOME; i++) {
      BlockingQueue<String> told = new LinkedBlockingQueue<>();
      Loop loop = new Loop();
      SlotTask task = engine.task(1, EngineBench.GET,
          new EngineBench.Told(i, (number, text) -> told.add(text)),
          "RESTORE", "key" + i, "0", "x".repeat(LARGE));
      assertThat(executor.run(List.of(task), loop).away()).hasSize(1);
      assertThat(told.poll(10, TimeUnit.SECONDS)).isEqualTo("value" + i);
      loop.runNext();
      assertThat(loop.back).isEmpty();
    }
  }

  @Test
  void streaksOfSeveralClientsWaitForOneReadingAndSeeWhatWasWrittenMeanwhile() throws Exception {
    for (int i = 0; i < SOME; i++) {
      engine.run(engine.set(0, "key" + i, "old"));
    }
    engine.bench.store().flush();
    engine.bench.crash(engine.bench.disk.copy());
    executor = new SlotExecutor(engine.bench.store(), engine, Followers.NOT_ASKED, workers, readers);
    FastPathExecutor streaks = new FastPathExecutor(1, executor);
    Loop loop = new Loop();
    List<FastPathBatch> waiting = List.of(gets(streaks, 0, 8, loop), gets(streaks, 8, 16, loop));
    FastPathBatch impatient = gets(streaks, 16, 24, null);
    streaks.run();
    assertThat(waiting).allMatch(streak -> streak.waits() && streak.size() == 0);
    assertThat(impatient.waits()).isFalse();

    engine.run(engine.set(0, "key15", "new"));
    loop.runNext();
    assertThat(loop.timesRead).isEqualTo(2);
    FastPathBatch again = gets(streaks, 0, 16, null);
    streaks.run();
    assertThat(again.replies().toString(StandardCharsets.US_ASCII))
        .isEqualTo("$3\r\nold\r\n".repeat(15) + "$3\r\nnew\r\n");
  }

  private static FastPathBatch gets(FastPathExecutor streaks, int from, int to, @Nullable Loop waiter) {
    ByteBuf in = Unpooled.buffer();
    IntStream.range(from, to).forEach(i -> in.writeBytes(Request.of("GET", "key" + i).raw()));
    Table table = new Table(1, "t", 1, TableState.READY, false, "",
        List.of(new SlotRange(0, 0, 1, 1, List.of(1))));
    return Objects
        .requireNonNull(streaks.add(table, 2, in, StreakRequests.Filter.ALL, _ -> Unpooled.buffer(), waiter));
  }

  private int readAll(int keys, int slots) throws InterruptedException {
    List<String> told = new ArrayList<>();
    List<SlotTask> tasks = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      tasks.add(engine.get(slots == 1 ? 1 : i % slots, "key" + i)
          .make(new EngineBench.Told(i, (number, text) -> told.add(number + " " + text))));
    }
    Loop loop = new Loop();
    int away = 0;
    while (!tasks.isEmpty()) {
      RunResult ran = executor.run(tasks, loop);
      List<SlotTask> left = new ArrayList<>();
      if (!ran.away().isEmpty()) {
        away++;
        loop.runNext();
        left.addAll(loop.back);
      }
      left.addAll(tasks.subList(ran.taken(), tasks.size()));
      tasks = left;
    }
    for (int i = 0; i < keys; i++) {
      assertThat(told.get(i)).isEqualTo(i + " value" + i);
    }
    return away;
  }
}
