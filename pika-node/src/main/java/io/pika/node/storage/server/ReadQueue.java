package io.pika.node.storage.server;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;

/** Runs reads on a bounded pool. A table gets at most half of the threads, so one that is stuck delays no other. Thread-safe. */
final class ReadQueue implements AutoCloseable {
  private static final int THREADS = 32;
  private static final int MAX_QUEUED = 1024;
  private static final int MAX_QUEUED_PER_TABLE = 256;

  private static final class Lane {
    final Deque<Runnable> queued = new ArrayDeque<>();
    int running;
  }

  private record Task(int table, Lane lane, Runnable read) {}

  /** This class bounds its threads. */
  private final ExecutorService pool = Pools.elastic("storage-read", Integer.MAX_VALUE);
  /** By table, in the order of their next turn. */
  private final LinkedHashMap<Integer, Lane> lanes = new LinkedHashMap<>();
  private int queued;
  private int running;

  /** Returns false if the queue is full or closed. */
  synchronized boolean offer(int table, Runnable read) {
    if (queued == MAX_QUEUED || pool.isShutdown()) {
      return false;
    }
    Lane lane = lanes.computeIfAbsent(table, absent -> new Lane());
    if (lane.queued.size() == MAX_QUEUED_PER_TABLE) {
      return false;
    }
    lane.queued.add(read);
    queued++;
    startNext();
    return true;
  }

  private void startNext() {
    if (running == THREADS || pool.isShutdown()) {
      return;
    }
    for (Map.Entry<Integer, Lane> entry : lanes.entrySet()) {
      Lane lane = entry.getValue();
      if (!lane.queued.isEmpty() && lane.running < THREADS / 2) {
        start(new Task(entry.getKey(), lane, lane.queued.remove()));
        return;
      }
    }
  }

  private void start(Task task) {
    queued--;
    running++;
    task.lane().running++;
    lanes.putLast(task.table(), task.lane());
    pool.execute(() -> {
      try {
        task.read().run();
      } finally {
        finish(task);
      }
    });
  }

  private synchronized void finish(Task task) {
    running--;
    if (--task.lane().running == 0 && task.lane().queued.isEmpty()) {
      lanes.remove(task.table());
    }
    startNext();
  }

  synchronized int queued() {
    return queued;
  }

  @Override
  public void close() {
    Pools.stop(pool);
  }
}
