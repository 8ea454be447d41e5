package io.pika.node.engine.executor;

import io.pika.node.store.ColdKeys;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Reads the uncached keys of many clients' commands in one request, before the commands run. The server returns only what it has at hand, so
 * that a download delays only the command that misses again. Thread-safe.
 */
final class RemotePrefetches {
  /** The longest pause of a table is 31 times the wait. */
  private static final int MAX_PAUSE_DOUBLINGS = 5;

  /** The table's cached commands wait too, so a slow or dead server must not hold them for long. */
  volatile Duration maxWait = Duration.ofMillis(50);
  /** By table: the requests that have outlasted the wait, until they have ended and a pause has passed. Such a table gets no new one. */
  private final Map<Integer, Integer> overdue = new ConcurrentHashMap<>();
  /** By table: how often it has become overdue since its last timely reply. */
  private final Map<Integer, Integer> timeouts = new ConcurrentHashMap<>();

  /**
   * Never blocks. False if nothing was started; otherwise {@code then} runs on {@code home} once, when the keys are cached or overdue.
   *
   * @param account charged for the replies
   */
  boolean offer(ColdKeys keys, int account, Executor home, Runnable then) {
    int table = keys.table();
    Runnable release = overdue.containsKey(table) ? null : keys.tryReserve(account);
    if (release == null) {
      return false;
    }
    CompletableFuture<Runnable> keep = new CompletableFuture<>();
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    Thread reader = Thread.ofVirtual().name("prefetch").start(() -> {
      Runnable found = () -> {};
      try {
        found = keys.read()::keep;
      } finally {
        release.run();
        keep.complete(found);
        ended.complete(true);
      }
    });
    var _ = keep.orTimeout(maxWait.toMillis(), TimeUnit.MILLISECONDS).whenComplete((found, late) -> {
      if (late == null) {
        timeouts.remove(table);
      } else {
        pause(table, ended);
        reader.interrupt();
      }
      home.execute(() -> {
        try {
          if (late == null) {
            found.run();
          }
        } finally {
          then.run();
        }
      });
    });
    return true;
  }

  /** One timeout costs no pause, because a garbage collection can cause it. */
  private void pause(int table, CompletableFuture<Boolean> ended) {
    int count = timeouts.merge(table, overdue.merge(table, 1, Integer::sum) == 1 ? 1 : 0, Integer::sum);
    long pauseMs = maxWait.toMillis() * ((1L << Math.clamp(count - 1L, 0, MAX_PAUSE_DOUBLINGS)) - 1);
    var _ = ended.thenRunAsync(
        () -> overdue.computeIfPresent(table, (_, left) -> left == 1 ? null : left - 1),
        CompletableFuture.delayedExecutor(pauseMs, TimeUnit.MILLISECONDS, Runnable::run));
  }
}
