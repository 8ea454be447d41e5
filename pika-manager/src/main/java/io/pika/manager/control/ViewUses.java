package io.pika.manager.control;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;

/** When gateways last asked for each view. It is not stored, so a new leader takes every view as just used. Thread-safe. */
public final class ViewUses {
  private final Map<Integer, Long> usedAtNanos = new ConcurrentHashMap<>();

  public void use(int view) {
    usedAtNanos.put(view, System.nanoTime());
  }

  public Duration idleFor(int view) {
    long since = usedAtNanos.computeIfAbsent(view, _ -> System.nanoTime());
    return Duration.ofNanos(System.nanoTime() - since);
  }

  public void retain(IntPredicate exists) {
    usedAtNanos.keySet().removeIf(view -> !exists.test(view));
  }
}
