package io.pika.node.type.stream;

import org.jspecify.annotations.Nullable;

/**
 * Which pending entries to list; both ends are included.
 *
 * @param count at most; 0: none
 * @param consumer null: any
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record PendingQuery(StreamId from, StreamId to, long count, long minIdleMs,
    byte @Nullable [] consumer) {
  public PendingQuery(StreamId from, StreamId to, long count) {
    this(from, to, count, 0, null);
  }
}
