package io.pika.node.log;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Who needs the log from where on for a while, and how much of it is kept for them at most. Thread-safe. */
final class LogHolds {
  /** Times as much as is kept anyway. */
  private static final int MOST = 4;
  /** Counts as kept anyway where less is. */
  private static final long LEAST_KEPT = 256 << 20;

  private final Map<Object, Long> positions = new ConcurrentHashMap<>();

  void put(Object reader, long position) {
    if (position == Long.MAX_VALUE) {
      positions.remove(reader);
    } else {
      positions.put(reader, position);
    }
  }

  /** Before this position nobody needs anything. @param kept bytes that are there for all, whoever needs them */
  long from(long end, long kept) {
    long first = positions.values().stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE);
    return Math.min(end - kept, Math.max(first, end - MOST * Math.max(kept, LEAST_KEPT)));
  }
}
