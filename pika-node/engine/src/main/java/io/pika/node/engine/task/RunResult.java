package io.pika.node.engine.task;

import java.util.List;

/**
 * What a call of {@code SlotExecutor.run(List, TaskOwner)} came to.
 *
 * @param taken how many tasks, with those that went away
 * @param away the last ones of them, if any
 */
public record RunResult(int taken, Stop stopped, List<SlotTask> away) {
  public static final RunResult NOTHING = new RunResult(0, Stop.NO, List.of());

  public static RunResult all(int tasks) {
    return new RunResult(tasks, Stop.NO, List.of());
  }

  public static RunResult away(List<SlotTask> tasks) {
    return new RunResult(tasks.size(), Stop.AWAY, tasks);
  }

  /** Why not all tasks of a call were taken. */
  public enum Stop {
    /** They were. */
    NO,
    /** The rest is for another call when somebody has fetched the replies. */
    REPLIES_LONG,
    /** The rest is for another call; others should have their turn before it. */
    TURN_OVER,
    /** The next task needs remote data. The executor handles this; callers never see it. */
    MISSED,
    /** A transaction has locked the next task's slot. The executor handles this too. */
    LOCKED,
    /** The rest is for another call when those that went away are back. */
    AWAY
  }
}
