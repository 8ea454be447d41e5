package io.pika.node.storage.server;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How long a table's records may wait for their upload. The tables of shared compute nodes share a number of timed uploads per interval, so
 * that many small tenants do not each cost object store requests at the full rate. Thread-safe.
 */
final class UploadPace {
  private static final int SHARED_UPLOADS_PER_INTERVAL = 20;
  /** Below the lag at which the manager raises an alert. */
  private static final Duration MAX_STRETCHED = Duration.ofSeconds(90);

  private final Duration interval;
  /** This server's tables whose writer is a shared node. */
  private final Set<Integer> shared = ConcurrentHashMap.newKeySet();

  UploadPace(Duration interval) {
    this.interval = interval;
  }

  void share(int table) {
    shared.add(table);
  }

  void unshare(int table) {
    shared.remove(table);
  }

  boolean isShared(int table) {
    return shared.contains(table);
  }

  boolean hasShared() {
    return !shared.isEmpty();
  }

  Duration intervalOf(int table) {
    if (!isShared(table)) {
      return interval;
    }
    Duration stretched = interval.multipliedBy(shared.size()).dividedBy(SHARED_UPLOADS_PER_INTERVAL);
    return Duration
        .ofMillis(Math.max(interval.toMillis(), Math.min(stretched.toMillis(), MAX_STRETCHED.toMillis())));
  }
}
