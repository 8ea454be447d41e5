package io.pika.manager.kubernetes;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** When each resource is reconciled next: at once after a change, else at a total rate that does not grow with their number. Thread-safe. */
final class WorkQueue {
  static final long RESYNC_MS = 2_000;
  /** Ten unchanged resources per second. */
  static final long SPACING_MS = 100;
  static final long MAX_BACKOFF_MS = 30_000;
  private static final long MIN_BACKOFF_MS = 250;

  private record Item(String name, long dueMs, long backoffMs) {}

  private final LongSupplier nowMs;
  private final Map<String, Item> items = new HashMap<>();
  private final TreeSet<Item> schedule = new TreeSet<>(
      Comparator.comparingLong(Item::dueMs).thenComparing(Item::name));
  private final Set<String> changed = new LinkedHashSet<>();

  WorkQueue(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  synchronized void changed(String name) {
    forget(name);
    changed.add(name);
  }

  /** The caller answers with {@link #settled}, {@link #retry} or {@link #forget}. */
  synchronized Optional<String> poll() {
    Optional<String> next = changed.stream().findFirst();
    next.ifPresent(changed::remove);
    return next.or(() -> schedule.stream().findFirst().filter(item -> item.dueMs() <= nowMs.getAsLong())
        .map(Item::name));
  }

  synchronized void settled(String name) {
    reschedule(name, RESYNC_MS + items.size() * SPACING_MS, 0);
  }

  synchronized void retry(String name) {
    Item last = items.get(name);
    long backoffMs = Math.clamp(last == null ? 0 : 2 * last.backoffMs(), MIN_BACKOFF_MS,
        Math.max(MAX_BACKOFF_MS, items.size() * SPACING_MS));
    reschedule(name, backoffMs, backoffMs);
  }

  synchronized void forget(String name) {
    Item item = items.remove(name);
    if (item != null) {
      schedule.remove(item);
    }
  }

  private void reschedule(String name, long delayMs, long backoffMs) {
    forget(name);
    var item = new Item(name, nowMs.getAsLong() + delayMs, backoffMs);
    items.put(name, item);
    schedule.add(item);
  }
}
