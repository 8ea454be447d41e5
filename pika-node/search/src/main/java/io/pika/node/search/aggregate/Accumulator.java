package io.pika.node.search.aggregate;

import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;

/**
 * Condenses rows as they come. Each leader fills one and writes it, and the client's node merges them. It charges what it keeps to the budget.
 */
interface Accumulator<T> {
  /** Keeps no reference to the row. */
  void add(ResultRow row);

  void write(RowWriter out);

  /** Adds what an accumulator of the same step has written. */
  void merge(RowReader in);

  T result();
}
