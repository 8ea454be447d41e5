package io.pika.node.coordinator;

import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.node.store.api.WrappedKeySpace;

/** Runs a procedure within its time limit. A short run also has bounded work, as on an event loop, so its scripts need no thread of their own. */
final class MeteredKeySpace extends WrappedKeySpace {
  private static final long SHORT_RUN_STEPS = 50_000;

  private final Runnable checkTime;
  private final RunLength length;
  private long stepsLeft = SHORT_RUN_STEPS;

  /** @param checkTime throws when the time is up */
  MeteredKeySpace(KeySpace keys, RunLength length, Runnable checkTime) {
    super(keys);
    this.length = length;
    this.checkTime = checkTime;
  }

  /** Every command of a MULTI or script begins with one. */
  @Override
  public KeySpace.Savepoint savepoint() {
    checkTime.run();
    return super.savepoint();
  }

  @Override
  public boolean isWorkBounded() { return length == RunLength.SHORT; }

  @Override
  public void work(int steps) {
    if (!isWorkBounded()) {
      checkTime.run();
      return;
    }
    stepsLeft -= steps;
    if (stepsLeft < 0) {
      throw new TooMuchWorkException();
    }
  }
}
