package io.pika.node.fairness;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue that serves shares round-robin, each in arrival order. A share may hold no more than is still free (a dynamic
 * threshold), so shares that flood the queue leave room for a newcomer. Not thread-safe.
 */
public final class FairQueue<T> {
  private final class Lane {
    final Deque<T> items = new ArrayDeque<>();
    long weight;
  }

  private final long capacity;
  private final ToIntFunction<T> weigher;
  /** In the order of their next turn; none is empty. */
  private final SequencedMap<Share, Lane> lanes = new LinkedHashMap<>();
  private long weight;

  public FairQueue(long capacity, ToIntFunction<T> weigher) {
    this.capacity = capacity;
    this.weigher = weigher;
  }

  /** Returns false if the share has no room. */
  public boolean offer(Share share, T item) {
    Lane lane = Objects.requireNonNullElseGet(lanes.get(share), Lane::new);
    int added = weigher.applyAsInt(item);
    if (lane.weight + added > capacity - weight) {
      return false;
    }
    lanes.putIfAbsent(share, lane);
    lane.items.add(item);
    lane.weight += added;
    weight += added;
    return true;
  }

  /** Takes the first item of the next share for which that item is eligible. A share that is skipped keeps its turn. */
  public @Nullable T poll(Predicate<T> eligible) {
    for (Map.Entry<Share, Lane> entry : lanes.entrySet()) {
      if (eligible.test(entry.getValue().items.getFirst())) {
        return take(entry.getKey(), entry.getValue());
      }
    }
    return null;
  }

  private T take(Share share, Lane lane) {
    T item = lane.items.remove();
    lane.weight -= weigher.applyAsInt(item);
    weight -= weigher.applyAsInt(item);
    if (lane.items.isEmpty()) {
      lanes.remove(share);
    } else {
      lanes.putLast(share, lane);
    }
    return item;
  }

  /** The total weight of the queued items. */
  public long weight() {
    return weight;
  }
}
