package io.pika.node.engine.executor;

import io.pika.node.engine.replay.ReplyLog;
import io.pika.node.engine.replay.RequestRun;
import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.BlockingCommand;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.RunResult.Stop;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Tagged;
import io.pika.node.engine.task.Transaction;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.engine.task.Unblock;
import io.pika.node.engine.task.Watch;
import io.pika.node.log.LogException;
import io.pika.node.store.Attempt;
import io.pika.node.store.Batch;
import io.pika.node.store.ColdKeys;
import io.pika.node.store.Prefetch;
import io.pika.node.store.Store;
import io.pika.node.store.WorkingSet;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.Notification;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import io.pika.node.store.api.TooManyEffectsException;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplySize;
import io.pika.proxy.routing.RouteErrors;
import io.pika.proxy.routing.RouterOptions;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs tasks under the locks of their slots, which the caller holds: in order, as one batch of the store. */
final class Execution {
  private static final Logger LOG = LoggerFactory.getLogger(Execution.class);

  /**
   * Of the effects of one command or transaction: they are held in memory several times over until they are written. One value alone may be
   * longer.
   */
  static final long EFFECT_BYTES = Math.clamp(Runtime.getRuntime().maxMemory() / 8, 64L << 20,
      256L << 20);
  private static final Reply.Err CHANGES_TOO_MUCH = Reply.error(
      "ERR this command changes more than " + EFFECT_BYTES + " bytes; nothing was changed");

  /** Operands and results are made of the rows that a command touches, but it holds no more of them than the reply limit. */
  private static final long MAX_RESULT_BYTES = RouterOptions.DEFAULTS.maxReplyBytes();
  /** An effect is in the record, the write buffer and the undo list. */
  private static final int EFFECT_COPIES = 3;
  private static final BitSet NONE = new BitSet();
  private static final @Nullable Reply[] NO_REPLIES = {};
  /** With fewer there is little to wait for together. */
  private static final int LEAST_PREFETCHED = 4;

  private final Store store;
  private final Leadership leadership;
  private final Followers followers;
  private final BlockedClients parking;
  private final ReplyLog replyLog;
  private final SlotLocks locks;
  private final WriteAdmission room;
  private final EpochConfirmation confirmation;

  Execution(Store store, Leadership leadership, Followers followers, BlockedClients parking,
      ReplyLog replyLog, SlotLocks locks, WriteAdmission room) {
    this.room = room;
    this.locks = locks;
    this.confirmation = new EpochConfirmation(store, followers, locks);
    this.replyLog = replyLog;
    this.store = store;
    this.leadership = leadership;
    this.followers = followers;
    this.parking = parking;
  }

  /**
   * What a piece came to.
   *
   * @param replies null: its task was refused, or not taken
   * @param position what to wait for
   * @param taken how many of its tasks were executed or refused
   * @param stopped why not all
   * @param announcements what is to be told then
   * @param served who had waited and waits no more
   * @param unfinished slots, with their epochs, where more may be served
   * @param lease of before it was run
   * @param mustBeKept slots of which followers must have all records up to a position of the log before anything is told of them
   * @param refusals the replies which say that nothing was done, and wait for no follower
   * @param cold nothing was run: this is to be read from the disk before
   */
  record Executed(@Nullable Reply[] replies, long position, int taken, Stop stopped,
      List<Notification> announcements, List<BlockedClients.Waiter> served,
      Map<BlockedClients.Place, Long> unfinished,
      long lease, Map<Slot, Long> mustBeKept, BitSet refusals, @Nullable ColdKeys cold) {
    static Executed nothing(ColdKeys cold) {
      return new Executed(NO_REPLIES, 0, 0, Stop.NO, List.of(), List.of(), Map.of(), 0, Map.of(), NONE, cold);
    }

    static Executed of(@Nullable Reply[] replies, long lease) {
      return new Executed(replies, 0, replies.length, Stop.NO, List.of(), List.of(), Map.of(), lease,
          Map.of(), NONE, null);
    }
  }

  /** Whatever goes wrong, each task that is taken has a reply or its slot is refused. */
  Executed execute(List<SlotTask> tasks, Map<Slot, Verdict> refused, Reply.@Nullable Err noWrites,
      long steps, @Nullable WorkingSet data, @Nullable CommandMemory memory) {
    @Nullable Reply[] replies = new @Nullable Reply[tasks.size()];
    long lease = leadership.lease();
    try {
      checkLeadership(tasks, refused);
      Batch batch = data == null ? store.batch() : data.batch();
      if (memory != null) {
        LongConsumer holds = data != null && data.hasReservation() ? memory::count : memory::require;
        batch.watchRows(touchedBytes -> holds
            .accept(Math.min(touchedBytes, MAX_RESULT_BYTES) + EFFECT_COPIES * batch.effectBytes()));
      }
      return execute(tasks, refused, replies, noWrites, steps, lease, batch);
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError bug) {
      LOG.error("Internal error in a batch of commands", bug);
      forget(replies);
      Arrays.fill(replies, SlotExecutor.INTERNAL);
      return Executed.of(replies, lease);
    }
  }

  private Executed execute(List<SlotTask> tasks, Map<Slot, Verdict> refused, @Nullable Reply[] replies,
      Reply.@Nullable Err noWrites, long steps, long lease, Batch batch) {
    BlockedClients.Turn turn = parking.turn();
    BitSet refusals = new BitSet();
    boolean done = false;
    try {
      batch.bound(steps);
      batch.expect(tasks.size(), requestBytes(tasks));
      // Tasks that are back from the disk readers have been prefetched already.
      ColdKeys cold = tasks.getFirst().waits() ? null : prefetch(tasks, refused, batch);
      if (cold != null) {
        return Executed.nothing(cold);
      }
      RunResult ran = runAll(tasks, refused, replies, batch, turn, noWrites, refusals);
      if (ran.stopped() == Stop.MISSED) {
        // An event loop gets new steps for the dry runs, but a worker's time limit goes on.
        if (steps > 0) {
          batch.bound(steps);
        }
        ran = collectMisses(tasks, refused, ran, batch, turn);
      }
      if (noWrites == null && followers.areAsked()) {
        confirmInherited(tasks, replies, batch);
      }
      long position;
      try {
        position = batch.commit();
      } catch (LogException e) {
        batch.undo();
        turn.takeBack();
        batch.bound(steps);
        ran = runAll(tasks, refused, replies, batch, turn, SlotExecutor.misconf(e), refusals);
        position = batch.seen();
      }
      done = true;
      return new Executed(replies, position, ran.taken(), ran.stopped(), batch.announcements(), turn.settle(),
          turn.unfinished(), lease, mustBeKept(batch), refusals, null);
    } finally {
      if (!done) {
        batch.undo();
        turn.takeBack();
      }
    }
  }

  /** Makes the replies wait for a record of this epoch, where {@link EpochConfirmation} asks for one. */
  private void confirmInherited(List<SlotTask> tasks, @Nullable Reply[] replies, Batch batch) {
    for (int i = 0; i < replies.length; i++) {
      SlotTask task = tasks.get(i);
      if (replies[i] != null && confirmation.isNeeded(batch, task)) {
        batch.confirm(task.table(), task.slot(), task.epoch());
      }
    }
  }

  private RunResult collectMisses(List<SlotTask> tasks, Map<Slot, Verdict> refused, RunResult ran,
      Batch batch, BlockedClients.Turn turn) {
    Attempt attempt = batch.attempt();
    if (attempt == null) {
      return ran;
    }
    List<SlotTask> rest = MissRetries.pipeline(tasks.subList(ran.taken(), tasks.size()), refused);
    rest.forEach(task -> locks.isKnownUnlocked(batch, task.table(), task.slot(), task.epoch()));
    boolean isShort = DryRuns.collectMisses(rest, batch, attempt);
    rest.forEach(turn::forgetWrites);
    return isShort ? ran : new RunResult(ran.taken(), Stop.TURN_OVER, List.of());
  }

  /** Most of what short commands take is waiting for memory. */
  private @Nullable ColdKeys prefetch(List<SlotTask> tasks, Map<Slot, Verdict> refused, Batch batch) {
    if (tasks.size() < LEAST_PREFETCHED && !ColdKeys.takeLong(store, 1) || !refused.isEmpty()) {
      return null;
    }
    try {
      Prefetch prefetch = batch.prefetch(tasks.size());
      KeyLookup.Keys keys = prefetch::add;
      for (SlotTask task : tasks) {
        KeyLookup.tell(task, batch.mayMiss(), keys);
      }
      return prefetch.run();
    } catch (TableGoneException | StoreException e) {
      // The commands of that slot will find out, and answer it.
      return null;
    }
  }

  private static long requestBytes(List<SlotTask> tasks) {
    long bytes = 0;
    for (SlotTask task : tasks) {
      bytes += task.request().rawLength();
    }
    return bytes;
  }

  /** Goes on serving who waits in a slot for what is there. If that cannot be now, the slot's next command goes on. */
  Executed serveWaiting(BlockedClients.Place place, long epoch, Reply.@Nullable Err noWrites, Batch batch) {
    parking.goesOnNow(place);
    BlockedClients.Turn turn = parking.turn();
    @Nullable Reply[] none = {};
    long lease = leadership.lease();
    boolean done = false;
    try {
      if (noWrites == null && followers.tooFew(place.table(), place.slot()) == null
          && leadership.check(place.table(), place.slot(), epoch) == Verdict.LEADS
          && enter(batch, place.table(), place.slot(), epoch) == Verdict.LEADS) {
        locks.requireUnlocked(batch, place.table(), place.slot(), epoch);
        turn.serve(place, epoch, batch);
      }
      long position = batch.commit();
      done = true;
      return new Executed(none, position, 0, Stop.NO, batch.announcements(), turn.settle(),
          turn.unfinished(), lease, mustBeKept(batch), NONE, null);
    } catch (LogException e) {
      LOG.error("Cannot serve blocked clients: {}", e.getMessage());
      return Executed.of(none, lease);
    } finally {
      if (!done) {
        batch.undo();
        turn.takeBack();
      }
    }
  }

  private Map<Slot, Long> mustBeKept(Batch batch) {
    if (!followers.areAsked()) {
      return Map.of();
    }
    Map<Slot, Long> positions = new HashMap<>();
    batch.forEachSlot((table, slot, position) -> {
      if (followers.mustHave(table, slot, position)) {
        positions.put(new Slot(table, slot), position);
      }
    });
    return positions;
  }

  private Reply.@Nullable Err tooFewFollowers(SlotTask task) {
    if (!followers.areAsked() || !SlotExecutor.mayWrite(task)) {
      return null;
    }
    Reply.Err tooFew = followers.tooFew(task.table(), task.slot());
    if (tooFew != null && Deletes.isDelete(task)) {
      tooFew = followers.deleteRefusal(task.table(), task.slot(), tooFew);
    }
    return tooFew == null ? null : SlotExecutor.refusal(task, tooFew);
  }

  /** Takes all, unless the replies grow too long or it is too much work. */
  private RunResult runAll(List<SlotTask> tasks, Map<Slot, Verdict> refused, @Nullable Reply[] replies,
      Batch batch, BlockedClients.Turn turn, Reply.@Nullable Err noWrites, BitSet refusals) {
    forget(replies);
    refusals.clear();
    long bytes = 0;
    for (int i = 0; i < tasks.size(); i++) {
      if (bytes > SlotExecutor.MAX_REPLY_BYTES) {
        return new RunResult(i, Stop.REPLIES_LONG, List.of());
      }
      SlotTask task = tasks.get(i);
      if (SlotExecutor.isRefused(task, refused)) {
        continue;
      }
      Verdict verdict = locks.isPaused(task)
          ? Verdict.NOT_LEADER
          : enter(batch, task.table(), task.slot(), task.epoch());
      if (verdict != Verdict.LEADS) {
        refused.put(Slot.of(task), verdict);
        continue;
      }
      Reply.Err refusal = noWrites == null ? tooFewFollowers(task) : SlotExecutor.refusal(task, noWrites);
      // Where that record cannot be written, nothing may be read either.
      boolean mayRead = noWrites == null || task.job() instanceof Unblock
          || !confirmation.isNeeded(batch, task);
      try {
        replies[i] = mayRead ? runOnce(task, batch, turn, refusal) : refusal;
      } catch (SlotLockedException e) {
        return new RunResult(i, Stop.LOCKED, List.of());
      } catch (TooMuchWorkException e) {
        return new RunResult(i, Stop.TURN_OVER, List.of());
      } catch (CacheMissException e) {
        return new RunResult(i, Stop.MISSED, List.of());
      }
      if (refusal == null && turn.maySomebodyWait()
          && locks.isKnownUnlocked(batch, task.table(), task.slot(), task.epoch())) {
        try {
          batch.unbounded(() -> turn.serve(task, batch));
        } catch (CacheMissException e) {
          // A write and the clients that it unblocks are one step, so the write waits too. Only the whole batch can be undone by now.
          batch.undo();
          turn.takeBack();
          RunResult before = runAll(tasks.subList(0, i), refused, replies, batch, turn, noWrites, refusals);
          return before.stopped() == Stop.NO ? new RunResult(i, Stop.MISSED, List.of()) : before;
        }
      }
      if (replies[i] == refusal) {
        refusals.set(i);
      }
      bytes += ReplySize.of(replies[i]);
    }
    return RunResult.all(tasks.size());
  }

  /** Those of a try that has not come to anything. */
  private static void forget(@Nullable Reply[] replies) {
    for (int i = 0; i < replies.length; i++) {
      Reply reply = replies[i];
      if (reply != null) {
        reply.release();
      }
      replies[i] = null;
    }
  }

  /** Whether the store too agrees: its newest record may know a higher epoch than the topology. */
  static Verdict enter(Batch batch, int table, int slot, long epoch) {
    try {
      return batch.epoch(table, slot) > epoch ? Verdict.WRONG_EPOCH : Verdict.LEADS;
    } catch (TableGoneException e) {
      return Verdict.UNKNOWN_TABLE;
    }
  }

  /** Runs a task, unless another attempt of its request has. */
  private Reply runOnce(SlotTask task, Batch batch, BlockedClients.Turn turn, Reply.@Nullable Err refusal) {
    try {
      if (locks.blocks(task, batch)) {
        throw new SlotLockedException();
      }
    } catch (StoreException e) {
      return replyLog.reject(task, SlotExecutor.unreadable(task.request(), e), batch.nowMs());
    }
    RequestRun tagged = replyLog.begin(task, batch);
    if (tagged == null) {
      return runOne(task, batch, turn, refusal, null);
    }
    if (tagged.isFenced()) {
      return Tagged.SKIPPED;
    }
    Reply stored;
    try {
      stored = tagged.recall();
    } catch (StoreException e) {
      return RouteErrors.notReplayed(SlotExecutor.unreadable(task.request(), e));
    }
    Reply reply = stored == null ? runOne(task, batch, turn, refusal, tagged) : stored;
    tagged.finish(reply);
    if (task.job() instanceof Block block && task.isReplay()) {
      // The first attempt may still wait here, for a connection that the gateway has given up.
      turn.unpark(task, block.ticket());
    }
    return reply;
  }

  /** @param refusal what is answered if it would change anything; null: it may */
  private Reply runOne(SlotTask task, Batch batch, BlockedClients.Turn turn, Reply.@Nullable Err refusal,
      @Nullable RequestRun tagged) {
    KeySpace keys = batch.begin(task.table(), task.slot(), task.epoch(), task.frame());
    batch.limit(EFFECT_BYTES);
    Attempt attempt = batch.attempt();
    if (attempt != null) {
      attempt.begin(task.request());
    }
    boolean kept = false;
    try {
      Reply reply = runJob(task, batch, turn, keys, refusal);
      // Locks are taken and released even while writes are refused.
      if (refusal == null || (task.job() instanceof TransactionStep && !batch.savepoint().changed())) {
        if (tagged != null && reply != BlockedClients.PARKED) {
          tagged.store(reply);
        }
        room.wrote(task.table(), batch.effectBytes());
        batch.end();
        kept = true;
        return reply;
      }
      if (!batch.drop()) {
        return reply;
      }
      reply.release();
      return refusal;
    } catch (RefusalException e) {
      batch.drop();
      return e.reply();
    } catch (TooMuchWorkException | CacheMissException e) {
      batch.drop();
      throw e;
    } catch (TooManyEffectsException e) {
      batch.drop();
      return CHANGES_TOO_MUCH;
    } catch (StoreException e) {
      batch.drop();
      return SlotExecutor.unreadable(task.request(), e);
    } catch (RuntimeException | StackOverflowError e) {
      batch.drop();
      LOG.error("Internal error in {}", task.request(), e);
      return SlotExecutor.INTERNAL;
    } finally {
      if (!kept) {
        turn.forgetWrites(task);
      }
    }
  }

  private Reply runJob(SlotTask task, Batch batch, BlockedClients.Turn turn, KeySpace keys,
      Reply.@Nullable Err refusal) {
    return switch (task.job()) {
      case KeyHandler handler -> handler.run(new Args(task.request(), 1), keys);
      case Transaction transaction -> transaction.run(batch, keys);
      case TransactionStep step -> locks.handle(task, step.message(), batch);
      case Watch watch -> watch.run(batch);
      case Block park -> {
        Batch.Savepoint before = batch.savepoint();
        BlockingCommand waiting = park.parse(keys);
        Reply found = waiting.attempt(keys, waiting.keys());
        if (found != null) {
          yield found;
        }
        long readyAtMs = waiting.readyAtMs(keys);
        if (refusal != null || task.isReplay()) {
          // A client may wait while writes are refused. XREADGROUP then leaves no trace of its consumer.
          batch.takeBack(before);
        }
        yield task.isReplay() ? Reply.NULL_ARRAY : turn.park(task, park, waiting, readyAtMs, batch);
      }
      case Unblock unpark -> {
        turn.unpark(task, unpark.ticket());
        yield Reply.OK;
      }
    };
  }

  /** Under the locks: what is led now is led until they are let go. */
  private void checkLeadership(List<SlotTask> tasks, Map<Slot, Verdict> refused) {
    for (SlotTask task : tasks) {
      Verdict verdict = leadership.check(task.table(), task.slot(), task.epoch());
      if (verdict != Verdict.LEADS) {
        refused.putIfAbsent(Slot.of(task), verdict);
      }
    }
  }
}
