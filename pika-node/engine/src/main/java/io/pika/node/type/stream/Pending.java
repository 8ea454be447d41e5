package io.pika.node.type.stream;

import java.nio.ByteBuffer;

/**
 * An entry that was delivered to a consumer and is not acknowledged yet.
 *
 * <pre>| consumer u64 | deliveredMs u64 | deliveries u64 | sequence u64, unless 0 |</pre>
 *
 * @param consumer the number of the consumer whose it is, or {@link #NOBODY}
 * @param deliveredMs when last, Unix time in milliseconds
 * @param sequence orders the entries of one millisecond in a {@link DeliveryIndex}; 0: written while the group had none
 */
record Pending(long consumer, long deliveredMs, long deliveries, long sequence) {
  /** Owns the entries that XNACK has released. Numbers of consumers begin at 1. */
  static final long NOBODY = 0;

  Pending(long consumer, long deliveredMs, long deliveries) {
    this(consumer, deliveredMs, deliveries, 0);
  }

  static Pending released(long deliveries) {
    return new Pending(NOBODY, 0, deliveries);
  }

  /** One more than a count of deliveries, which stays at its maximum after XNACK FATAL. */
  static long incremented(long deliveries) {
    return deliveries == Long.MAX_VALUE ? deliveries : deliveries + 1;
  }

  boolean isReleased() { return consumer == NOBODY; }

  /** The same entry, delivered once more. */
  Pending redelivered(long toConsumer, long atMs) {
    return new Pending(toConsumer, atMs, incremented(deliveries));
  }

  boolean isIdle(long minIdleMs, long nowMs) {
    return minIdleMs == 0 || nowMs - deliveredMs >= minIdleMs;
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate((sequence == 0 ? 3 : 4) * Long.BYTES).putLong(consumer)
        .putLong(deliveredMs).putLong(deliveries);
    return (sequence == 0 ? out : out.putLong(sequence)).array();
  }

  static Pending decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new Pending(in.getLong(), in.getLong(), in.getLong(), in.hasRemaining() ? in.getLong() : 0);
  }
}
