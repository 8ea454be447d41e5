package io.pika.cli.transfer;

import java.util.Locale;

/**
 * How far a target is behind a source that is followed by its changed keys.
 *
 * @param scannedKeys of the current or last scan
 * @param pendingKeys reported as changed, and not copied yet
 * @param differentKeys that still differ after repeated copies
 * @param millis the target has every reported change that is older than this
 */
public record Lag(Phase phase, long scannedKeys, long pendingKeys, long differentKeys, long millis) {
  /** Only while it is following has every key been compared. */
  public enum Phase {
    COPYING, COMPARING, FOLLOWING, FINISHING;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
