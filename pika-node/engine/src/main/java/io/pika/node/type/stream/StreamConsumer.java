package io.pika.node.type.stream;

/**
 * A consumer as clients see it.
 *
 * @param pending count of entries
 * @param seenMs when it last tried to read or claim, Unix time in milliseconds
 * @param activeMs when an entry last became pending for it, or {@link #NEVER}
 */
public record StreamConsumer(byte[] name, long pending, long seenMs, long activeMs) {
  public static final long NEVER = -1;
}
