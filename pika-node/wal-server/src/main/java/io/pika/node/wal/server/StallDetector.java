package io.pika.node.wal.server;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a member's disk is stalled, and whether a leader steps down for it. It counts ticks and reads no clock, so the time in
 * which the process did not run does not count. One thread.
 */
final class StallDetector {
  static final int STALL_TICKS = 12;
  /** A leader that cannot tell whether its followers are better off waits this many times longer. */
  static final int UNSURE_FACTOR = 5;
  /** After this many ticks without a slow write, earlier step-downs are forgotten. */
  static final int CALM_TICKS = 120;
  private static final int SLOW_TICKS = 4;
  private static final int MAX_STEP_DOWN_TICKS = 16 * STALL_TICKS;

  /** For how many consecutive ticks each write has been seen. */
  private Map<Write, Integer> ages = Map.of();
  private int stepDownTicks = STALL_TICKS;
  private int calmTicks;

  /** @param progress any number that changes when the write advances */
  record Write(String target, long progress) {}

  /** Whether the followers could elect a leader among themselves and commit. */
  enum Followers {
    READY, UNKNOWN
  }

  void tick(Collection<Write> inProgress) {
    Map<Write, Integer> next = new HashMap<>();
    inProgress.forEach(write -> next.put(write, ages.getOrDefault(write, 0) + 1));
    ages = next;
    calmTicks = oldest() > SLOW_TICKS ? 0 : Math.min(CALM_TICKS, calmTicks + 1);
    if (calmTicks == CALM_TICKS) {
      stepDownTicks = STALL_TICKS;
    }
  }

  /** The target of a write that has not advanced for {@link #STALL_TICKS}. */
  Optional<String> stalled() {
    return ages.keySet().stream().filter(write -> ages.getOrDefault(write, 0) > STALL_TICKS)
        .map(Write::target).min(Comparator.naturalOrder());
  }

  boolean isStepDownDue(Followers followers) {
    return oldest() > stepDownTicks * (followers == Followers.READY ? 1 : UNSURE_FACTOR);
  }

  /** The next step-down takes twice as long, so that disks that are merely slow stop causing elections. */
  void steppedDown() {
    stepDownTicks = Math.min(MAX_STEP_DOWN_TICKS, 2 * stepDownTicks);
  }

  private int oldest() {
    return ages.values().stream().max(Comparator.naturalOrder()).orElse(0);
  }
}
