package io.pika.node.engine.executor;

import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.NotLeaderException;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.BlockingCommand;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.engine.task.Slot;
import io.pika.node.log.LogException;
import io.pika.node.store.Batch;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.Store;
import io.pika.node.store.WorkingSet;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.node.store.transaction.TransactionKeys;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs something in one slot as a batch of its own: parts of commands over whole tables, and reads of copies. Any thread. */
public final class SingleSlotRunner {
  private final Store store;
  private final Leadership leadership;
  private final StripeGates gates;
  private final Followers followers;
  private final DelayedReplies answers;
  private final SlotLocks locks;
  private final EpochConfirmation confirmation;
  private final LockWaits waits;
  private final BlockedClientService blocked;

  /** What runs in the slot. */
  public interface SlotWork<T> {
    T run(Batch batch, KeySpace keys);
  }

  SingleSlotRunner(Store store, Leadership leadership, StripeGates gates, Followers followers,
      DelayedReplies answers, SlotLocks locks, LockWaits waits, BlockedClientService blocked) {
    this.blocked = blocked;
    this.locks = locks;
    this.confirmation = new EpochConfirmation(store, followers, locks);
    this.waits = waits;
    this.store = store;
    this.leadership = leadership;
    this.gates = gates;
    this.followers = followers;
    this.answers = answers;
  }

  /**
   * Runs something under the slot's lock, which it waits for, and logs what it changed. After a cache miss, the work is undone and repeated.
   *
   * @throws NotLeaderException this node does not lead the slot at that epoch
   * @throws RefusalException what it changed was refused and taken back, or a transaction has held the slot for too long
   */
  public <T> T run(int table, int slot, long epoch, SlotWork<T> work) {
    return waits.retry(new Slot(table, slot),
        () -> runIgnoringLock(table, slot, epoch, unlessLocked(epoch, work)));
  }

  /** Like {@link #run}, but does not wait for a transaction. The result is then empty, and a worker calls {@code retry} in its turn. */
  public <T> Optional<T> runOrDefer(int table, int slot, long epoch, SlotWork<T> work, Runnable retry) {
    try {
      return Optional.of(runIgnoringLock(table, slot, epoch, unlessLocked(epoch, work)));
    } catch (SlotLockedException locked) {
      waits.defer(new Slot(table, slot), retry);
      return Optional.empty();
    }
  }

  private <T> SlotWork<T> unlessLocked(long epoch, SlotWork<T> work) {
    SlotWork<T> checked = (batch, keys) -> {
      locks.requireUnlocked(batch, keys.table(), keys.slot(), epoch);
      return work.run(batch, keys);
    };
    return Deletes.isDelete(work) ? Deletes.of(checked) : checked;
  }

  /** Waits for the transactions that are prepared in these slots, since their clients may already have a reply. Throws as {@link #run} does. */
  public void awaitPrepared(RangeTask task) {
    if (!locks.isSharded(task.table())) {
      return;
    }
    if (!WorkingSet.isNeeded(store) && !store.transactionSlots().isComplete()) {
      store.findDue(task.table(), task.from(), task.to());
    }
    // A compute node serves before it has listed its slots for recovery.
    List<Integer> candidates = WorkingSet.isNeeded(store)
        ? IntStream.rangeClosed(task.from(), task.to()).boxed().toList()
        : store.transactionSlots().between(task.table(), task.from(), task.to());
    for (int slot : WorkingSet.retry(store, batches -> prepared(task, candidates, batches.get()))) {
      run(task.table(), slot, task.epoch(), (_, _) -> true);
    }
  }

  /** Collects the misses of all slots for one round of fetches. */
  private List<Integer> prepared(RangeTask task, List<Integer> slots, Batch batch) {
    List<Integer> prepared = new ArrayList<>();
    CacheMissException missed = null;
    for (int slot : slots) {
      int stripe = store.locks().stripe(task.table(), slot);
      store.locks().lock(stripe);
      try {
        requireLed(batch, task.table(), slot, task.epoch());
        if (locks.isPrepared(batch, new Slot(task.table(), slot), task.epoch())) {
          prepared.add(slot);
        }
      } catch (CacheMissException miss) {
        missed = miss;
      } finally {
        store.locks().unlock(stripe);
      }
    }
    if (missed != null) {
      throw missed;
    }
    return prepared;
  }

  /** Like {@link #run}, even while a transaction holds the slot. For diagnostics and internal rows. */
  public <T> T runIgnoringLock(int table, int slot, long epoch, SlotWork<T> work) {
    return WorkingSet.retry(store, batches -> attempt(table, slot, epoch, work, batches));
  }

  private <T> T attempt(int table, int slot, long epoch, SlotWork<T> work, Supplier<Batch> batches) {
    int[] stripes = {store.locks().stripe(table, slot)};
    store.locks().lockAfterWaiters(stripes[0]);
    try {
      Batch batch = batches.get();
      requireLed(batch, table, slot, epoch);
      T result = runAndCommit(table, slot, batch, batch.begin(table, slot, epoch), work);
      blocked.afterOwnBatch(table, slot, epoch);
      return result;
    } finally {
      store.locks().unlock(stripes);
    }
  }

  /** Whether replies from this slot may need {@link #confirmInherited}. */
  public boolean mayNeedConfirmation(int table, int slot, long epoch) {
    return confirmation.mayBeNeeded(table, slot, epoch);
  }

  /** Whether even the task's empty slots may need {@link #confirmInherited}. */
  public boolean mayLackDecisions(RangeTask task) {
    return mayNeedConfirmation(task.table(), task.from(), task.epoch())
        && confirmation.mayLackDecision(task.table(), task.epoch());
  }

  public boolean isUnconfirmed(Batch batch, int table, int slot, long epoch) {
    return confirmation.isNeeded(batch, table, slot, epoch);
  }

  /** Logs a record of this epoch if an election could still discard the slot's records, as {@link Execution} does for commands with keys. */
  public void confirmInherited(int table, int slot, long epoch) {
    if (!mayNeedConfirmation(table, slot, epoch)) {
      return;
    }
    int stripe = store.locks().stripe(table, slot);
    Batch batch = store.batch();
    store.locks().lock(stripe);
    try {
      requireLed(batch, table, slot, epoch);
      if (isUnconfirmed(batch, table, slot, epoch)) {
        batch.confirm(table, slot, epoch);
        batch.commit();
      }
    } catch (LogException e) {
      batch.undo();
      throw new RefusalException(SlotExecutor.misconf(e));
    } finally {
      store.locks().unlock(stripe);
    }
  }

  private void requireLed(Batch batch, int table, int slot, long epoch) {
    Verdict verdict = leadership.check(table, slot, epoch);
    verdict = verdict == Verdict.LEADS ? Execution.enter(batch, table, slot, epoch) : verdict;
    if (verdict != Verdict.LEADS) {
      throw new NotLeaderException(verdict);
    }
  }

  /**
   * Reads a copy of a slot that another node leads, and changes nothing.
   *
   * @param read a short one
   * @return null: that is not possible here now
   */
  public @Nullable Reply readCopy(int table, int slot, Request request, KeyHandler read) {
    try {
      return readNow(table, slot, batch -> batch.epoch(table, slot),
          (batch, keys) -> read.run(new Args(request, 1), keys));
    } catch (RefusalException refused) {
      return refused.reply();
    } catch (TableGoneException | StoreException notHere) {
      return null;
    }
  }

  /**
   * Reads in a slot that is led here, and changes nothing. For threads that others wait for.
   *
   * @param read a short one
   * @return null: that is not possible now without waiting
   * @throws NotLeaderException this node does not lead the slot at that epoch
   */
  public <T> @Nullable T readNow(int table, int slot, long epoch, SlotWork<T> read) {
    return readNow(table, slot, batch -> {
      requireLed(batch, table, slot, epoch);
      return epoch;
    }, unlessLocked(epoch, read));
  }

  private <T> @Nullable T readNow(int table, int slot, ToLongFunction<Batch> epoch, SlotWork<T> read) {
    int[] stripes = {store.locks().stripe(table, slot)};
    if (gates.lock(stripes) != StripeGates.OPEN) {
      return null;
    }
    try {
      Batch batch = store.batch();
      batch.bound(SlotExecutor.STEPS_AT_ONCE);
      KeySpace keys = batch.begin(table, slot, epoch.applyAsLong(batch));
      try {
        return read.run(batch, keys);
      } finally {
        batch.drop();
      }
    } catch (TooMuchWorkException | CacheMissException | SlotLockedException tooLong) {
      return null;
    } finally {
      store.locks().unlock(stripes);
    }
  }

  /**
   * Tries a blocking command without effects, whether or not the slot is still served. Waits for the slot's lock.
   *
   * @return the command with explicit stream ids if it finds nothing until the next write; otherwise null
   */
  public @Nullable Request ifBlocked(int table, int slot, Block park) {
    return WorkingSet.retry(store, batches -> Optional.ofNullable(ifBlocked(table, slot, park, batches)))
        .orElse(null);
  }

  private @Nullable Request ifBlocked(int table, int slot, Block park, Supplier<Batch> batches) {
    int stripe = store.locks().stripe(table, slot);
    store.locks().lock(stripe);
    Batch batch = batches.get();
    try {
      batch.bound(SlotExecutor.STEPS_AT_ONCE);
      KeySpace keys = batch.begin(table, slot, batch.epoch(table, slot));
      if (locks.isSharded(table)
          && new InternalKeys(batch, table, slot).get(TransactionKeys.prepared()) != null) {
        return null;
      }
      BlockingCommand waiting = park.parse(keys);
      Reply found = waiting.attempt(keys, waiting.keys());
      if (found != null) {
        found.release();
        return null;
      }
      // A stream that expires loses its groups and its last id without a write.
      boolean expires = waiting.keys().stream().map(keys::find)
          .anyMatch(entry -> entry != null && entry.expireAtMs() != 0);
      return expires || waiting.readyAtMs(keys) != BlockingCommand.NEVER
          ? null
          : waiting.exact(park.request());
    } catch (RefusalException | TooMuchWorkException | TableGoneException | StoreException unknown) {
      return null;
    } finally {
      try {
        batch.undo();
      } finally {
        store.locks().unlock(stripe);
      }
    }
  }

  private <T> T runAndCommit(int table, int slot, Batch batch, KeySpace keys, SlotWork<T> work) {
    boolean done = false;
    try {
      T result = work.run(batch, keys);
      Reply.Err tooFew = batch.end() ? followers.tooFew(table, slot) : null;
      if (tooFew != null && Deletes.isDelete(work)) {
        tooFew = followers.deleteRefusal(table, slot, tooFew);
      }
      if (tooFew != null) {
        throw new RefusalException(tooFew);
      }
      long position = batch.commit();
      done = true;
      answers.announce(table, slot, batch.announcements(), position);
      return result;
    } catch (LogException e) {
      throw new RefusalException(SlotExecutor.misconf(e));
    } finally {
      if (!done) {
        batch.undo();
      }
    }
  }
}
