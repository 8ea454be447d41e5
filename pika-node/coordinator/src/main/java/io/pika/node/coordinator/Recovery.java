package io.pika.node.coordinator;

import io.pika.node.engine.task.Slot;
import io.pika.node.transaction.protocol.DecisionRow;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.PreparedRow;
import io.pika.node.transaction.protocol.Response;
import io.pika.node.transaction.protocol.TransactionId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finishes the transactions whose coordinator has failed, from the rows in this node's slots. A row is reported again for as long as it
 * exists, so a failed step needs no handling. Thread-safe, and never blocks.
 */
public final class Recovery {
  /** Outlasts a coordinator that still asks for the outcome. It starts when the row is found, so it needs no synchronized clocks. */
  static final long RETENTION_MS = TwoPhaseCommit.MAX_DECISION_MS + 5000;
  private static final int MAX_SWEEPING = 4096;

  private final Environment node;
  private final Completions completions;
  private final Set<Row> resolving = ConcurrentHashMap.newKeySet();
  private final Set<Row> sweeping = ConcurrentHashMap.newKeySet();

  private record Row(Slot slot, TransactionId id) {}

  public Recovery(Environment node) {
    this.node = node;
    this.completions = new Completions(node);
  }

  /** Asks the primary for the outcome of an in-doubt transaction, and applies it. */
  public void resolve(Slot slot, PreparedRow prepared) {
    Row row = new Row(slot, prepared.id());
    if (resolving.add(row)) {
      int table = prepared.primaryTable() == Message.SAME_TABLE ? slot.table() : prepared.primaryTable();
      var _ = completions
          .deliver(slot.table(), new Slot(table, prepared.primary()), new Message.Resolve(row.id),
              Completions.TIMEOUT_MS)
          .thenCompose(outcome -> apply(row, outcome)).thenAccept(applied -> {
            resolving.remove(row);
            if (applied.is(Response.DONE)) {
              node.stats().recovered.increment();
            }
          });
    }
  }

  private CompletableFuture<Delivery> apply(Row row, Delivery outcome) {
    if (outcome.is(Response.COMMITTED)) {
      return completions.deliver(row.slot, new Message.Commit(row.id), Completions.TIMEOUT_MS);
    }
    return outcome.is(Response.ABORTED)
        ? completions.deliver(row.slot, new Message.Abort(row.id), Completions.TIMEOUT_MS)
        : CompletableFuture.completedFuture(outcome);
  }

  /** Commits the participants of an old decision, and later deletes it. */
  public void sweep(Slot primary, DecisionRow decision) {
    Row row = new Row(primary, decision.id());
    if (sweeping.size() < MAX_SWEEPING && sweeping.add(row)) {
      // The row may not be replicated yet. The response to RESOLVE waits for that.
      var _ = completions.deliver(primary, new Message.Resolve(row.id), Completions.TIMEOUT_MS)
          .thenCompose(outcome -> outcome.is(Response.COMMITTED)
              ? commit(primary, decision)
              : CompletableFuture.completedFuture(false))
          .thenAccept(applied -> node.timer().after(RETENTION_MS, () -> {
            if (applied) {
              completions.forget(primary, row.id);
            }
            sweeping.remove(row);
          }));
    }
  }

  /** A transaction over two tables has one participant. */
  private CompletableFuture<Boolean> commit(Slot primary, DecisionRow decision) {
    return decision.participantTable() == Message.SAME_TABLE
        ? completions.commit(primary.table(), decision.id(), decision.participants(), decision.slotCount())
        : completions
            .deliver(primary.table(),
                new Slot(decision.participantTable(), decision.participants().getFirst()),
                new Message.Commit(decision.id()), Completions.TIMEOUT_MS)
            .thenApply(delivery -> delivery.is(Response.DONE));
  }
}
