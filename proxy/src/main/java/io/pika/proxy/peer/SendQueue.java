package io.pika.proxy.peer;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait for one link. Each table's stay in order, but the small requests of other tables go ahead of a large one. They
 * therefore wait for one large request at most, and not for all that are queued. Not thread-safe.
 */
final class SendQueue<T> {
  static final int LARGE_BYTES = 1 << 20;

  private final ToIntFunction<T> table;
  private final ToIntFunction<T> bytes;
  private ArrayDeque<T> waiting = new ArrayDeque<>();
  /** The first large request has been overtaken. That happens once, so that it cannot starve. */
  private boolean hasYielded;

  SendQueue(ToIntFunction<T> table, ToIntFunction<T> bytes) {
    this.table = table;
    this.bytes = bytes;
  }

  void add(T request) {
    waiting.add(request);
  }

  boolean isEmpty() { return waiting.isEmpty(); }

  void removeIf(Predicate<T> condition) {
    waiting.removeIf(condition);
  }

  /** Null if it is empty. */
  @Nullable
  T poll() {
    if (!hasYielded && isLarge(waiting.peek())) {
      moveSmallAhead();
      hasYielded = true;
    }
    T next = waiting.poll();
    hasYielded &= !isLarge(next);
    return next;
  }

  private boolean isLarge(@Nullable T request) {
    return request != null && bytes.applyAsInt(request) >= LARGE_BYTES;
  }

  private void moveSmallAhead() {
    ArrayDeque<T> ahead = new ArrayDeque<>();
    ArrayDeque<T> behind = new ArrayDeque<>();
    Set<Integer> tablesBehind = new HashSet<>();
    for (T request : waiting) {
      if (isLarge(request)) {
        tablesBehind.add(table.applyAsInt(request));
      }
      (tablesBehind.contains(table.applyAsInt(request)) ? behind : ahead).add(request);
    }
    ahead.addAll(behind);
    waiting = ahead;
  }
}
