package io.pika.node.engine.scan;

import io.pika.node.engine.executor.CommandMemory;
import io.pika.node.engine.executor.Deletes;
import io.pika.node.engine.executor.SingleSlotRunner;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.replay.TaggedRun;
import io.pika.node.engine.spi.NotLeaderException;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.Tagged;
import io.pika.node.log.LogException;
import io.pika.node.store.Batch;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.SlotStatistics;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.KeyspaceCounters;
import io.pika.node.store.api.ScanPage;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.node.store.slot.SlotWalk;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.routing.PartlyDone;
import io.pika.proxy.routing.RouterOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What commands over a whole table do with the slots that are led here: slot by slot and page by page, so that no
 * lock is held for long. Blocks: call it on a bounded pool. The reply comes when what was seen is safe.
 */
public final class RangeExecutor {
  private static final Logger LOG = LoggerFactory.getLogger(RangeExecutor.class);
  /** Keys that are looked at under one hold of a slot's lock. */
  static final int PAGE_KEYS = 1000;
  /** What a thread does that others wait for: no walk over many slots, nor one that looks for where a cursor stands. */
  private static final int KEYS_AT_ONCE = 100;
  private static final int PAGES_AT_ONCE = 4;
  /** Memory of a key in a reply beside its bytes, about. */
  private static final int KEY_BYTES = 64;

  private static final Reply.Err TOO_MANY = Reply
      .error("TRYAGAIN too many compactions are queued on this node");

  private final SlotExecutor executor;
  private final long maxReplyBytes;
  private final TableScan scans;
  private final SlotStatistics statistics;
  private final ConfirmedRanges confirmed;

  /** @param maxReplyBytes of keys that {@link #keys} collects; more are refused */
  public RangeExecutor(SlotExecutor executor, long maxReplyBytes) {
    this.executor = executor;
    this.maxReplyBytes = maxReplyBytes;
    this.statistics = new SlotStatistics(executor.store());
    this.confirmed = new ConfirmedRanges(executor.oneSlot());
    this.scans = new TableScan(executor.store(), this::requireLed);
  }

  /** Replies with the count of keys. */
  public void count(RangeTask task) {
    answer(task, () -> {
      executor.oneSlot().awaitPrepared(task);
      return Reply.of(executor.store().keys(task.table(), task.from(), task.to()));
    });
  }

  /** Replies with the counts of keys, hits, misses and expired keys. */
  public void statistics(RangeTask task) {
    answer(task, () -> {
      KeyspaceCounters lookups = statistics.lookups(task.table(), task.from(), task.to());
      return Reply.array(Reply.of(executor.store().keys(task.table(), task.from(), task.to())),
          Reply.of(lookups.hits()), Reply.of(lookups.misses()), Reply.of(lookups.expiredKeys()),
          Reply.of(lookups.evictedKeys()));
    });
  }

  /** Replies with the count of keys that have a TTL, and the sum of their TTLs in seconds. */
  public void countExpiring(RangeTask task) {
    answer(task, () -> {
      SlotStatistics.Expiring expiring = statistics.expiring(task.table(), task.from(), task.to());
      return Reply.array(Reply.of(expiring.keys()), Reply.of(expiring.ttlSeconds()));
    });
  }

  public void resetStatistics(RangeTask task) {
    answer(task, () -> {
      statistics.reset(task.table(), task.from(), task.to());
      return Reply.EMPTY_ARRAY;
    });
  }

  /**
   * Runs work that tells how many bytes it holds, and charges them until its reply leaves. If the work has to
   * wait for memory, this returns, and the work starts again on the given threads.
   *
   * @param work answers the task that it is given; it must change nothing before it tells of bytes
   */
  public void charged(RangeTask task, Executor retries, BiConsumer<RangeTask, LongConsumer> work) {
    CommandMemory memory = executor.memoryFor(task.table());
    attempt(new RangeTask(task.table(), task.from(), task.to(), task.epoch(),
        memory.releasedAfter(task.reply()), task.tagged()), memory, retries, work);
  }

  private static void attempt(RangeTask task, CommandMemory memory, Executor retries,
      BiConsumer<RangeTask, LongConsumer> work) {
    try {
      work.accept(task, memory::require);
    } catch (TooMuchWorkException noMemory) {
      memory.await(() -> retries.execute(() -> attempt(task, memory, retries, work)), task.reply()::done);
    }
  }

  /** Replies with all live keys that the filter accepts. It is {@link #charged}. */
  public void keys(RangeTask task, KeyFilter filter, Executor retries) {
    charged(task, retries, (own, holds) -> collectKeys(own, filter, holds));
  }

  private void collectKeys(RangeTask task, KeyFilter filter, LongConsumer holds) {
    answer(task, () -> {
      EncodedKeys found = new EncodedKeys();
      long bytes = 0;
      try (SlotWalk walk = walk(task, task.from())) {
        for (int slot = walk.next(); slot >= 0; slot = walk.next()) {
          byte[] after = null;
          do {
            ScanPage page = page(task, slot, after, filter, PAGE_KEYS);
            for (byte[] key : page.keys()) {
              bytes += key.length + KEY_BYTES;
            }
            if (bytes > maxReplyBytes) {
              return RouterOptions.replyTooLong(maxReplyBytes);
            }
            found.add(page.keys());
            holds.accept(found.bytes());
            after = page.last();
          } while (after != null);
        }
      }
      return found.reply();
    });
  }

  /** Replies with the first keys of a range, see {@link OrderedPage#reply}. */
  public void ordered(RangeTask task, OrderedQuery query) {
    answer(task, () -> new OrderedScan(executor, task, query).run());
  }

  /** Replies with numbers of slots and their counts of keys, in turn; slots without keys are left out. */
  public void countBySlot(RangeTask task, int from, int to) {
    answer(task, () -> {
      executor.oneSlot().awaitPrepared(task);
      List<Reply> counts = new ArrayList<>();
      try (SlotWalk walk = executor.store().walk(task.table(), Math.max(from, task.from()),
          Math.min(to, task.to()))) {
        for (int slot = walk.next(); slot >= 0; slot = walk.next()) {
          long keys = executor.store().keys(task.table(), slot, slot);
          if (keys > 0) {
            counts.add(Reply.of(slot));
            counts.add(Reply.of(keys));
          }
        }
      }
      return Reply.array(counts);
    });
  }

  /** Has the files compacted, some time after the reply. */
  public void compact(RangeTask task) {
    answer(task,
        () -> executor.store().compact(task.table(), task.from(), task.to()) ? Reply.OK : TOO_MANY);
  }

  /** Replies with the counts of live keys of each type, and of those of them that will expire, in turn. */
  public void countByType(RangeTask task) {
    answer(task, () -> {
      TypeCounts counts = new TypeCounts();
      KeyRange all = new KeyRange(new byte[0], null, KeyRange.Order.UP);
      try (SlotWalk walk = walk(task, task.from())) {
        for (int slot = walk.next(); slot >= 0; slot = walk.next()) {
          KeyRange rest = all;
          for (byte[] next = count(task, slot, rest, counts); next != null; next = count(task, slot, rest,
              counts)) {
            rest = all.from(next);
          }
        }
      }
      return counts.reply();
    });
  }

  private byte @Nullable [] count(RangeTask task, int slot, KeyRange range, TypeCounts counts) {
    byte @Nullable [][] next = new byte @Nullable [1][];
    executor.oneSlot().run(task.table(), slot, task.epoch(), (batch, keys) -> {
      next[0] = keys.walk(range, PAGE_KEYS, counts::take);
      return true;
    });
    return next[0];
  }

  /** Deletes up to {@code limit} live keys that the filter accepts, page by page; replies with their count, or {@link PartlyDone}. */
  public void delete(RangeTask task, KeyFilter filter, long limit) {
    long[] left = {limit};
    change(task, Reply::of, (slot, deleted) -> {
      byte[] after = null;
      for (boolean more = left[0] > 0; more; more = left[0] > 0 && after != null) {
        awaitWrites(task);
        ScanPage page = deletePage(task, slot, after, filter, left[0]);
        deleted.accept(page.keys().size());
        left[0] -= page.keys().size();
        after = page.last();
      }
    });
  }

  private ScanPage deletePage(RangeTask task, int slot, byte @Nullable [] after, KeyFilter filter,
      long limit) {
    return executor.oneSlot().run(task.table(), slot, task.epoch(), Deletes.of((batch, keys) -> {
      ScanPage page = keys.scan(after, filter,
          new InternalKeys(batch, task.table(), slot).deletesPerRecord(PAGE_KEYS));
      List<byte[]> chosen = page.keys().stream().limit(limit).toList();
      CacheMissException.forEach(chosen, key -> {
        keys.delete(key);
        keys.announce('g', "del", key);
      });
      return new ScanPage(chosen, page.last(), page.looked());
    }));
  }

  /** Deletes all keys; replies OK, or {@link PartlyDone}. */
  public void flush(RangeTask task) {
    executor.replies().fence(task, executor.store().batch().nowMs());
    change(task, slots -> Reply.OK, (slot, cleared) -> {
      awaitWrites(task);
      executor.oneSlot().run(task.table(), slot, task.epoch(), Deletes.of((batch, keys) -> {
        clearOnce(task, batch, keys);
        return true;
      }));
      cleared.accept(1);
    });
  }

  private void clearOnce(RangeTask task, Batch batch, KeySpace keys) {
    Tagged request = task.tagged();
    if (request == null) {
      keys.clear();
      return;
    }
    TaggedRun run = executor.replies().begin(request, new Slot(task.table(), keys.slot()), task.epoch(),
        batch);
    if (run.isFenced()) {
      // The replay may be for other slots. If the gateway still waits for these, it asks again.
      throw new NotLeaderException(Verdict.NOT_LEADER);
    }
    Reply stored = run.recall();
    if (stored == null) {
      keys.clear();
      run.store(Reply.OK);
    } else if (stored instanceof Reply.Err error) {
      throw new RefusalException(error);
    } else {
      stored.release();
    }
  }

  private interface SlotChange {
    /** @param changes told of how many it has made, as soon as it has */
    void change(int slot, LongConsumer changes);
  }

  /**
   * Once something is changed, whatever stands in the way is met by whoever is asked for the rest.
   *
   * @param reply for a count of changes
   */
  private void change(RangeTask task, LongFunction<Reply> reply, SlotChange work) {
    long lease = executor.leadership().lease();
    long[] changes = {0};
    int next = task.from();
    int begun = next;
    long inFinishedSlots = 0;
    try (SlotWalk walk = walk(task, next)) {
      requireLed(task);
      confirmed.confirm(task);
      for (int withKeys = -1; next <= task.to(); next++) {
        if (withKeys < next) {
          withKeys = walk.next();
          withKeys = withKeys < 0 ? Integer.MAX_VALUE : withKeys;
        }
        requireLed(task, next);
        begun = next;
        if (next == withKeys) {
          executor.oneSlot().confirmInherited(task.table(), next, task.epoch());
          work.change(next, count -> changes[0] += count);
          inFinishedSlots = changes[0];
        }
      }
    } catch (RuntimeException e) {
      if (changes[0] == 0) {
        fail(task, e, lease);
      } else if (changes[0] > inFinishedSlots) {
        // Repeating a half-done slot would delete keys that were written again after their deletion.
        fail(task, interrupted(e), lease);
      } else {
        RangeTask done = new RangeTask(task.table(), task.from(), begun, task.epoch(), task.reply());
        executor.answers().tell(done, new PartlyDone(next, reply.apply(changes[0])).reply(), lease);
      }
      return;
    }
    executor.answers().tell(task, reply.apply(changes[0]), lease);
  }

  private static RuntimeException interrupted(RuntimeException cause) {
    String partly = "; only some of the matching keys were deleted";
    return switch (cause) {
      case NotLeaderException _ -> new RefusalException("IOERR a slot changed its leader" + partly);
      case RefusalException refused -> new RefusalException(refused.reply().text() + partly);
      default -> cause;
    };
  }

  /** Runs work under the lock of one of the task's slots, as {@link SingleSlotRunner#run} does. */
  public <T> T inSlot(RangeTask task, int slot, BiFunction<Batch, KeySpace, T> work) {
    return executor.oneSlot().run(task.table(), slot, task.epoch(), work::apply);
  }

  /** Not under a slot's lock. */
  private void awaitWrites(RangeTask task) {
    if (executor.followers().isBacklogged(task.table())) {
      executor.followers().awaitCommit(task.table());
    }
    requireWrites();
  }

  public void requireWrites() {
    Reply.Err noWrites = executor.whyNoWrites();
    if (noWrites != null) {
      throw new RefusalException(noWrites);
    }
  }

  /** Replies with some live key, or nil. */
  public void randomKey(RangeTask task, RandomGenerator random) {
    answer(task, () -> {
      int start = random.nextInt(task.from(), task.to() + 1);
      byte[] key = firstRandomKey(task, start, task.to(), random);
      return Reply.bulkOrNil(key == null ? firstRandomKey(task, task.from(), start - 1, random) : key);
    });
  }

  private byte @Nullable [] firstRandomKey(RangeTask task, int from, int to, RandomGenerator random) {
    try (SlotWalk walk = executor.store().walk(task.table(), from, to)) {
      for (int slot = walk.next(); slot >= 0; slot = walk.next()) {
        byte[][] key = new byte[1][];
        executor.oneSlot().run(task.table(), slot, task.epoch(), (batch, keys) -> {
          key[0] = keys.randomKey(keys.random(random));
          return true;
        });
        if (key[0] != null) {
          return key[0];
        }
      }
    }
    return null;
  }

  /**
   * Replies with a cursor and keys, see {@link TableScan}. It is {@link #charged}.
   *
   * @param query a new one for each attempt, because WITHTYPE keeps the keys that it has seen
   */
  public void scan(RangeTask task, Supplier<ScanQuery> query, Executor retries) {
    charged(task, retries, (own, holds) -> answerForSome(own, () -> collectPages(own, query.get(), holds)));
  }

  private Reply collectPages(RangeTask task, ScanQuery query, LongConsumer holds) {
    int overhead = query.types() == null ? KEY_BYTES : 2 * KEY_BYTES;
    long[] bytes = {0};
    return scans.run(task, query, (slot, after, accepts, limit) -> {
      ScanPage page = page(task, slot, after, accepts, limit);
      for (byte[] key : page.keys()) {
        bytes[0] += key.length + overhead;
      }
      holds.accept(bytes[0]);
      return page;
    });
  }

  /** The same, at once and on threads that others wait for. False: that is not possible now, and nothing was answered. */
  public boolean scanNow(RangeTask task, ScanQuery query) {
    if (query.count() > KEYS_AT_ONCE || executor.store().isDiskSlow() || confirmed.isPending(task)) {
      return false;
    }
    int[] pages = {0};
    try {
      answerForSome(task, () -> scans.run(task, query, (slot, after, accepts, limit) -> {
        if (limit > KEYS_AT_ONCE || ++pages[0] > PAGES_AT_ONCE) {
          throw new TooMuchWorkException();
        }
        ScanPage page = executor.oneSlot().readNow(task.table(), slot, task.epoch(),
            (batch, keys) -> {
              if (executor.oneSlot().isUnconfirmed(batch, task.table(), slot, task.epoch())) {
                throw new TooMuchWorkException();
              }
              return keys.scan(after, accepts, limit);
            });
        if (page == null) {
          throw new TooMuchWorkException();
        }
        return page;
      }));
      return true;
    } catch (TooMuchWorkException later) {
      return false;
    }
  }

  private ScanPage page(RangeTask task, int slot, byte @Nullable [] after, KeyFilter filter, int limit) {
    executor.oneSlot().confirmInherited(task.table(), slot, task.epoch());
    return executor.oneSlot().run(task.table(), slot, task.epoch(),
        (_, keys) -> new UnfilteredPage(keys, after, filter, limit)).filtered();
  }

  private SlotWalk walk(RangeTask task, int from) {
    return executor.store().walk(task.table(), from, task.to());
  }

  /** Forces this node's log to disk, whether it leads the slots or follows them. Replies with 1. */
  public void syncLog(RangeTask task) {
    try {
      executor.store().log().sync();
      task.reply().done(Reply.ONE);
    } catch (LogException e) {
      task.reply().done(SlotExecutor.misconf(e));
    }
  }

  /** Answers how many followers have all that there is now, as soon as there are so many, or all, or the time is up. */
  public void whenFollowed(RangeTask task, int followers, long timeoutMs) {
    try {
      requireLed(task);
    } catch (NotLeaderException e) {
      task.reply().refused(e.verdict());
      return;
    }
    executor.answers().count(task, followers, timeoutMs);
  }

  /** Slots without data are not looked into; but one may have gone to another node, or half of its keys to a new slot. */
  public void answer(RangeTask task, Supplier<Reply> work) {
    answerForSome(task, () -> {
      confirmInherited(task);
      Reply reply = work.get();
      for (int slot = task.from(); slot <= task.to(); slot++) {
        requireLed(task, slot);
      }
      return reply;
    });
  }

  private void confirmInherited(RangeTask task) {
    if (executor.oneSlot().mayNeedConfirmation(task.table(), task.from(), task.epoch())
        && !executor.oneSlot().mayLackDecisions(task)) {
      try (SlotWalk walk = walk(task, task.from())) {
        for (int slot = walk.next(); slot >= 0; slot = walk.next()) {
          executor.oneSlot().confirmInherited(task.table(), slot, task.epoch());
        }
      }
    }
  }

  private void answerForSome(RangeTask task, Supplier<Reply> work) {
    Reply reply;
    long lease = executor.leadership().lease();
    try {
      requireLed(task);
      confirmed.confirm(task);
      reply = work.get();
    } catch (RuntimeException e) {
      fail(task, e, lease);
      return;
    }
    executor.answers().tell(task, reply, lease);
  }

  private void fail(RangeTask task, RuntimeException failure, long lease) {
    switch (failure) {
      case NotLeaderException notLed -> task.reply().refused(notLed.verdict());
      case RefusalException refused -> task.reply().done(refused.reply());
      case TooMuchWorkException later -> throw later;
      case StoreException unread ->
        executor.answers().tell(task, SlotExecutor.unreadable("A table-wide command", unread), lease);
      default -> {
        LOG.error("Internal error in a table-wide command", failure);
        executor.answers().tell(task, SlotExecutor.INTERNAL, lease);
      }
    }
  }

  private void requireLed(RangeTask task) {
    requireLed(task, task.from());
    requireLed(task, task.to());
  }

  private void requireLed(RangeTask task, int slot) {
    Verdict verdict = executor.leadership().check(task.table(), slot, task.epoch());
    if (verdict != Verdict.LEADS) {
      throw new NotLeaderException(verdict);
    }
  }
}
