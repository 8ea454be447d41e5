package io.pika.node.store;

import io.pika.node.store.api.Retry;
import io.pika.node.store.slot.Fetcher;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Ties a {@link Batch} to a {@link WorkingSet}. */
public final class Attempt implements Retry {
  private final Fetcher fetcher;
  private final long seed;
  private final long scriptTimeMs;
  private RandomGenerator random;
  private boolean dryRun;

  Attempt(Fetcher fetcher, long seed, long scriptTimeMs) {
    this.fetcher = fetcher;
    this.seed = seed;
    this.scriptTimeMs = scriptTimeMs;
    this.random = new SplittableRandom(seed);
  }

  Fetcher fetcher() {
    return fetcher;
  }

  /** Restarts the random numbers for a command, which is the same object in every attempt. */
  public void begin(Object command) {
    random = new SplittableRandom(seed + System.identityHashCode(command));
  }

  /** The batch's commands from here on will be dropped. */
  public void beginDryRun() {
    dryRun = true;
  }

  public void endDryRun() {
    dryRun = false;
  }

  /** Whether to fetch data for the commands behind the one that missed. */
  public boolean hasRoomToReadAhead() {
    return !fetcher.isLarge();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public long scriptTimeMs() {
    return scriptTimeMs;
  }

  @Override
  public boolean isDryRun() { return dryRun; }
}
