package io.pika.node.storage.server;

import io.pika.node.fairness.FairExecutor;
import io.pika.node.fairness.FairPermits;
import io.pika.node.fairness.Share;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Compression and sorting run on platform threads: on virtual threads they would delay the WAL's calls in the same process. */
final class Pools {
  private static final long IDLE_SECONDS = 30;
  private static final long STOP_SECONDS = 2;

  private Pools() {}

  /** Has no threads while it is idle, and rejects tasks when its queue is full. */
  static ExecutorService create(String name, int threads, int maxQueued) {
    var pool = new ThreadPoolExecutor(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(maxQueued),
        Thread.ofPlatform().daemon().name(name + "-", 1).factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** Starts a thread only if none is idle. With all threads busy, or after a stop, the caller runs the task. */
  static ExecutorService elastic(String name, int maxThreads) {
    return new ThreadPoolExecutor(0, maxThreads, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(),
        Thread.ofPlatform().daemon().name(name + "-", 1).factory(), (task, pool) -> task.run());
  }

  /** Gives the tenant of the calling task at most half of the free threads. Beyond that, the caller runs the work. */
  static Executor sharedFairly(Executor pool, int threads) {
    FairPermits<Optional<Share>> permits = new FairPermits<>(threads);
    return work -> {
      Optional<Share> share = Optional.ofNullable(FairExecutor.currentShare());
      if (!permits.tryAcquire(share, 1)) {
        work.run();
        return;
      }
      pool.execute(() -> {
        try {
          work.run();
        } finally {
          permits.release(share, 1);
        }
      });
    };
  }

  static void stop(ExecutorService pool) {
    pool.shutdownNow();
    try {
      pool.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
