package io.pika.node.search.leader;

import io.pika.node.search.query.SearchBudget;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Keeps the first items of an order, within a budget. */
final class Best<T> {
  private final PriorityQueue<T> worstFirst;
  private final Comparator<T> order;
  private final long capacity;
  private final ToLongFunction<T> bytes;
  private final SearchBudget budget;
  private long offered;

  Best(long capacity, Comparator<T> order, ToLongFunction<T> bytes, SearchBudget budget) {
    this.worstFirst = new PriorityQueue<>(order.reversed());
    this.order = order;
    this.capacity = capacity;
    this.bytes = bytes;
    this.budget = budget;
  }

  void offer(T item) {
    offered++;
    if (worstFirst.size() == capacity) {
      if (capacity == 0 || order.compare(item, worstFirst.element()) >= 0) {
        return;
      }
      budget.hold(-bytes.applyAsLong(worstFirst.remove()));
    }
    budget.hold(bytes.applyAsLong(item));
    worstFirst.add(item);
  }

  /** The item that another must precede to be kept; null while there is room. */
  @Nullable
  T last() {
    return worstFirst.size() == capacity ? worstFirst.peek() : null;
  }

  long offered() {
    return offered;
  }

  /** Returns the items in order, and gives their memory back to the budget. */
  List<T> finish() {
    budget.hold(-worstFirst.stream().mapToLong(bytes).sum());
    return worstFirst.stream().sorted(order).toList();
  }
}
