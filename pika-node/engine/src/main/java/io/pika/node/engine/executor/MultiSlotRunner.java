package io.pika.node.engine.executor;

import io.pika.core.model.Table;
import io.pika.node.engine.spi.LocalSlots;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.RunResult;
import io.pika.node.log.LogException;
import io.pika.node.store.Batch;
import io.pika.node.store.ColdKeys;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.Store;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.api.TooManyEffectsException;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.node.store.api.WatchStamp;
import io.pika.node.store.transaction.TransactionGate;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.routing.ReplySink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a transaction as one batch under the stripe locks of all its slots. The batch is one frame of the node log, which survives a crash
 * whole or not at all. Replicas follow and fail over slot by slot, so it takes only slots that have none.
 */
final class MultiSlotRunner implements LocalSlots {
  private static final int MAX_RUNS = 3;
  private static final @Nullable Reply[] NO_REPLIES = {};

  private final SlotExecutor executor;
  private final Store store;
  private final BlockedClients blocked;

  MultiSlotRunner(SlotExecutor executor, BlockedClients blocked) {
    this.executor = executor;
    this.store = executor.store();
    this.blocked = blocked;
  }

  @Override
  public boolean hasSlowReads() {
    return ColdKeys.takeLong(store, 1);
  }

  @Override
  public boolean run(Table table, Collection<Integer> slots, Function<LocalSlots.Access, Reply> transaction,
      ReplySink sink) {
    List<Integer> needed = new ArrayList<>(slots.isEmpty() ? List.of(0) : slots);
    for (int runs = 0; runs < MAX_RUNS && executor.room().isThere(); runs++) {
      StripeSet sorted = new StripeSet();
      needed.forEach(slot -> sorted.add(store.locks().stripe(table.id(), slot)));
      int[] stripes = sorted.takeAscending();
      if (executor.gates().lock(stripes) != StripeGates.OPEN) {
        return false;
      }
      Committed committed;
      try (Run run = new Run(table, stripes, needed)) {
        committed = run.commit(transaction);
      } catch (BusyStripeException busy) {
        continue;
      } catch (SlotLockedException | TooMuchWorkException | TooManyEffectsException | TableGoneException
          | StoreException | LogException declined) {
        return false;
      }
      answer(committed, sink);
      return true;
    }
    return false;
  }

  private void answer(Committed committed, ReplySink sink) {
    executor.tell(List.of(), committed.executed);
    executor.answers().whenLogged(committed.executed.position(), unknown -> {
      if (unknown != null) {
        committed.reply.release();
      }
      sink.reply(unknown == null ? committed.reply : unknown);
    });
  }

  private record Committed(Reply reply, Execution.Executed executed) {}

  /** Waiting for a stripe out of order could deadlock, so the next run locks it with the others. */
  private static final class BusyStripeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    BusyStripeException() {
      super(null, null, false, false);
    }
  }

  /** Takes over the locked stripes. */
  private final class Run implements LocalSlots.Access, AutoCloseable {
    private final Table table;
    private final List<Integer> needed;
    private final Batch batch = store.batch();
    private final BlockedClients.Turn turn = blocked.turn();
    private final BitSet admitted = new BitSet();
    private final BitSet written = new BitSet();
    private final int[] stripes;
    /** Stripes that were locked later, with the time at which they are read, so that a key that others saw expire does not reappear. */
    private final Map<Integer, Long> lateStripes = new HashMap<>();
    private boolean isLogged;

    Run(Table table, int[] stripes, List<Integer> needed) {
      this.table = table;
      this.stripes = stripes;
      this.needed = needed;
    }

    Committed commit(Function<LocalSlots.Access, Reply> transaction) throws LogException {
      long lease = executor.leadership().lease();
      batch.bound(SlotExecutor.STEPS_AT_ONCE);
      Reply reply = transaction.apply(this);
      if (turn.maySomebodyWait()) {
        batch.unbounded(() -> written.stream()
            .forEach(slot -> turn.serve(new BlockedClients.Place(table.id(), slot), epoch(slot), batch)));
      }
      long position = batch.commit();
      isLogged = true;
      return new Committed(reply,
          new Execution.Executed(NO_REPLIES, position, 0, RunResult.Stop.NO, batch.announcements(),
              turn.settle(),
              turn.unfinished(), lease, Map.of(), new BitSet(), null));
    }

    @Override
    public long nowMs() {
      return batch.nowMs();
    }

    @Override
    public boolean isTouched(int slot, byte[] key, WatchStamp stamp) {
      begin(slot);
      boolean touched = batch.isTouched(key, stamp);
      batch.end();
      return touched;
    }

    @Override
    public byte[] read(int slot, Function<KeySpace, byte[]> read) {
      begin(slot);
      Long lockedAtMs = lateStripes.get(store.locks().stripe(table.id(), slot));
      byte[] result = new InternalKeys(batch, table.id(), slot)
          .readAt(lockedAtMs == null ? nowMs() : lockedAtMs, read);
      batch.end();
      return result;
    }

    @Override
    public void work(int steps) {
      // The slots share the meter of their batch.
      batch.slot(table.id(), needed.getFirst()).work(steps);
    }

    @Override
    public void write(int slot, Consumer<KeySpace> writes) {
      KeySpace keys = begin(slot);
      if (!store.transactionGate().admits(table.id(), slot, TransactionGate.Step.DECIDE)) {
        throw new SlotLockedException();
      }
      batch.limit(Execution.EFFECT_BYTES);
      writes.accept(keys);
      batch.end();
      written.set(slot);
    }

    private KeySpace begin(int slot) {
      if (!admitted.get(slot)) {
        lock(slot);
        if (!isOnlyCopy(slot) || Execution.enter(batch, table.id(), slot, epoch(slot)) != Verdict.LEADS) {
          throw new SlotLockedException();
        }
        executor.locks().requireUnlocked(batch, table.id(), slot, epoch(slot));
        admitted.set(slot);
      }
      return batch.begin(table.id(), slot, epoch(slot));
    }

    private void lock(int slot) {
      int stripe = store.locks().stripe(table.id(), slot);
      if (Arrays.binarySearch(stripes, stripe) >= 0 || lateStripes.containsKey(stripe)) {
        return;
      }
      needed.add(slot);
      if (executor.gates().isClosed(stripe) || !store.locks().tryLock(stripe, 0)) {
        throw new BusyStripeException();
      }
      lateStripes.put(stripe, Math.max(nowMs(), store.nowMs()));
    }

    /** The table may be out of date, but the leadership and the followers are not. */
    private boolean isOnlyCopy(int slot) {
      return table.range(slot).replicas().size() == 1
          && executor.leadership().check(table.id(), slot, epoch(slot)) == Verdict.LEADS
          && !executor.leadership().needsLease(table.id(), slot)
          && !executor.followers().mustHave(table.id(), slot, Long.MAX_VALUE)
          && executor.followers().isWritable(table.id(), slot);
    }

    private long epoch(int slot) {
      return table.range(slot).epoch();
    }

    @Override
    public void close() {
      try {
        if (!isLogged) {
          batch.undo();
          turn.takeBack();
        }
      } finally {
        lateStripes.keySet().forEach(stripe -> store.locks().unlock(stripe));
        store.locks().unlock(stripes);
      }
    }
  }
}
