package io.pika.proxy.activation;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counters of an {@link Activator}.
 *
 * @param wakes activations that ended with an active table
 * @param wakeMs their total duration, from the first held request
 * @param failures times that a refusal or a wake error failed the held requests of a table
 * @param timeouts requests that waited for the whole wake timeout
 */
public record ActivationStats(LongAdder wakes, LongAdder wakeMs, LongAdder failures, LongAdder timeouts) {
  ActivationStats() {
    this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
  }
}
