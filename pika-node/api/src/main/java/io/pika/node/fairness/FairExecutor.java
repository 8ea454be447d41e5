package io.pika.node.fairness;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Runs the tasks of a {@link FairQueue} with bounded concurrency. A share starts a task only while it runs fewer than there are free
 * threads, so one whose tasks are stuck leaves about half of the threads to the others. Thread-safe.
 */
public final class FairExecutor {
  private record Task(Share share, Runnable work) {}

  private final Executor threads;
  private final FairQueue<Share, Task> queue;
  private final Map<Share, Integer> running = new HashMap<>();
  private int freeThreads;
  private boolean stopped;

  /**
   * Creates an idle executor.
   *
   * @param threads must start each task at once, on another thread, until {@link #stop} is called
   */
  public FairExecutor(Executor threads, int maxRunning, int maxQueued) {
    this.threads = threads;
    this.queue = new FairQueue<>(maxQueued, _ -> 1);
    this.freeThreads = maxRunning;
  }

  /** Returns false if the share has no room in the queue, or after a stop. */
  public synchronized boolean offer(Share share, Runnable work) {
    if (stopped || !queue.offer(share, new Task(share, work))) {
      return false;
    }
    dispatch();
    return true;
  }

  private void dispatch() {
    while (!stopped && freeThreads > 0) {
      Task task = queue.poll(next -> running.getOrDefault(next.share, 0) < freeThreads);
      if (task == null) {
        return;
      }
      freeThreads--;
      running.merge(task.share, 1, Integer::sum);
      threads.execute(() -> {
        try {
          task.work.run();
        } finally {
          finish(task.share);
        }
      });
    }
  }

  private synchronized void finish(Share share) {
    freeThreads++;
    running.computeIfPresent(share, (_, count) -> count == 1 ? null : count - 1);
    dispatch();
  }

  public synchronized long queued() {
    return queue.weight();
  }

  /** Starts no more tasks. */
  public synchronized void stop() {
    stopped = true;
  }
}
