package io.pika.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.node.engine.task.SlotTask;
import io.pika.node.fairness.FairPermits;
import io.pika.node.store.api.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A batch of commands reads its uncached keys in one request, before it runs. */
@Timeout(120)
class RemotePrefetchTest {
  private static final List<String> GETS = List.of("GET a", "GET b", "GET c", "GET d");

  private final RemoteSlot slot;

  RemotePrefetchTest(@TempDir Path directory) {
    slot = new RemoteSlot(directory, 4 << 20);
    slot.load("redis.call('MSET', 'a', 1, 'b', 2, 'c', 3, 'd', 4)");
    slot.store.slots().state(RemoteSlot.TABLE, 0).reads().forgetAll();
    slot.engine.ready = _ -> true;
    slot.executor.limitPrefetchWait(Duration.ofMinutes(1));
  }

  @AfterEach
  void close() {
    slot.close();
  }

  @Test
  void eachCommandRunsOnceAfterOneRequest() {
    assertThat(slot.pipeline(GETS)).containsExactly("1", "2", "3", "4");

    assertThat(slot.engine.roundTrips).hasValue(1);
    assertThat(slot.reads).hasValue(GETS.size());
  }

  @Test
  void aKeyThatIsNotReadyIsFetchedAlone() {
    slot.engine.ready = name -> name != 'c';

    assertThat(slot.pipeline(GETS)).containsExactly("1", "2", "3", "4");

    assertThat(slot.engine.roundTrips).hasValue(2);
  }

  @Test
  void aWriteThatIsFlushedDuringTheRequestIsNotHidden() {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    slot.duringFetch = () -> {
      if (isFirst.getAndSet(false)) {
        assertThat(slot.call("DEL b")).isEqualTo(":1");
        assertThat(slot.call("INCR c")).isEqualTo(":4");
        slot.store.flush();
      }
    };

    assertThat(slot.pipeline(List.of("GET a", "EXISTS b", "GET c", "GET d"))).containsExactly("1", ":0", "4",
        "4");
  }

  @Test
  void aFailedRequestLeavesTheCommandsToFetchTheirKeys() {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    slot.duringFetch = () -> {
      if (isFirst.getAndSet(false)) {
        throw new StoreException(StoreException.Kind.REMOTE, "the server is down");
      }
    };

    assertThat(slot.pipeline(GETS)).containsExactly("1", "2", "3", "4");
  }

  @Test
  void aKeyIsAskedForOnce() {
    AtomicInteger askedKeys = new AtomicInteger();
    slot.engine.ready = _ -> askedKeys.incrementAndGet() > 0;
    assertThat(slot.pipeline(List.of("GET a", "GET b", "GET b", "GET a"))).containsExactly("1", "2", "2",
        "1");
    assertThat(askedKeys).hasValue(2);
    assertThat(slot.engine.roundTrips).hasValue(1);
  }

  @Test
  void withoutMemoryTheCommandsFetchTheirKeys() {
    AtomicInteger askedKeys = new AtomicInteger();
    slot.engine.ready = _ -> askedKeys.incrementAndGet() > 0;
    FairPermits<Integer> budget = slot.store.slots().fetchLimits().prefetchBytes();
    assertThat(budget.tryAcquire(RemoteSlot.TABLE, Runtime.getRuntime().maxMemory() / 8)).isTrue();
    assertThat(slot.pipeline(GETS)).containsExactly("1", "2", "3", "4");
    assertThat(askedKeys).hasValue(0);
  }

  @Test
  void clientsRunTogetherUpToTheFirstMiss() {
    assertThat(slot.call("SET cached 5")).isEqualTo("+OK");
    List<SlotTask> tasks = Stream.concat(Stream.of("GET cached", "GET cached"), GETS.stream())
        .map(RemoteSlot::request)
        .map(request -> new SlotTask(RemoteSlot.TABLE, 0, slot.bench.epoch, request,
            Objects.requireNonNull(slot.jobs.find(request)), new FutureReply(new CompletableFuture<>())))
        .toList();
    assertThat(slot.executor.runTogether(tasks)).isEqualTo(2);
  }

  @Test
  void anOverdueRequestIsCancelled() {
    AtomicBoolean cancelled = new AtomicBoolean();
    slot.executor.limitPrefetchWait(Duration.ofMillis(1));
    slot.engine.ready = _ -> {
      while (!Thread.currentThread().isInterrupted()) {
        LockSupport.park();
      }
      cancelled.set(true);
      return false;
    };
    assertThat(slot.pipeline(GETS)).containsExactly("1", "2", "3", "4");
    await().untilTrue(cancelled);
  }

  @Test
  void aRequestThatHangsIsNeitherAwaitedNorRepeated() {
    CompletableFuture<Boolean> answered = new CompletableFuture<>();
    AtomicInteger askedKeys = new AtomicInteger();
    slot.executor.limitPrefetchWait(Duration.ofMillis(1));
    slot.engine.ready = _ -> {
      askedKeys.incrementAndGet();
      return answered.join();
    };
    try {
      assertThat(slot.pipeline(GETS)).containsExactly("1", "2", "3", "4");
      slot.store.slots().state(RemoteSlot.TABLE, 0).reads().forgetAll();
      assertThat(slot.pipeline(GETS)).containsExactly("1", "2", "3", "4");

      await().until(() -> askedKeys.get() > 0);
      assertThat(askedKeys).hasValue(1);
    } finally {
      answered.complete(false);
    }
  }
}
