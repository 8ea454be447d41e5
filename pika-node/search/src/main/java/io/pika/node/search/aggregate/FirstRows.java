package io.pika.node.search.aggregate;

import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.UnaryOperator;

/** The first rows of an order. */
final class FirstRows implements Accumulator<List<ResultRow>> {
  private final Comparator<ResultRow> order;
  private final PriorityQueue<ResultRow> lastFirst;
  private final int capacity;
  private final UnaryOperator<ResultRow> copy;
  private final SearchBudget budget;

  /** @param copy makes what is kept of a row */
  FirstRows(Comparator<ResultRow> order, int capacity, UnaryOperator<ResultRow> copy, SearchBudget budget) {
    this.order = order.thenComparing(ResultRow::rank);
    this.lastFirst = new PriorityQueue<>(1, this.order.reversed());
    this.capacity = capacity;
    this.copy = copy;
    this.budget = budget;
  }

  @Override
  public void add(ResultRow row) {
    if (lastFirst.size() == capacity) {
      if (capacity == 0 || order.compare(row, lastFirst.element()) >= 0) {
        return;
      }
      lastFirst.remove().release();
    }
    lastFirst.add(copy.apply(row));
  }

  @Override
  public void write(RowWriter out) {
    out.list(lastFirst, (_, row) -> row.write(out));
  }

  @Override
  public void merge(RowReader in) {
    for (int left = in.integer(); left > 0; left--) {
      ResultRow row = ResultRow.read(in, budget);
      add(row);
      row.release();
    }
  }

  @Override
  public List<ResultRow> result() {
    return lastFirst.stream().sorted(order).toList();
  }
}
