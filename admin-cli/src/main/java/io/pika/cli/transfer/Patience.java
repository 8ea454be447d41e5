package io.pika.cli.transfer;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How long one tries again while the other side is away: pauses that grow, and an end. */
public final class Patience {
  private static final Set<String> PASSING = Set.of("LOADING", "TRYAGAIN", "CLUSTERDOWN", "MASTERDOWN",
      "IOERR", "MISCONF", "READONLY", "BUSY");
  private static final long FIRST_PAUSE_MS = 50;
  private static final long LONGEST_PAUSE_MS = 2_000;

  private final long deadlineNanos;
  private long pauseMs = FIRST_PAUSE_MS;

  public Patience(Duration limit) {
    this.deadlineNanos = System.nanoTime() + limit.toNanos();
  }

  /** Whether a server's error passes by itself. */
  public static boolean isPassing(@Nullable String error) {
    return error != null && PASSING.contains(error.split(" ", 2)[0]);
  }

  /** Waits a little; throws the trouble when it has lasted too long. */
  public void pause(IOException trouble) throws IOException, InterruptedException {
    if (System.nanoTime() - deadlineNanos > 0) {
      throw trouble;
    }
    Thread.sleep(pauseMs);
    pauseMs = Math.min(LONGEST_PAUSE_MS, 2 * pauseMs);
  }
}
