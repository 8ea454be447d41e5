package io.pika.node.store;

import io.pika.node.store.api.KeyHead;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.KeyspaceCounters;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.KeyHash;
import io.pika.node.store.slot.SlotCursor;
import io.pika.node.store.slot.SlotState;
import io.pika.node.store.slot.SlotWalk;
import io.pika.node.store.slot.WorkMeter;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keyspace counters for INFO. Each slot keeps its own under its lock. They start at zero in each process. */
public final class SlotStatistics {
  private static final int PAGE_ENTRIES = 1_000;
  /** A compute node would download a longer expiry index after each wake. */
  private static final int MAX_REMOTE_PAGES = 50;
  /** Over a century; keeps the sum from overflowing. */
  private static final long MAX_TTL_SECONDS = 1L << 32;

  private final Store store;

  /**
   * Totals of the keys that have an expiry.
   *
   * @param ttlSeconds the sum over all keys; slightly low for keys whose expiry was postponed
   */
  public record Expiring(long keys, long ttlSeconds) {}

  public SlotStatistics(Store store) {
    this.store = store;
  }

  /** The caller holds the slot's lock. */
  public void countLookups(KeySpace keys, int hits, int misses) {
    if (!keys.isDryRun()) {
      store.slots().anyState(keys.table(), keys.slot()).counters().countLookups(hits, misses);
    }
  }

  /**
   * Sums the key lookups of a range of slots.
   *
   * @param to inclusive
   */
  public KeyspaceCounters lookups(int table, int from, int to) {
    long[] sums = new long[4];
    forEachLoaded(table, from, to, slot -> {
      KeyspaceCounters counters = slot.counters().snapshot();
      sums[0] += counters.hits();
      sums[1] += counters.misses();
      sums[2] += counters.expiredKeys();
      sums[3] += counters.evictedKeys();
    });
    return new KeyspaceCounters(sums[0], sums[1], sums[2], sums[3]);
  }

  public void countEvicted(int table, int slot, int keys) {
    forEachLoaded(table, slot, slot, state -> state.counters().countEvictedKeys(keys));
  }

  /** The hash by which {@link KeyAccesses} knows a key. */
  public static long hash(byte[] key) {
    return KeyHash.of(Layout.meta(key));
  }

  public void reset(int table, int from, int to) {
    forEachLoaded(table, from, to, state -> state.counters().reset());
  }

  private void forEachLoaded(int table, int from, int to, Consumer<SlotState> action) {
    for (int number = from; number <= to; number++) {
      SlotState slot = store.slots().loaded(table, number);
      if (slot != null) {
        int stripe = store.locks().stripe(table, number);
        store.locks().lock(stripe);
        try {
          action.accept(slot);
        } finally {
          store.locks().unlock(stripe);
        }
      }
    }
  }

  /** Walks the expiry index, releasing the slot's lock between pages. Linear in the number of expiring keys, but a compute node estimates a large number. */
  @SuppressWarnings("ThreadPriorityCheck") // The yield only lowers latency; correctness does not depend on it.
  public Expiring expiring(int table, int from, int to) {
    ExpiryWalk walk = new ExpiryWalk();
    long pagesLeft = WorkingSet.isNeeded(store) ? MAX_REMOTE_PAGES : Long.MAX_VALUE;
    try (SlotWalk slots = store.walk(table, from, to)) {
      for (int slot = slots.next(); slot >= 0; slot = slots.next()) {
        byte[] next = walk.page(table, slot, null);
        while (next != null) {
          if (--pagesLeft == 0) {
            return walk.extrapolate(new SlotSampler(store).heads(table, slot), store.keys(table, from, to));
          }
          // The slot's lock is not fair: let waiting commands take it.
          Thread.yield();
          next = walk.page(table, slot, next);
        }
      }
    }
    return new Expiring(walk.keys, walk.ttlSeconds);
  }

  private final class ExpiryWalk {
    private final long nowMs = store.nowMs();
    private long keys;
    private long ttlSeconds;

    /** Never less than what the walk has counted. */
    Expiring extrapolate(List<KeyHead> sample, long allKeys) {
      LongSummaryStatistics ttls = sample.stream().filter(KeyHead::expires)
          .mapToLong(head -> secondsUntil(head.expireAtMs())).summaryStatistics();
      long estimate = allKeys * ttls.getCount() / Math.max(1, sample.size());
      return estimate > keys
          ? new Expiring(estimate, (long) (ttls.getAverage() * (double) estimate))
          : new Expiring(keys, ttlSeconds);
    }

    private long secondsUntil(long atMs) {
      return Math.clamp(Math.ceilDiv(atMs - nowMs, 1000), 0, MAX_TTL_SECONDS);
    }

    /** Returns the start of the next page, or null at the end. */
    byte @Nullable [] page(int table, int slot, byte @Nullable [] start) {
      Expiring before = new Expiring(keys, ttlSeconds);
      return WorkingSet.retry(store, batches -> {
        keys = before.keys;
        ttlSeconds = before.ttlSeconds;
        return Optional.ofNullable(page(batches.get(), table, slot, start));
      }).orElse(null);
    }

    private byte @Nullable [] page(Batch batch, int table, int slot, byte @Nullable [] start) {
      int stripe = store.locks().stripe(table, slot);
      store.locks().lock(stripe);
      try {
        return store.slots().peek(table, slot).keys() == 0
            ? null
            : count(batch, store.slots().state(table, slot), start);
      } catch (TableGoneException gone) {
        return null;
      } finally {
        store.locks().unlock(stripe);
      }
    }

    private byte @Nullable [] count(Batch batch, SlotState slot, byte @Nullable [] start) {
      try (SlotCursor index = new SlotCursor(WorkMeter.unbounded(), slot, batch.reader(slot),
          Layout.EXPIRY_FROM,
          Layout.EXPIRY_TO)) {
        index.seek(start == null ? slot.firstExpiry(slot.epoch()) : start);
        for (int entries = 0; index.next(); entries++) {
          if (entries == PAGE_ENTRIES) {
            return index.key();
          }
          if (index.value().length > 0) {
            // A cleanup, not the expiry of a key.
            continue;
          }
          keys++;
          ttlSeconds += secondsUntil(Layout.dueOf(index.key()));
        }
        return null;
      }
    }
  }
}
