package io.pika.node.store;

import io.pika.core.memory.TenantMemory;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.engine.LongValueMemory;
import io.pika.node.store.engine.RemoteReader;
import io.pika.node.store.slot.DryRunReader;
import io.pika.node.store.slot.Fetcher;
import io.pika.node.store.slot.SlotState;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The remote data of commands that have missed the caches. Run them in a {@link #batch}; after a {@link CacheMissException}, undo them,
 * release the locks, {@link #fetch} and repeat. One thread at a time. See docs/internals/engine.md.
 */
public final class WorkingSet implements AutoCloseable {
  private static final int FETCHES_BEFORE_TIME_STOPS = 6;

  private final Store store;
  private final RemoteReader engine;
  private final Fetcher fetcher;
  private final LongValueMemory longValues;
  private final long seed = ThreadLocalRandom.current().nextLong();
  private long scriptTimeMs;

  /** The store must {@linkplain #isNeeded need} one. */
  public WorkingSet(Store store) {
    this(store, null, 0);
  }

  /** The same for a set that reserves long values in an account, unless the memory is null. */
  public WorkingSet(Store store, @Nullable TenantMemory memory, int account) {
    this.store = store;
    this.longValues = new LongValueMemory(memory, account);
    this.engine = (RemoteReader) store.engine();
    this.fetcher = new Fetcher(engine, store.slots().fetchLimits(), longValues);
  }

  /** Whether reads of this store can miss. */
  public static boolean isNeeded(Store store) {
    return store.slots().remote() != null;
  }

  /**
   * Repeats an attempt until it no longer misses. Blocks; the caller holds no lock.
   *
   * @param attempt takes its locks, then gets a batch, and undoes the batch if it throws
   */
  public static <T> T retry(Store store, Function<Supplier<Batch>, T> attempt) {
    if (!isNeeded(store)) {
      return attempt.apply(store::batch);
    }
    try (WorkingSet data = new WorkingSet(store)) {
      while (true) {
        try {
          return attempt.apply(data::batch);
        } catch (CacheMissException miss) {
          data.fetch();
        }
      }
    }
  }

  /** Begins an attempt on slots whose locks the caller holds. */
  public Batch batch() {
    fetcher.forgetMisses();
    Batch batch = store.batch();
    if (fetcher.fetches() <= FETCHES_BEFORE_TIME_STOPS) {
      scriptTimeMs = batch.nowMs();
    }
    batch.attempt(new Attempt(fetcher, seed, scriptTimeMs));
    return batch;
  }

  /**
   * Begins a batch on a private overlay of a slot. Its reads wait for their data and add it to this set. The caller holds no lock, and
   * never commits the batch.
   */
  public Batch unlockedDryRun(int table, int slot) {
    int stripe = store.locks().stripe(table, slot);
    Batch batch = batch();
    Objects.requireNonNull(batch.attempt()).beginDryRun();
    store.locks().lock(stripe);
    try {
      SlotState live = store.slots().state(table, slot);
      batch.addView(store.slots().overlay(live), new DryRunReader(store.locks(), engine, live, fetcher));
    } finally {
      store.locks().unlock(stripe);
    }
    return batch;
  }

  /** Whether the last attempt has left something to fetch. */
  public boolean hasMisses() {
    return fetcher.hasMisses();
  }

  /** Blocks. A failure is thrown by the next attempt, at the read that needs the data. */
  public void fetch() {
    fetcher.fetch();
  }

  /** A command has finished. The next one gets its own deadline. */
  public void nextCommand() {
    fetcher.nextCommand();
  }

  /** Whether it holds some of its tenant's memory for long values. */
  public boolean hasReservation() {
    return longValues.isReserved();
  }

  /** Whether it should not take on data for further commands. */
  public boolean isLarge() {
    return fetcher.isLarge();
  }

  @Override
  public void close() {
    fetcher.close();
  }
}
