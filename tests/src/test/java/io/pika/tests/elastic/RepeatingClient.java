package io.pika.tests.elastic;

import static io.pika.testkit.process.ServerlessCluster.await;

import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Sizes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Repeats a checked step on one connection in the background. Its first failure fails the test. */
final class RepeatingClient implements AutoCloseable {
  interface Step {
    /** Rounds count from 1. */
    void run(RespConnection client, long round) throws IOException;
  }

  private final AtomicLong rounds = new AtomicLong();
  private final CompletableFuture<Void> done;
  private volatile boolean stopped;

  RepeatingClient(RespConnection client, Step step) {
    done = CompletableFuture.runAsync(() -> {
      try (client) {
        while (!stopped) {
          step.run(client, rounds.get() + 1);
          rounds.incrementAndGet();
          Sizes.thinkTime();
        }
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }, Thread::startVirtualThread);
  }

  /** Waits for a round that begins after this call. */
  void awaitProgress() {
    long before = rounds.get();
    await("the client makes progress", () -> done.isDone() || rounds.get() > before + 1);
    if (done.isDone()) {
      done.join();
    }
  }

  @Override
  public void close() {
    stopped = true;
    done.join();
  }
}
