package io.pika.node.engine.executor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.node.engine.EngineBench;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.log.FsyncMode;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.engine.FakeRemoteEngine;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class MissRetriesTest {
  private static final StoreOptions OPTIONS = new StoreOptions(StoreBench.TINY_LOG, 32 << 20, 3_000, 0,
      1 << 20, 1 << 20, 64, Duration.ZERO, Duration.ZERO, 3000);

  private final List<String> replies = new CopyOnWriteArrayList<>();

  /** Brings the tasks of several clients, as a gateway's connection does. */
  private record Gateway(SlotExecutor executor, ExecutorService loop) implements TaskOwner {
    @Override
    public void execute(Runnable work) {
      loop.execute(work);
    }

    @Override
    public void back(List<SlotTask> tasks) {
      for (int from = 0; from < tasks.size();) {
        from += executor.run(tasks.subList(from, tasks.size()), this).taken();
      }
    }

    void send(SlotTask... tasks) {
      CompletableFuture.runAsync(() -> back(List.of(tasks)), loop).join();
    }
  }

  @Test
  void aMissBehindALongCommandDelaysNoOtherClient(@TempDir Path directory) {
    FakeRemoteEngine remote = new FakeRemoteEngine();
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    CompletableFuture<Boolean> downloaded = new CompletableFuture<>();
    ExecutorService loop = Executors.newSingleThreadExecutor();
    EngineBench engine = new EngineBench(new StoreBench(directory, OPTIONS, (_, _) -> remote));
    storeUncachedKey(engine, loop);
    Gateway gateway = new Gateway(engine.executor(), loop);
    try {
      gateway.send(task(engine, 2, (_, _) -> {
        started.complete(true);
        ended.join();
        return Reply.OK;
      }, "LCS", "a", "b"));
      started.join();
      remote.network = downloaded::join;
      gateway.send(task(engine, 3, EngineBench.GET, "GET", "key"),
          task(engine, 4, (_, _) -> Reply.OK, "GET", "cached"));
      ended.complete(true);

      await().untilAsserted(() -> assertThat(replies).containsExactly("1 +OK", "2 +OK", "4 +OK"));
      downloaded.complete(true);
      await().untilAsserted(() -> assertThat(replies).endsWith("3 value"));
    } finally {
      ended.complete(true);
      downloaded.complete(true);
      await().until(() -> gateway.executor().workers().busy() == 0);
      loop.close();
      gateway.executor().workers().close();
      engine.close();
    }
  }

  private void storeUncachedKey(EngineBench engine, ExecutorService loop) {
    engine.bench.store().log().fsync(FsyncMode.NO);
    Gateway gateway = new Gateway(engine.executor(), loop);
    gateway.send(task(engine, 1, EngineBench.SET, "SET", "key", "value"));
    await().until(() -> replies.contains("1 +OK"));
    engine.bench.store().flush();
    gateway.executor().workers().close();
    engine.bench.reopen();
  }

  private SlotTask task(EngineBench engine, int client, KeyHandler handler, String... command) {
    return new SlotTask(1, 0, engine.epoch, Request.of(command), handler,
        new EngineBench.Told(client, (_, text) -> replies.add(client + " " + text)), false, client, null);
  }
}
