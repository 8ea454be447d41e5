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
  /** The table's cached commands wait too, so a slow or dead server must not hold them for long. */
  volatile Duration maxWait = Duration.ofMillis(50);

  /** By table: the requests that have outlasted the wait. Such a table gets no new one. */
  private final Map<Integer, Integer> overdue = new ConcurrentHashMap<>();

  /** Never blocks. False if nothing was started; otherwise {@code then} runs on {@code home} once, when the keys are cached or overdue. */
  boolean offer(ColdKeys keys, Executor home, Runnable then) {
    int table = keys.table();
    if (overdue.containsKey(table)) {
      return false;
    }
    CompletableFuture<Runnable> keep = new CompletableFuture<>();
    var _ = keep.orTimeout(maxWait.toMillis(), TimeUnit.MILLISECONDS).whenComplete((found, late) -> {
      if (late != null) {
        count(table, 1);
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
    Thread.ofVirtual().name("prefetch").start(() -> {
      Runnable found = () -> {};
      try {
        found = keys.read()::keep;
      } finally {
        if (!keep.complete(found)) {
          count(table, -1);
        }
      }
    });
    return true;
  }

  private void count(int table, int change) {
    overdue.merge(table, change, (before, more) -> before + more == 0 ? null : before + more);
  }
}
