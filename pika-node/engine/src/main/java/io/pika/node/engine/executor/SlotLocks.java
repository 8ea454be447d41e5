package io.pika.node.engine.executor;

import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.engine.task.Unblock;
import io.pika.node.store.Batch;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.Store;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.transaction.TransactionGate;
import io.pika.node.store.transaction.TransactionKeys;
import io.pika.node.transaction.participant.LockQueue;
import io.pika.node.transaction.participant.Participant;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.MessageCodec;
import io.pika.node.transaction.protocol.PreparedRow;
import io.pika.node.transaction.protocol.TransactionId;
import io.pika.proxy.protocol.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lock table of cross-slot transactions: a {@link Participant} for each slot that is locked or was a moment ago. A slot's prepared row is
 * read once per epoch, before its first command, so a new leader needs no other recovery step.
 *
 * <p>Methods that take a batch run under the slot's stripe lock. The others are thread-safe. A timer thread runs while the table has entries.
 */
public final class SlotLocks {
  private static final Logger LOG = LoggerFactory.getLogger(SlotLocks.class);
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Store store;
  private final Leadership leadership;
  private final Map<Slot, Entry> entries = new ConcurrentHashMap<>();
  private final AtomicLong tokens = new AtomicLong(ThreadLocalRandom.current().nextLong());
  private final AtomicBoolean ticking = new AtomicBoolean();
  private volatile IntPredicate sharded = _ -> false;
  private volatile LongSupplier nanoTime = System::nanoTime;
  private volatile LongSupplier extensionMs = () -> 0;
  private volatile boolean stopped;

  private record Entry(long epoch, Participant participant) {}

  SlotLocks(Store store, Leadership leadership) {
    this.store = store;
    this.leadership = leadership;
  }

  /**
   * Called before the node serves.
   *
   * @param isSharded whether a table has several slots, and so may hold transaction rows whatever its current mode
   */
  public void configure(IntPredicate isSharded, LongSupplier clock) {
    configure(isSharded, clock, () -> 0);
  }

  /** The extension gives a holder that is short of CPU time longer before its lock expires or its transaction is in doubt. */
  public void configure(IntPredicate isSharded, LongSupplier clock, LongSupplier timeoutExtensionMs) {
    extensionMs = timeoutExtensionMs;
    sharded = isSharded;
    nanoTime = clock;
  }

  public boolean isSharded(int table) {
    return sharded.test(table);
  }

  long extensionMs() {
    return extensionMs.getAsLong();
  }

  long clockMs() {
    return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
  }

  /** A hot path. The first call of an epoch reads the store, which may fail or miss the cache. */
  public boolean isLocked(Batch batch, int table, int slot, long epoch) {
    if (!InternalKeys.isLockLoaded(batch, table, slot, epoch)) {
      load(batch, new Slot(table, slot), epoch);
    }
    Entry entry = entries.isEmpty() ? null : entries.get(new Slot(table, slot));
    return entry != null && entry.participant.isLocked();
  }

  /** False also if the prepared row cannot be read now. A miss is added to the batch's working set. */
  boolean isKnownUnlocked(Batch batch, int table, int slot, long epoch) {
    try {
      return !isLocked(batch, table, slot, epoch);
    } catch (CacheMissException | StoreException | TableGoneException unknown) {
      return false;
    }
  }

  boolean isPrepared(Batch batch, Slot slot, long epoch) {
    return isLocked(batch, slot.table(), slot.slot(), epoch) && participant(slot, epoch).isPrepared();
  }

  void requireUnlocked(Batch batch, int table, int slot, long epoch) {
    if (isLocked(batch, table, slot, epoch)) {
      throw new SlotLockedException();
    }
  }

  private void load(Batch batch, Slot slot, long epoch) {
    InternalKeys keys = new InternalKeys(batch, slot.table(), slot.slot());
    byte[] row = keys.index() > 0 && isSharded(slot.table()) ? keys.get(TransactionKeys.prepared()) : null;
    if (row != null || entries.containsKey(slot)) {
      try {
        participant(slot, epoch).recover(row);
      } catch (IllegalArgumentException e) {
        throw new StoreException(StoreException.Kind.DAMAGED,
            "the prepared transaction of " + slot + " is unreadable", e);
      }
    }
    keys.markLockLoaded(epoch);
  }

  /** The participant outlives an epoch, because tasks wait in its queue. */
  private Participant participant(Slot slot, long epoch) {
    Entry entry = entries.get(slot);
    if (entry == null || entry.epoch != epoch) {
      entry = new Entry(epoch, entry == null ? new Participant(tokens::incrementAndGet) : entry.participant);
      entries.put(slot, entry);
      if (ticking.compareAndSet(false, true)) {
        Thread.ofVirtual().name("slot-locks").start(this::tickUntilEmpty);
      }
    }
    return entry.participant;
  }

  /** Whether a backup or a merge refuses the task for the moment. Called under the slot's stripe lock. */
  boolean isPaused(SlotTask task) {
    if (!(task.job() instanceof TransactionStep(Message message))) {
      return false;
    }
    TransactionGate.Step step = switch (message) {
      case Message.Prepare _ -> TransactionGate.Step.PREPARE;
      case Message.Decide _ -> TransactionGate.Step.DECIDE;
      case Message.Commit _ -> TransactionGate.Step.COMMIT;
      case Message.Lock _,Message.Read _,Message.Release _,Message.Abort _,Message.Resolve _,Message.Forget _ ->
        null;
    };
    return step != null && !store.transactionGate().admits(task.table(), task.slot(), step);
  }

  /** Whether the task must wait in its slot's queue. It reads as {@link #isLocked} does. */
  boolean blocks(SlotTask task, Batch batch) {
    if (task.job() instanceof Unblock) {
      return false;
    }
    boolean locked = isLocked(batch, task.table(), task.slot(), task.epoch());
    if (task.job() instanceof TransactionStep(Message message)) {
      return message instanceof Message.Lock lock && lock.waitMs() > 0
          && !participant(Slot.of(task), task.epoch()).admits(lock.id());
    }
    return locked;
  }

  /** Runs within the batch's current command, after {@link #blocks}. */
  Reply handle(SlotTask task, Message message, Batch batch) {
    if (message instanceof Message.Commit) {
      // PREPARE has checked the limit. The margin covers deletes that are now logged in another form.
      batch.limit(2 * Execution.EFFECT_BYTES);
    }
    return MessageCodec.reply(
        participant(Slot.of(task), task.epoch()).handle(message, new BatchStorage(batch, task), clockMs()));
  }

  /** Wakes the waiters of slots that these tasks may have unlocked. The caller holds no stripe lock. */
  void afterBatch(List<SlotTask> tasks) {
    if (entries.isEmpty()) {
      return;
    }
    for (SlotTask task : tasks) {
      if (task.job() instanceof TransactionStep(Message message)) {
        LockQueue queue = queue(Slot.of(task));
        if (message instanceof Message.Abort(TransactionId id)) {
          queue.cancel(id::equals);
        }
        queue.advance();
      }
    }
  }

  /** A slot without an entry gets a queue that wakes its waiters at once. */
  LockQueue queue(Slot slot) {
    Entry entry = entries.get(slot);
    return (entry == null ? new Participant(tokens::incrementAndGet) : entry.participant).queue();
  }

  /** The prepared transactions whose outcome is overdue. */
  public Map<Slot, PreparedRow> inDoubt() {
    Map<Slot, PreparedRow> found = new HashMap<>();
    long clockMs = clockMs();
    entries
        .forEach((slot, entry) -> entry.participant.inDoubt(clockMs - extensionMs())
            .ifPresent(row -> found.put(slot, row)));
    return found;
  }

  public long lockedSlots() {
    return entries.values().stream().filter(entry -> entry.participant.isLocked()).count();
  }

  /** Commands and transactions in the slots' queues. */
  public int waiting() {
    return entries.values().stream().mapToInt(entry -> entry.participant.queue().size()).sum();
  }

  /** Called before the store closes, because an expiring lock would run its waiters. */
  public synchronized void stop() {
    stopped = true;
  }

  private void tickUntilEmpty() {
    do {
      LockSupport.parkNanos(TICK_NANOS);
      try {
        tick();
      } catch (RuntimeException | Error bug) {
        LOG.error("Internal error while expiring transaction locks", bug);
      }
      ticking.set(false);
    } while (!stopped && !entries.isEmpty() && ticking.compareAndSet(false, true));
  }

  /** Expires locks and waiters, and drops the entries of slots that are idle or no longer led here. */
  synchronized void tick() {
    if (stopped) {
      return;
    }
    long clockMs = clockMs();
    entries.forEach((slot, entry) -> {
      LockQueue queue = entry.participant.queue();
      // Each queued request of a dead coordinator would hold the slot for another timeout.
      expire(slot, clockMs).ifPresent(silent -> queue.cancel(id -> id.coordinator() == silent.coordinator()));
      queue.expire(clockMs);
    });
  }

  /** Returns the holder of an expired lock. A busy stripe is left for the next tick. */
  private Optional<TransactionId> expire(Slot slot, long clockMs) {
    int stripe = store.locks().stripe(slot.table(), slot.slot());
    if (!store.locks().tryLock(stripe, 0)) {
      return Optional.empty();
    }
    try {
      Entry entry = entries.get(slot);
      if (entry == null) {
        return Optional.empty();
      }
      Participant participant = entry.participant;
      if (leadership.check(slot.table(), slot.slot(), entry.epoch) != Verdict.LEADS) {
        // The slot may be served again at this epoch, after a lapse of the lease.
        InternalKeys.unloadLock(store, slot.table(), slot.slot());
        participant.recover(null);
      }
      Optional<TransactionId> holder = participant.holder();
      if (holder.isEmpty() && participant.queue().size() == 0) {
        entries.remove(slot);
      }
      return participant.expire(clockMs - extensionMs()) ? holder : Optional.empty();
    } finally {
      store.locks().unlock(stripe);
    }
  }
}
