package io.pika.node.server.local;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.pika.node.engine.executor.Workers;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;

/** Threads for what must not run on event loops. Each pool is bounded, in threads and in work that waits. */
public final class ThreadPools implements AutoCloseable {
  private static final int WAITING = 512;
  /** A search may hold a quarter of this. */
  private static final long HEAP_PER_TABLE_THREAD = 192 << 20;
  /** Half of them are one table's, so it can use every core if the heap has room for so many searches. */
  private static final int TABLE_THREADS = Math.clamp(
      Runtime.getRuntime().maxMemory() / HEAP_PER_TABLE_THREAD,
      4, Math.max(4, 2 * Runtime.getRuntime().availableProcessors()));

  /** Slow password hashes: they take a tenth of a second of one core each. */
  public final ThreadPoolExecutor passwords = pool("passwords",
      Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 2));
  /** Changes of users: they wait for the manager and compute slow hashes. */
  public final Workers users = new Workers("users", 4, WAITING);
  /** Commands over whole tables: they read the disk. One table has half of the threads at most. */
  public final Workers ranges = new Workers("tables", TABLE_THREADS, WAITING);
  /** Commands over several slots: they wait for one answer after the other. */
  public final ThreadPoolExecutor crossing = pool("several-slots", 32);
  /** Search commands of clients: they wait for the leaders, and merge the results. */
  public final Workers searches = new Workers("searches", 2 * TABLE_THREADS, WAITING);
  /** Counting over whole tables, which nobody waits for. */
  public final Workers counts = new Workers("counts", 2, WAITING);
  /** Libraries of functions: they are read, and the manager is asked. */
  public final Workers functions = new Workers("functions", 2, WAITING);
  /** Large JSON bodies of the HTTP API. Each is charged to its tenant while it waits. */
  public final Workers json = new Workers("json", 2, 32 * WAITING);
  /** Requests that waited for their slot. */
  public final ThreadPoolExecutor late = pool("late-requests", 2);

  /** Pieces of long replies; of each reply one at a time, so that they are never too many. */
  public final ThreadPoolExecutor pieces = pool("long-replies", 4);

  /** See {@link Workers#shareBy}. */
  public void shareBy(IntUnaryOperator shares) {
    List.of(users, ranges, searches, counts, functions, json).forEach(workers -> workers.shareBy(shares));
  }

  private static ThreadPoolExecutor pool(String name, int threads) {
    ThreadPoolExecutor pool = new ThreadPoolExecutor(threads, threads, 30, TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(WAITING), new DefaultThreadFactory(name, true));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  @Override
  public void close() {
    passwords.shutdownNow();
    users.close();
    ranges.close();
    searches.close();
    counts.close();
    functions.close();
    json.close();
    late.shutdownNow();
    pieces.shutdownNow();
    crossing.shutdownNow();
  }
}
