package io.pika.node.coordinator;

import io.pika.core.model.Table;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.TransactionId;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * The blocking calls of one attempt.
 *
 * @param table as of the attempt's start, so that a call to a later leader is refused
 */
record SlotCalls(Environment node, Table table, TransactionId id) {
  CompletableFuture<Delivery> send(int slot, Message message, long timeoutMs) {
    return node.transport().send(table, slot, message, timeoutMs);
  }

  Delivery await(CompletableFuture<Delivery> call, long timeoutMs) {
    waitFor(call, timeoutMs);
    return call.getNow(Delivery.Unanswered.UNKNOWN);
  }

  /** Calls the slots in parallel, and returns when all have answered or the time is up. */
  SortedMap<Integer, Delivery> callAll(Collection<Integer> slots, IntFunction<Message> messages,
      long timeoutMs) {
    Map<Integer, CompletableFuture<Delivery>> calls = new TreeMap<>();
    // Local messages run on this thread, so the remote ones leave first.
    for (int slot : slots.stream().sorted(Comparator.comparing(this::isLocal)).toList()) {
      calls.put(slot, send(slot, messages.apply(slot), timeoutMs));
    }
    waitFor(CompletableFuture.allOf(calls.values().toArray(CompletableFuture<?>[]::new)),
        timeoutMs);
    SortedMap<Integer, Delivery> deliveries = new TreeMap<>();
    calls.forEach((slot, call) -> deliveries.put(slot, call.getNow(Delivery.Unanswered.UNKNOWN)));
    return deliveries;
  }

  /** The timer skips pauses, and its extension may grow meanwhile. */
  private void waitFor(CompletableFuture<?> future, long timeoutMs) {
    long deadlineMs = node.timer().nowMs() + timeoutMs;
    long leftMs = timeoutMs;
    do {
      node.transport().await(future, leftMs);
      leftMs = deadlineMs + node.timer().extensionMs() - node.timer().nowMs();
    } while (leftMs > 0 && !future.isDone() && !Thread.currentThread().isInterrupted());
  }

  boolean isLocal(int slot) {
    return table.range(slot).leader() == node.self();
  }
}
