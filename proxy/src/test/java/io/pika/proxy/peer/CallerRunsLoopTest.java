package io.pika.proxy.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallerRunsLoopTest {
  private final AtomicLong clock = new AtomicLong();
  private final EventLoopGroup sockets = SleepingLoop.group(1, Thread.ofPlatform().name("socket").factory(),
      NioIoHandler.newFactory(), SleepingLoop::new);
  private final EventLoop loop = CallerRunsLoop
      .group(1, Thread.ofPlatform().name("own").factory(), clock::get).next();

  @AfterEach
  void stop() throws InterruptedException {
    loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    sockets.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
  }

  /** Returns the name of the thread that ran a task of that length. */
  private String runFrom(Executor submitter, long nanos) {
    CompletableFuture<String> thread = new CompletableFuture<>();
    submitter.execute(() -> loop.execute(() -> {
      clock.addAndGet(nanos);
      thread.complete(loop.inEventLoop() ? Thread.currentThread().getName() : "outside the loop");
    }));
    return thread.join();
  }

  @Test
  void shortTasksStayOnTheSocketLoop() {
    for (int i = 0; i < 100; i++) {
      assertThat(runFrom(sockets, CallerRunsLoop.SHORT_RUN_NANOS / 2)).isEqualTo("socket");
    }
    assertThat(runFrom(Runnable::run, 0)).as("a reply from another thread").isEqualTo("socket");
  }

  @Test
  void longTasksLeaveTheSocketLoopUntilTheyAreShortAgain() {
    assertThat(runFrom(sockets, CallerRunsLoop.MAX_RUN_NANOS)).isEqualTo("socket");
    for (int i = 0; i < 10; i++) {
      assertThat(runFrom(sockets, CallerRunsLoop.MAX_RUN_NANOS)).isEqualTo("own");
    }

    assertThat(IntStream.range(0, 1_000).mapToObj(_ -> runFrom(sockets, 0))).contains("socket");
  }

  @Test
  void usesItsOwnThreadWithoutASocketLoop() throws InterruptedException {
    assertThat(runFrom(sockets, 0)).isEqualTo("socket");
    sockets.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();

    assertThat(runFrom(Runnable::run, 0)).isEqualTo("own");
  }

  @Test
  void runsATaskThatWasScheduledOnTheSocketLoop() {
    CompletableFuture<Boolean> inLoop = new CompletableFuture<>();
    sockets.execute(() -> loop.execute(() -> {
      var _ = loop.schedule(() -> inLoop.complete(loop.inEventLoop()), 20, TimeUnit.MILLISECONDS);
    }));

    assertThat(inLoop.join()).isTrue();
  }

  @Test
  void keepsEachSubmittersOrderWhileItChangesThreads() throws InterruptedException {
    int count = 50_000;
    List<Integer> ran = new ArrayList<>();
    try (ExecutorService other = Executors.newSingleThreadExecutor()) {
      for (int i = 0; i < count; i++) {
        int number = i;
        (i % 2 == 0 ? sockets : other).execute(() -> loop.execute(() -> {
          clock.addAndGet(number % 1_000 < 2 ? CallerRunsLoop.MAX_RUN_NANOS : 0);
          ran.add(number);
        }));
      }
    }
    sockets.submit(() -> {}).sync();
    loop.submit(() -> {}).sync();

    assertThat(ran).hasSize(count);
    assertThat(ran.stream().filter(number -> number % 2 == 0).toList()).isSorted();
    assertThat(ran.stream().filter(number -> number % 2 == 1).toList()).isSorted();
  }
}
