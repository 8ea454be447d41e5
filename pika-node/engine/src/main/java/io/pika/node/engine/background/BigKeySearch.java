package io.pika.node.engine.background;

import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.spi.NotLeaderException;
import io.pika.node.engine.task.Slot;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.slot.HeavyKeys;
import io.pika.node.store.slot.SlotWalk;
import io.pika.proxy.protocol.RefusalException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the big keys that were written before this process led their slots: what is written since tells of itself, see
 * {@link HeavyKeys}. It walks once over the keys of each slot that has some from before, page by page, and rests nineteen times as long
 * as it works: it takes a twentieth of one core, and of what one thread can read from the disk.
 */
public final class BigKeySearch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BigKeySearch.class);
  private static final int MOST_SLOTS = 1 << 14;
  /** Under one hold of a slot's lock. */
  private static final int PAGE_KEYS = 500;
  private static final long PAGE_BYTES = 64 << 10;
  /** Others have more to do when a node starts, or leaders change. */
  private static final long PAUSE_MS = 5_000;
  /** For slots that could not be looked at when their turn came. */
  private static final long AGAIN_MS = 600_000;
  /** On a compute node a page runs again after each cache miss. A slot that has outgrown the cache is not worth a download. */
  private static final int MAX_REPEATED_PAGES = 16;
  private static final int REST = 19;
  /** A request may wait this long for the core, and the search runs for minutes after a move. */
  private static final long WORK_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

  private final SlotExecutor executor;
  private final Supplier<Set<Integer>> tables;
  private final HeavyKeys heavy;
  /** The epochs at which slots were walked over. */
  private final Map<Slot, Long> searched = new HashMap<>();
  private final Semaphore due = new Semaphore(1);
  private final Thread thread;
  private long workedNanos;
  private int repeatedPages;

  public BigKeySearch(SlotExecutor executor) {
    this(executor, executor.store()::tables);
  }

  /** Searches only the given tables. */
  public BigKeySearch(SlotExecutor executor, Supplier<Set<Integer>> tables) {
    this.tables = tables;
    this.executor = executor;
    this.heavy = executor.store().heavyKeys();
    this.thread = Thread.ofPlatform().name("big-key-search").daemon().unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  /** Other slots may be led here now. */
  public void leadersChanged() {
    due.release();
  }

  private void run() {
    try {
      while (true) {
        boolean _ = due.tryAcquire(AGAIN_MS, TimeUnit.MILLISECONDS);
        TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        due.drainPermits();
        try {
          round();
        } catch (RuntimeException failure) {
          LOG.error("The search for big keys failed; will retry", failure);
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Over all slots that are led here and were not when it came by last. */
  void round() throws InterruptedException {
    searched.keySet().removeIf(slot -> executor.leadership().epoch(slot.table(), slot.slot()) == 0);
    for (int table : tables.get()) {
      for (int slot : slots(table)) {
        long epoch = executor.leadership().epoch(table, slot);
        Slot place = new Slot(table, slot);
        if (epoch != 0 && searched.getOrDefault(place, 0L) != epoch && search(place, epoch)) {
          searched.put(place, epoch);
        }
      }
    }
  }

  /** At once: a walk that stays open keeps files on the disk that are not needed any more. */
  private List<Integer> slots(int table) throws InterruptedException {
    long began = System.nanoTime();
    List<Integer> slots = new ArrayList<>();
    try (SlotWalk walk = executor.store().walk(table, 0, MOST_SLOTS - 1)) {
      for (int slot = walk.next(); slot >= 0; slot = walk.next()) {
        slots.add(slot);
      }
    }
    rest(System.nanoTime() - began);
    return slots;
  }

  /** False: it has to be tried again. */
  private boolean search(Slot place, long epoch) throws InterruptedException {
    KeyRange rest = new KeyRange(new byte[0], null, KeyRange.Order.UP);
    repeatedPages = 0;
    while (rest != null && repeatedPages < MAX_REPEATED_PAGES) {
      if (executor.isHeld(place.table(), place.slot())) {
        return false;
      }
      long began = System.nanoTime();
      try {
        rest = page(place, epoch, rest);
      } catch (NotLeaderException | RefusalException changed) {
        return false;
      } catch (StoreException e) {
        LOG.error("The search for big keys failed; will retry", e);
        return false;
      }
      rest(System.nanoTime() - began);
    }
    return true;
  }

  /** What is left of the range; null: nothing. */
  private @Nullable KeyRange page(Slot place, long epoch, KeyRange range) {
    byte @Nullable [][] next = new byte @Nullable [1][];
    long[] bytes = {0};
    repeatedPages--;
    executor.oneSlot().runIgnoringLock(place.table(), place.slot(), epoch, (batch, keys) -> {
      repeatedPages++;
      if (batch.isAllMadeHere(place.table(), place.slot(), epoch)) {
        return true;
      }
      next[0] = keys.walk(range, PAGE_KEYS, (key, entry) -> {
        if (bytes[0] > PAGE_BYTES) {
          return false;
        }
        bytes[0] += entry.value().length;
        heavy.found(place.table(), place.slot(), key, entry);
        return true;
      });
      return true;
    });
    return next[0] == null ? null : range.from(next[0]);
  }

  /** After short pieces of work not each time: nobody sleeps for microseconds. */
  private void rest(long nanos) throws InterruptedException {
    workedNanos += nanos;
    if (workedNanos > WORK_NANOS) {
      TimeUnit.NANOSECONDS.sleep(REST * workedNanos);
      workedNanos = 0;
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
