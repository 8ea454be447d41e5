package io.pika.node.engine.executor;

import io.pika.node.store.ColdKeys;
import io.pika.node.store.api.StoreException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Threads that read from the disk what commands are about to ask for. An event loop would wait for each key alone, and its other
 * clients with it; these wait for many keys at once, and need no lock for it.
 */
public final class DiskReaders implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskReaders.class);
  private static final int FOR_EACH_CORE = 4;
  private static final int MOST = 32;
  private static final int LINE = 4096;
  private static final long END_SECONDS = 5;

  private final ThreadPoolExecutor pool;

  public DiskReaders() {
    int threads = threads();
    AtomicInteger number = new AtomicInteger();
    pool = new ThreadPoolExecutor(threads, threads, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(LINE),
        work -> Thread.ofPlatform().daemon().name("disk-reader-" + number.incrementAndGet()).unstarted(work));
    pool.allowCoreThreadTimeOut(true);
  }

  /** On this machine. */
  public static int threads() {
    return Math.min(FOR_EACH_CORE * Runtime.getRuntime().availableProcessors(), MOST);
  }

  /**
   * Reads keys. False: too much waits already. Never blocks.
   *
   * @param home where they are kept, and where that is told then; also when they could not be read
   */
  boolean offer(ColdKeys keys, Executor home, Runnable then) {
    try {
      pool.execute(() -> read(keys, home, then));
      return true;
    } catch (RejectedExecutionException full) {
      return false;
    }
  }

  private static void read(ColdKeys keys, Executor home, Runnable then) {
    Runnable back = then;
    try {
      ColdKeys.Found found = keys.read();
      back = () -> {
        try {
          found.keep();
        } finally {
          then.run();
        }
      };
    } catch (StoreException e) {
      LOG.warn("Cannot prefetch keys: {}", e.getMessage());
    } finally {
      home.execute(back);
    }
  }

  /** Returns when nobody reads any more: what they read from may be closed then. */
  @Override
  public void close() throws InterruptedException {
    pool.shutdownNow();
    while (!pool.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
      LOG.warn("Shutdown is waiting for a disk read; it is safe to kill the process");
    }
  }
}
