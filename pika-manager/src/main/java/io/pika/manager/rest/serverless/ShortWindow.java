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
  /** The history expired while the retention was shorter. */
  EARLIER_RETENTION;

  /** The window ends at the newest write, whose clock may be ahead of the storage server's. */
  private static final long CLOCK_SKEW_MS = 2000;

  /** @param tiering the default instance if no server reports the table */
  static Optional<ShortWindow> of(Window window, long retentionMs, long createdMs, TableTiering tiering) {
    if (window.getToMs() - window.getFromMs() >= retentionMs - CLOCK_SKEW_MS) {
      return Optional.empty();
    }
    if (window.getFromMs() <= createdMs) {
      return Optional.of(AGE);
    }
    if (tiering.getLimitedByDisk()) {
      return Optional.of(DISK_SPACE);
    }
    return Optional
        .of(window.getFromMs() <= window.getUploaded().getHistoryLimitedMs()
            ? HISTORY_LIMIT
            : EARLIER_RETENTION);
  }
}
