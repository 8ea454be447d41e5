package io.pika.node.replica;

import io.pika.core.model.Latency;
import io.pika.node.log.LogSearch.Slot;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** For how long slots that were led here were served by nobody, because they were handed over. Any thread. */
public final class HoldTimes {
  private final LongSupplier nanoTime;
  private final Map<Slot, Long> heldSinceNanos = new ConcurrentHashMap<>();
  private final AtomicLongArray counts = new AtomicLongArray(Latency.BUCKETS);
  private final LongAdder micros = new LongAdder();

  HoldTimes(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  void begin(Slot slot) {
    heldSinceNanos.put(slot, nanoTime.getAsLong());
  }

  void end(Slot slot) {
    Long since = heldSinceNanos.remove(slot);
    if (since != null) {
      long took = TimeUnit.NANOSECONDS.toMicros(nanoTime.getAsLong() - since);
      counts.incrementAndGet(Latency.bucket(took));
      micros.add(took);
    }
  }

  /** Ends those that somebody leads now. */
  void endIf(Predicate<Slot> isLed) {
    heldSinceNanos.keySet().stream().filter(isLed).forEach(this::end);
  }

  /** Slots, by the buckets of {@link Latency}. */
  public long[] counts() {
    long[] now = new long[counts.length()];
    for (int i = 0; i < now.length; i++) {
      now[i] = counts.get(i);
    }
    return now;
  }

  public double seconds() {
    return micros.sum() / 1e6;
  }
}
