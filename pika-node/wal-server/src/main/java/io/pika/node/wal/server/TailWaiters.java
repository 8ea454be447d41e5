package io.pika.node.wal.server;

import io.pika.core.rpc.WalReply;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The calls that wait for the next append to a table (long polling). Thread-safe. */
final class TailWaiters {
  /** Less than the time after which clients hedge a call. */
  private static final long MAX_WAIT_MS = 250;

  private final Map<Integer, Set<CountDownLatch>> byTable = new HashMap<>();

  /** If the read finds no records, repeats it after an append or the timeout. */
  WalReply poll(int table, Supplier<WalReply> read) {
    CountDownLatch appended = add(table);
    try {
      WalReply reply = read.get();
      if (reply.getStatus() != WalReply.Status.OK || !reply.getData().isEmpty()) {
        return reply;
      }
      boolean _ = appended.await(MAX_WAIT_MS, TimeUnit.MILLISECONDS);
      return read.get();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return WalGroupService.unavailable("it is stopping");
    } finally {
      remove(table, appended);
    }
  }

  synchronized void wake(int table) {
    byTable.getOrDefault(table, Set.of()).forEach(CountDownLatch::countDown);
  }

  private synchronized CountDownLatch add(int table) {
    CountDownLatch waiter = new CountDownLatch(1);
    byTable.computeIfAbsent(table, _ -> new HashSet<>()).add(waiter);
    return waiter;
  }

  private synchronized void remove(int table, CountDownLatch waiter) {
    byTable.computeIfPresent(table,
        (_, waiters) -> waiters.remove(waiter) && waiters.isEmpty() ? null : waiters);
  }
}
