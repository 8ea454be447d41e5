package io.pika.node.type.stream;

import org.jspecify.annotations.Nullable;

/**
 * How XNACK releases entries.
 *
 * @param retryCount their count of deliveries from then on; null: what the mode says
 * @param force also entries that are not pending
 */
public record Release(Mode mode, @Nullable Long retryCount, boolean force) {
  /** What becomes of the count of deliveries. */
  public enum Mode {
    /** The last delivery does not count. */
    SILENT,
    /** It stays. */
    FAIL,
    /** It becomes the greatest possible. */
    FATAL
  }

  long deliveries(long before) {
    if (retryCount != null) {
      return retryCount;
    }
    return switch (mode) {
      case SILENT -> before == 0 ? 0 : before - 1;
      case FAIL -> before;
      case FATAL -> Long.MAX_VALUE;
    };
  }
}
