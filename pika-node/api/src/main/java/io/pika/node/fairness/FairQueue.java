package io.pika.node.fairness;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue that serves shares round-robin, each in arrival order. A share may hold no more than is still free (a dynamic
 * threshold), so shares that flood the queue leave room for a newcomer. Not thread-safe.
 *
 * @param <S> identifies a share
 * @param <T> an item
 */
public final class FairQueue<S, T> {
  private final class Lane {
    final Deque<T> items = new ArrayDeque<>();
    long weight;
  }

  private final long capacity;
  private final ToIntFunction<T> weigher;
  /** In the order of their next turn; none is empty. */
  private final SequencedMap<S, Lane> lanes = new LinkedHashMap<>();
  private long weight;

  public FairQueue(long capacity, ToIntFunction<T> weigher) {
    this.capacity = capacity;
    this.weigher = weigher;
  }

  /** Returns false if the share has no room. */
  public boolean offer(S share, T item) {
    if (weight(share) + weigher.applyAsInt(item) > capacity - weight) {
      return false;
    }
    addLast(share, item);
    return true;
  }

  /** Adds an item whatever the capacity, for a caller with its own admission rule. */
  public void addLast(S share, T item) {
    charge(share, item).addLast(item);
  }

  /** Like {@link #addLast}, but ahead of the share's other items. */
  public void addFirst(S share, T item) {
    charge(share, item).addFirst(item);
  }

  private Deque<T> charge(S share, T item) {
    Lane lane = lanes.computeIfAbsent(share, _ -> new Lane());
    int added = weigher.applyAsInt(item);
    lane.weight += added;
    weight += added;
    return lane.items;
  }

  /** Takes the first item of the next share for which that item is eligible. A share that is skipped keeps its turn. */
  public @Nullable T poll(Predicate<T> eligible) {
    for (Map.Entry<S, Lane> entry : lanes.entrySet()) {
      if (eligible.test(entry.getValue().items.getFirst())) {
        return take(entry.getKey(), entry.getValue());
      }
    }
    return null;
  }

  private T take(S share, Lane lane) {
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

  public long weight(S share) {
    Lane lane = lanes.get(share);
    return lane == null ? 0 : lane.weight;
  }
}
