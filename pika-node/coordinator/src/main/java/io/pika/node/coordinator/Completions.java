package io.pika.node.coordinator;

import io.pika.core.model.Table;
import io.pika.core.rate.Backoff;
import io.pika.node.engine.task.Slot;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.Response;
import io.pika.node.transaction.protocol.TransactionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Tells participants a transaction's outcome, and then lets its primary forget it. {@link Recovery} repeats whatever fails. Thread-safe, and never blocks. */
final class Completions {
  static final long TIMEOUT_MS = 5000;
  private static final Backoff RETRY_MS = new Backoff(2, 100);
  private static final long FORGET_DELAY_MS = 200;

  private final Environment node;
  /** By primary. They travel with its next DECIDE, or alone after a delay. */
  private final Map<Slot, List<TransactionId>> forgettable = new LinkedHashMap<>();
  private boolean flushScheduled;

  Completions(Environment node) {
    this.node = node;
  }

  /**
   * Completes with true once no slot is prepared for the transaction.
   *
   * @param slotCount of the table when it prepared. Later slots may have inherited a prepared row in a split
   */
  CompletableFuture<Boolean> commit(int table, TransactionId id, List<Integer> slots, int slotCount) {
    List<CompletableFuture<Delivery>> calls = deliverAll(table, slots, new Message.Commit(id));
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).thenCompose(_ -> {
      Table current = node.topology().table(table);
      if (current == null || !calls.stream().allMatch(call -> call.join().is(Response.DONE))) {
        return CompletableFuture.completedFuture(false);
      }
      return slots.isEmpty() || current.slots() <= slotCount
          ? CompletableFuture.completedFuture(true)
          : commit(table, id, IntStream.range(slotCount, current.slots()).boxed().toList(), current.slots());
    });
  }

  void abort(int table, TransactionId id, List<Integer> slots) {
    deliverAll(table, slots, new Message.Abort(id));
  }

  /** Highest first, because the next transaction waits at a low slot and then needs the others. */
  private List<CompletableFuture<Delivery>> deliverAll(int table, List<Integer> slots, Message message) {
    return slots.reversed().stream().map(slot -> deliver(new Slot(table, slot), message, TIMEOUT_MS))
        .toList();
  }

  /** Repeats a message to the slot's current leader until it is answered or the time is up. */
  CompletableFuture<Delivery> deliver(Slot slot, Message message, long timeoutMs) {
    return deliver(slot.table(), slot, message, timeoutMs);
  }

  /** The same for a transaction of {@code fromTable}, which may be another table than the slot's. */
  CompletableFuture<Delivery> deliver(int fromTable, Slot slot, Message message, long timeoutMs) {
    Retry retry = new Retry(fromTable, slot, message, node.timer().nowMs() + timeoutMs);
    retry.send();
    return retry.result;
  }

  private final class Retry {
    private final int fromTable;
    private final Slot slot;
    private final Message message;
    private final long deadlineMs;
    private final CompletableFuture<Delivery> result = new CompletableFuture<>();
    private long backoffMs;

    Retry(int fromTable, Slot slot, Message message, long deadlineMs) {
      this.fromTable = fromTable;
      this.slot = slot;
      this.message = message;
      this.deadlineMs = deadlineMs;
    }

    void send() {
      Table table = node.topology().table(slot.table());
      long leftMs = deadlineMs + node.timer().extensionMs() - node.timer().nowMs();
      if (fromTable != slot.table() && leftMs > 0) {
        var _ = node.transport().sendAcross(fromTable, slot, message, leftMs).thenAccept(this::delivered);
      } else if (table == null || slot.slot() >= table.slots() || leftMs <= 0) {
        result.complete(Delivery.Unanswered.UNKNOWN);
      } else {
        var _ = node.transport().send(table, slot.slot(), message, leftMs).thenAccept(this::delivered);
      }
    }

    private void delivered(Delivery delivery) {
      if (delivery instanceof Delivery.Answered) {
        result.complete(delivery);
      } else {
        backoffMs = RETRY_MS.next(backoffMs);
        node.timer().after(backoffMs, this::send);
      }
    }
  }

  /** Neither a participant nor the coordinator may need the decision again. */
  synchronized void forget(Slot primary, TransactionId id) {
    forgettable.computeIfAbsent(primary, _ -> new ArrayList<>()).add(id);
    if (!flushScheduled) {
      flushScheduled = true;
      node.timer().after(FORGET_DELAY_MS, this::flush);
    }
  }

  synchronized List<TransactionId> takeForgettable(Slot primary) {
    return Objects.requireNonNullElse(forgettable.remove(primary), List.of());
  }

  private void flush() {
    Map<Slot, List<TransactionId>> due;
    synchronized (this) {
      due = new LinkedHashMap<>(forgettable);
      forgettable.clear();
      flushScheduled = false;
    }
    due.forEach((primary, ids) -> {
      var _ = deliver(primary, new Message.Forget(ids), TIMEOUT_MS);
    });
  }
}
