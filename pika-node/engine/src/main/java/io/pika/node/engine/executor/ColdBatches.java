package io.pika.node.engine.executor;

/**
 * Predicts whether a batch of several clients will need the disk. Such a batch is taken apart again, and its keys are looked up twice.
 * Only a hint, so threads share it without a lock.
 */
final class ColdBatches {
  private static final int IN_A_ROW = 4;
  private static final int TRY_EVERY = 8;

  private int cold;

  boolean isLikelyCold() {
    if (cold < IN_A_ROW || cold >= IN_A_ROW + TRY_EVERY) {
      return false;
    }
    cold++;
    return true;
  }

  /** Returns its argument: how many tasks of a batch have run. */
  int ran(int tasks) {
    if (tasks == 0) {
      cold = Math.min(cold + 1, IN_A_ROW);
    } else if (cold != 0) {
      cold = 0;
    }
    return tasks;
  }
}
