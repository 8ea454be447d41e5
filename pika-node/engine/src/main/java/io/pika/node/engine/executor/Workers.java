package io.pika.node.engine.executor;

import io.pika.node.fairness.FairQueue;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Threads for long work on tables, and a bounded line of such work. No table gets more than its share of the threads, nor of
 * the line: half of each. Tables that wait take turns, and within a table who came first goes first.
 */
public final class Workers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);
  /** With fewer than two, one table could take all. */
  static final int FEWEST = 2;

  private final int threads;
  private final int line;
  private final ThreadPoolExecutor pool;
  /** Guarded by this object, like the next two fields. */
  private final FairQueue<Integer, Turn> queue;
  private final Map<Integer, Integer> runningByTable = new HashMap<>();
  private int running;
  /** Whether the queue has anything, for readers without the monitor. */
  private volatile boolean anyQueued;
  private final LongAdder refused = new LongAdder();
  private final LongAdder done = new LongAdder();
  private volatile IntUnaryOperator shareOf = table -> table;
  private volatile Observer observer = _ -> () -> {};

  /** Told on the worker's thread. Must not block. */
  public interface Observer {
    /** Returns what to call when the table's work has ended. */
    Runnable started(int tableId);
  }

  private record Turn(int table, int tableId, Runnable work) {}

  /** @param line how many pieces of work may wait for a thread */
  public Workers(String name, int threads, int line) {
    this.threads = Math.max(FEWEST, threads);
    this.line = line;
    this.queue = new FairQueue<>(line, _ -> 1);
    AtomicInteger number = new AtomicInteger();
    // take() bounds the busy threads. A fixed pool would start them all and rotate through them, even for serial work.
    pool = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 30, TimeUnit.SECONDS,
        new SynchronousQueue<>(), work -> Thread.ofPlatform().daemon()
            .name(name + "-" + number.incrementAndGet()).unstarted(work));
  }

  /** Tables that map to the same number take turns and are limited as one. */
  public void shareBy(IntUnaryOperator shares) {
    shareOf = shares;
  }

  int shareOf(int tableId) {
    return shareOf.applyAsInt(tableId);
  }

  /** Whether work of the table's share is waiting for a thread. Cheap while nothing waits. */
  boolean isQueued(int tableId) {
    if (!anyQueued) {
      return false;
    }
    int table = shareOf(tableId);
    synchronized (this) {
      return queue.weight(table) > 0;
    }
  }

  public void observe(Observer listener) {
    observer = listener;
  }

  /** False: the line is full, or the table's share of it. Never blocks. */
  public boolean offer(int tableId, Runnable work) {
    int table = shareOf.applyAsInt(tableId);
    synchronized (this) {
      long own = queue.weight(table);
      boolean startsNow = own == 0 && hasThread(table);
      // Otherwise two busy tables could fill the line, and a third would be refused its only command.
      int places = own == 0 ? line : line - line / 8;
      if (!startsNow && (queue.weight() >= places || own >= Math.max(1, line / 2))) {
        refused.increment();
        return false;
      }
      queue.addLast(table, new Turn(table, tableId, work));
    }
    startNext();
    return true;
  }

  /** For work that had its turn and could not go on: it goes before all others of its table. */
  public void again(int tableId, Runnable work) {
    int table = shareOf.applyAsInt(tableId);
    synchronized (this) {
      queue.addFirst(table, new Turn(table, tableId, work));
    }
    startNext();
  }

  private boolean hasThread(int table) {
    return running < threads && runningByTable.getOrDefault(table, 0) < threads / 2;
  }

  private void startNext() {
    Turn turn = take();
    if (turn != null) {
      try {
        pool.execute(() -> run(turn));
      } catch (RejectedExecutionException stopping) {
        end(turn.table);
      }
    }
  }

  private synchronized @Nullable Turn take() {
    Turn turn = running < threads ? queue.poll(next -> hasThread(next.table)) : null;
    if (turn != null) {
      running++;
      runningByTable.merge(turn.table, 1, Integer::sum);
    }
    anyQueued = queue.weight() > 0;
    return turn;
  }

  private void run(Turn first) {
    for (Turn turn = first; turn != null; turn = take()) {
      Runnable ended = observer.started(turn.tableId);
      try {
        turn.work.run();
      } catch (RuntimeException | Error bug) {
        LOG.error("Unexpected error in a task of table {}", turn.table, bug);
      }
      ended.run();
      done.increment();
      end(turn.table);
    }
  }

  private synchronized void end(int table) {
    running--;
    runningByTable.computeIfPresent(table, (_, count) -> count == 1 ? null : count - 1);
  }

  public int threads() {
    return threads;
  }

  /** Threads at work. */
  public synchronized int busy() {
    return running;
  }

  /** Pieces of work that wait for a thread. */
  public synchronized int waiting() {
    return (int) queue.weight();
  }

  /** Pieces of work that found the line full. */
  public long refused() {
    return refused.sum();
  }

  /** Pieces of work that have been done. */
  public long done() {
    return done.sum();
  }

  /** What waits is given up. */
  @Override
  public void close() {
    pool.shutdownNow();
  }
}
