package io.pika.manager.plan.scaling;

/**
 * When a table may shrink: a window after its last change at the earliest. A shrink that is undone within a window was a mistake. Each one
 * lengthens the time for which the table must stay oversized before the next, which stops a periodic load from resizing it in every period.
 *
 * @param neededAtMs when the table was last not oversized
 */
public record Cooldown(long windowMs, long changedAtMs, Change lastChange, long neededAtMs,
    int extraWindows) {
  private static final int MAX_EXTRA_WINDOWS = 3;

  /** The direction of a resize. */
  public enum Change {
    GROWTH, SHRINK
  }

  /** For a table whose earlier load is unknown, as after a wake or a change of manager. */
  public static Cooldown start(long windowMs, long nowMs) {
    return new Cooldown(windowMs, nowMs, Change.GROWTH, nowMs, 0);
  }

  boolean allowsShrink(long nowMs) {
    return nowMs - changedAtMs >= windowMs && nowMs - neededAtMs >= extraWindows * windowMs;
  }

  Cooldown needed(long nowMs) {
    return new Cooldown(windowMs, changedAtMs, lastChange, nowMs, extraWindows);
  }

  Cooldown after(Change change, long nowMs) {
    int extra = extraWindows;
    if (lastChange == Change.SHRINK) {
      extra = Math.clamp(extra + (nowMs - changedAtMs < windowMs ? 1L : -1L), 0, MAX_EXTRA_WINDOWS);
    }
    return new Cooldown(windowMs, nowMs, change, nowMs, extra);
  }
}
