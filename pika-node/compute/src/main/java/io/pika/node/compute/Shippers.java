package io.pika.node.compute;

import io.pika.node.log.LogCursor;
import io.pika.node.log.NodeLog;
import io.pika.node.log.RecordBatch;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads and buffers that append to one WAL group. Tables take turns, one append each, so an idle table has neither. Each group has its
 * own, because the appends to a group without a quorum keep their threads. Thread-safe.
 */
final class Shippers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Shippers.class);
  /** Also the most appends of this node that can share a raft entry. */
  private static final int MAX_THREADS = 64;

  /** Large appends take turns. Side by side they would end no sooner, and take the CPU from the event loops and from small appends. */
  final Semaphore largeAppends = new Semaphore(1, true);
  private final NodeLog log;
  /** Reuses the thread that was idle last, whose CPU caches are the warmest. */
  private final ExecutorService threads = Executors
      .newCachedThreadPool(Thread.ofPlatform().daemon().name("wal-shipper").factory());
  /** Holds each table once at most. */
  private final Deque<WalShipper> ready = new ArrayDeque<>();
  /** The last used first. */
  private final Deque<Buffers> spare = new ArrayDeque<>();
  private int running;
  /** The fewest spare buffers since the last {@link #trim}. */
  private int unused;

  /** What one append needs. */
  record Buffers(LogCursor cursor, RecordBatch records) {}

  Shippers(NodeLog log) {
    this.log = log;
  }

  /** Does not block. */
  void submit(WalShipper shipper) {
    synchronized (this) {
      ready.add(shipper);
      if (running == MAX_THREADS) {
        return;
      }
      running++;
    }
    try {
      threads.execute(this::work);
    } catch (RejectedExecutionException stopping) {
      LOG.debug("the node is stopping, and appends nothing more");
    }
  }

  private void work() {
    Buffers buffers = takeBuffers();
    for (WalShipper next = next(null, buffers); next != null;) {
      next = next(next.shipOnce(buffers) ? next : null, buffers);
    }
  }

  private synchronized Buffers takeBuffers() {
    Buffers buffers = spare.pollFirst();
    unused = Math.min(unused, spare.size());
    return buffers == null
        ? new Buffers(new LogCursor(log, 0), new RecordBatch(WalShipper.BATCH_BYTES))
        : buffers;
  }

  /** Null if no table waits. The thread has then given back its buffers. */
  private synchronized @Nullable WalShipper next(@Nullable WalShipper again, Buffers buffers) {
    if (again != null) {
      ready.add(again);
    }
    WalShipper next = ready.poll();
    if (next == null) {
      running--;
      spare.addFirst(buffers);
    }
    return next;
  }

  /** Frees the buffers that were not used since the last call. Each holds a log file open, and possibly a large frame. */
  synchronized void trim() {
    for (; unused > 0; unused--) {
      try {
        spare.removeLast().cursor.close();
      } catch (IOException error) {
        LOG.debug("a log file was not closed", error);
      }
    }
    unused = spare.size();
  }

  @Override
  public synchronized void close() {
    threads.shutdown();
    unused = spare.size();
    trim();
  }
}
