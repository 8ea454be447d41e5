package io.pika.node.engine.background;

import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.spi.NotLeaderException;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.WorkingSet;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.transaction.TransactionKeys;
import io.pika.node.store.transaction.TransactionSlots;
import io.pika.node.transaction.protocol.DecisionRow;
import io.pika.node.transaction.protocol.PreparedRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the transaction rows that coordinators have left in the slots led here. */
public final class UnfinishedTransactions {
  private static final Logger LOG = LoggerFactory.getLogger(UnfinishedTransactions.class);
  private static final int SLOTS_PER_CALL = 256;
  private static final int ROWS_PER_SLOT = 1_024;
  private static final int ENOUGH_DECISIONS = 4_096;

  public record InDoubt(int table, int slot, PreparedRow row) {}

  public record Decision(int table, int slot, DecisionRow row) {}

  private final SlotExecutor executor;
  /** The rest of the current round. */
  private final Deque<TransactionSlots.Slot> unvisited = new ArrayDeque<>();
  private volatile boolean stopped;

  public UnfinishedTransactions(SlotExecutor executor) {
    this.executor = executor;
  }

  /** Never blocks. An inherited row appears once a command or {@link #decisions} has visited its slot. */
  public List<InDoubt> inDoubt() {
    return executor.locks().inDoubt().entrySet().stream()
        .map(each -> new InDoubt(each.getKey().table(), each.getKey().slot(), each.getValue())).toList();
  }

  /** Visits the next slots that may hold rows. Blocks. A decision may not be committed yet, so confirm it with RESOLVE. */
  public synchronized List<Decision> decisions(long minAgeMs) {
    if (unvisited.isEmpty()) {
      unvisited.addAll(executor.store().transactionSlots().all());
    }
    List<Decision> found = new ArrayList<>();
    int visited = 0;
    while (!stopped && !unvisited.isEmpty() && visited < SLOTS_PER_CALL && found.size() < ENOUGH_DECISIONS) {
      TransactionSlots.Slot next = unvisited.remove();
      long epoch = executor.leadership().epoch(next.table(), next.slot());
      if (epoch == 0 || !executor.locks().isSharded(next.table())
          || executor.isHeld(next.table(), next.slot())) {
        continue;
      }
      visited++;
      try {
        found.addAll(visit(next.table(), next.slot(), epoch, minAgeMs));
      } catch (NotLeaderException moved) {
        LOG.debug("{} is no longer led here", next);
      } catch (StoreException | IllegalArgumentException e) {
        LOG.warn("Cannot read the transactions of table {} slot {}: {}", next.table(), next.slot(),
            e.getMessage());
        break;
      }
    }
    return found;
  }

  /** Returns when RocksDB may be closed. It does not wait for a remote read. */
  public void stop() {
    stopped = true;
    if (!WorkingSet.isNeeded(executor.store())) {
      synchronized (this) {
        unvisited.clear();
      }
    }
  }

  private List<Decision> visit(int table, int slot, long epoch, long minAgeMs) {
    return executor.oneSlot().runIgnoringLock(table, slot, epoch, (batch, _) -> {
      List<DecisionRow> rows = new InternalKeys(batch, table, slot).scan(TransactionKeys.decisions(),
          TransactionKeys.end(), ROWS_PER_SLOT,
          DecisionRow::decode);
      if (!executor.locks().isLocked(batch, table, slot, epoch) && rows.isEmpty()) {
        executor.store().transactionSlots().remove(table, slot);
      }
      return rows.stream().filter(row -> batch.nowMs() - row.decidedAtMs() >= minAgeMs)
          .map(row -> new Decision(table, slot, row)).toList();
    });
  }
}
