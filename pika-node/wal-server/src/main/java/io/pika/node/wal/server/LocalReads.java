package io.pika.node.wal.server;

import io.pika.node.wal.LocalMembers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Gives a deadline to reads from the members in this process. A late read counts as empty, so the caller asks the leader. Thread-safe. */
final class LocalReads implements LocalMembers, AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(1);
  /** Each read that a stalled disk holds keeps its thread. */
  static final int MAX_READS = 16;

  private final LocalMembers members;
  private final Duration timeout;
  private final Semaphore permits = new Semaphore(MAX_READS);
  private final ExecutorService threads = Executors
      .newCachedThreadPool(Thread.ofPlatform().daemon().name("wal-local-read").factory());

  LocalReads(LocalMembers members, Duration timeout) {
    this.members = members;
    this.timeout = timeout;
  }

  @Override
  public ByteBuffer read(int group, int table, long offset) {
    if (!permits.tryAcquire()) {
      return ByteBuffer.allocate(0);
    }
    try {
      return threads.submit(() -> {
        try {
          return members.read(group, table, offset);
        } finally {
          permits.release();
        }
      }).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException | RejectedExecutionException lateOrClosed) {
      return ByteBuffer.allocate(0);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return ByteBuffer.allocate(0);
    }
  }

  @Override
  public void close() {
    threads.shutdown();
  }
}
