package io.pika.node.compute;

import io.pika.node.wal.Wal;
import java.time.Duration;

/** Slows a table's writes to the rate of its uploads and merges, so that a bulk load does not reach the WAL's limit. */
final class WriteThrottle {
  /** Near the limit, the writer would take this long to use the room that is left. */
  private static final double HORIZON_MS = 8000;
  private static final double MIN_BYTES_PER_MS = 1500;
  /** Reads that need a new lease wait too. */
  private static final double MAX_PAUSE_MS = 250;

  private WriteThrottle() {}

  /** Nothing up to half of the limit. From there the pause grows without a step. */
  static Duration pauseAfter(int appendedBytes, Wal.Extent extent) {
    long room = extent.limitBytes() - extent.retainedBytes();
    if (extent.retainedBytes() <= room || extent.limitBytes() <= Wal.Extent.DISK_LOW) {
      return Duration.ZERO;
    }
    double pressure = (double) (extent.retainedBytes() - room) / Math.max(1, extent.limitBytes());
    double pauseMs = pressure * HORIZON_MS * appendedBytes / Math.max(1, room);
    return Duration
        .ofNanos((long) (1e6 * Math.min(pauseMs, Math.min(MAX_PAUSE_MS, appendedBytes / MIN_BYTES_PER_MS))));
  }
}
