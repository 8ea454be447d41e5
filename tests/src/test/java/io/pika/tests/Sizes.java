package io.pika.tests;

import io.pika.testkit.process.Pause;

/**
 * How much a suite does: enough to catch a mistake on every run, or the acceptance figures with
 * {@code -Dpika.full=true}. {@code -Dpika.seed} repeats a run that failed.
 */
public final class Sizes {
  private static final boolean FULL = Boolean.getBoolean("pika.full");
  private static final int THINK_MS = 5;

  private Sizes() {}

  public static int of(int everyday, int full) {
    return FULL ? full : everyday;
  }

  /** Paces a background client except in a soak, so that a suite that waits for a timeout leaves the CPU to the others. */
  public static void thinkTime() {
    if (!FULL && !Boolean.getBoolean("pika.soak")) {
      Pause.millis(THINK_MS);
    }
  }

  /** A new seed each run, printed so that a failure can be repeated. */
  public static long seed(String suite) {
    long seed = Long.getLong("pika.seed", System.nanoTime());
    System.out.println(suite + ": -Dpika.seed=" + seed);
    return seed;
  }
}
