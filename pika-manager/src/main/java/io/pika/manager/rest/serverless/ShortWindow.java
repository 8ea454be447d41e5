package io.pika.manager.rest.serverless;

import io.pika.core.rpc.HistoryProto.Window;
import io.pika.core.rpc.TableTiering;
import java.util.Optional;

/** Why a table's restore window is shorter than its retention. Programs read the names. */
enum ShortWindow {
  /** The table is younger than its retention. */
  AGE,
  HISTORY_LIMIT,
  DISK_SPACE,
  /** The history from before the switch is in the replaced state. */
  RESHARD,
  /** The history expired while the retention was shorter. */
  EARLIER_RETENTION;

  /** The window ends at the newest write, whose clock may be ahead of the storage server's. */
  private static final long CLOCK_SKEW_MS = 2000;

  /** @param tiering the default instance if no server reports the table */
  static Optional<ShortWindow> of(Window window, long retentionMs, long createdMs, long historyFromMs,
      TableTiering tiering) {
    if (window.getToMs() - window.getFromMs() >= retentionMs - CLOCK_SKEW_MS) {
      return Optional.empty();
    }
    if (window.getFromMs() <= createdMs) {
      return Optional.of(AGE);
    }
    if (tiering.getLimitedByDisk()) {
      return Optional.of(DISK_SPACE);
    }
    if (window.getFromMs() <= window.getUploaded().getHistoryLimitedMs()) {
      return Optional.of(HISTORY_LIMIT);
    }
    // A full object store also sets historyFromMs, but only to where the window began already.
    return Optional.of(window.getFromMs() <= historyFromMs ? RESHARD : EARLIER_RETENTION);
  }
}
