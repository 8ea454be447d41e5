package io.pika.node.replica;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.rpc.ComparedReplicas;
import io.pika.core.rpc.ComparedSlots;
import io.pika.core.rpc.ComparisonResult;
import io.pika.node.log.LogSearch.Slot;
import org.jspecify.annotations.Nullable;

/** What came of an order to compare a table's replicas, for the manager: neighbours with the same result are one line. */
final class ComparisonReport {
  private final int self;
  private final Epochs epochs;
  private final Comparer comparer;

  ComparisonReport(int self, Epochs epochs, Comparer comparer) {
    this.self = self;
    this.epochs = epochs;
    this.comparer = comparer;
  }

  /** Null: there is no order. */
  @Nullable
  ComparedReplicas of(Table table) {
    Long order = comparer.order(table.id());
    if (order == null) {
      return null;
    }
    ComparedReplicas.Builder report = ComparedReplicas.newBuilder().setOrder(order);
    table.ranges().stream().filter(epochs::leadsReplicated).forEach(range -> range.replicas().stream()
        .filter(node -> node != self).forEach(node -> add(report, table.id(), range, node, order)));
    return report.build();
  }

  private void add(ComparedReplicas.Builder report, int table, SlotRange range, int node, long order) {
    int from = range.from();
    ComparisonResult before = result(table, range, from, node, order);
    for (int slot = range.from() + 1; slot <= range.to() + 1; slot++) {
      ComparisonResult now = slot > range.to() ? null : result(table, range, slot, node, order);
      if (now != before) {
        report.addSlots(
            ComparedSlots.newBuilder().setFrom(from).setTo(slot - 1).setNode(node).setResult(before));
        from = slot;
        before = now == null ? before : now;
      }
    }
  }

  private ComparisonResult result(int table, SlotRange range, int slot, int node, long order) {
    Comparer.Found found = comparer.found(new Slot(table, slot), range.epoch(), order);
    Boolean equal = found == null ? null : found.equal().get(node);
    if (found == null) {
      return ComparisonResult.COMPARISON_WAITS;
    }
    if (equal == null) {
      return ComparisonResult.COMPARISON_NOT_POSSIBLE;
    }
    return equal ? ComparisonResult.COMPARISON_EQUAL : ComparisonResult.COMPARISON_DIFFERENT;
  }
}
