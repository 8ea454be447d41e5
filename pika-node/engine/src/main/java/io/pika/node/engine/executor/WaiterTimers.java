package io.pika.node.engine.executor;

import io.pika.node.engine.executor.BlockedClients.Waiter;
import io.pika.node.engine.task.BlockingCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * The blocked requests that time alone can serve, see {@link BlockingCommand#readyAtMs}. It checks them periodically, as Redis does, but only
 * while there are any. Any thread.
 */
final class WaiterTimers {
  private static final Executor NEXT_TICK = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS,
      Runnable::run);
  /** A request is due again after this long, unless somebody has looked at it. Nobody does while writes are refused. */
  private static final long RETRY_MS = 1_000;

  private final Map<Waiter, Long> readyAtMs = new ConcurrentHashMap<>();
  private final AtomicBoolean ticking = new AtomicBoolean();
  private final LongSupplier nowMs;
  private final BiConsumer<BlockedClients.Place, List<Waiter>> whenDue;

  /** @param whenDue must not block */
  WaiterTimers(LongSupplier nowMs, BiConsumer<BlockedClients.Place, List<Waiter>> whenDue) {
    this.nowMs = nowMs;
    this.whenDue = whenDue;
  }

  /** @param atMs Unix time in milliseconds, or {@link BlockingCommand#NEVER} */
  void set(Waiter waiter, long atMs) {
    if (atMs == BlockingCommand.NEVER) {
      readyAtMs.remove(waiter);
    } else {
      readyAtMs.put(waiter, atMs);
      scheduleTick();
    }
  }

  private void scheduleTick() {
    if (!readyAtMs.isEmpty() && ticking.compareAndSet(false, true)) {
      NEXT_TICK.execute(this::tick);
    }
  }

  private void tick() {
    ticking.set(false);
    scheduleTick();
    long now = nowMs.getAsLong();
    Map<BlockedClients.Place, List<Waiter>> due = new HashMap<>();
    readyAtMs.forEach((waiter, atMs) -> {
      if (atMs <= now && readyAtMs.replace(waiter, atMs, now + RETRY_MS)) {
        due.computeIfAbsent(new BlockedClients.Place(waiter.task.table(), waiter.task.slot()),
            _ -> new ArrayList<>()).add(waiter);
      }
    });
    due.forEach(whenDue);
  }
}
