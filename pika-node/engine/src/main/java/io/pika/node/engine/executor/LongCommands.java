package io.pika.node.engine.executor;

import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.store.Batch;
import io.pika.node.store.Store;
import io.pika.node.transaction.protocol.Message;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplySize;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs long commands on {@link Workers} within their tenant's limits, and then the tasks that waited for their slot. */
final class LongCommands {
  private static final Logger LOG = LoggerFactory.getLogger(LongCommands.class);
  /** A tenant's command that is older starts no further attempt, so that its client gets a definite answer before the gateway times out. */
  static final long MAX_WAIT_MS = 20_000;
  static final Reply.Err BUSY = Reply.error("TRYAGAIN too many long commands are running on this node");
  static final Reply.Err OVERDUE = Reply
      .error("TRYAGAIN this command has waited too long for a worker, memory or"
          + " uncached data; nothing was changed");
  private static final Reply.Err TIMED_OUT = Reply
      .error("ERR this command exceeded the time limit for a tenant on a shared node; do less at once,"
          + " or use dedicated compute; nothing was changed");

  private final SlotExecutor executor;
  private final Store store;
  private final Workers workers;
  private final StripeGates gates;
  private final WriteAdmission room;
  private final Execution execution;
  private final MissRetries retries;
  private final LockWaits lockWaits;
  private volatile IntToLongFunction timeLimitMs = _ -> 0;

  LongCommands(SlotExecutor executor, Execution execution, MissRetries retries, LockWaits lockWaits) {
    this.executor = executor;
    this.store = executor.store();
    this.workers = executor.workers();
    this.gates = executor.gates();
    this.room = executor.room();
    this.execution = execution;
    this.retries = retries;
    this.lockWaits = lockWaits;
  }

  void limitTime(IntToLongFunction millis) {
    timeLimitMs = millis;
  }

  /** 0 if the table has no limit. */
  long timeLimitMs(int table) {
    return timeLimitMs.applyAsLong(table);
  }

  OffloadedTasks offloaded(int stripe, List<SlotTask> tasks, TaskOwner home) {
    LongRun run = MissRetries.longRun(home);
    run.offloaded(store.nowMs());
    return new OffloadedTasks(stripe, tasks, home, run, executor.memoryFor(tasks.getFirst().table()));
  }

  /** Queues the task for a worker, or refuses it. */
  RunResult start(SlotTask task, TaskOwner home) {
    OffloadedTasks piece = offloaded(executor.stripe(task), List.of(task.waiting()), home);
    if (workers.offer(task.table(), () -> run(piece))) {
      return RunResult.away(piece.tasks());
    }
    executor.reject(task, BUSY);
    return RunResult.all(1);
  }

  /** On a worker: the first of the piece's tasks, however long it takes, and then those who waited for its lock. */
  private void run(OffloadedTasks piece) {
    switch (gates.close(piece)) {
      case IN -> {
        try {
          runClosed(piece);
        } finally {
          runInLine(piece.stripe());
        }
      }
      case IN_LINE -> LOG.debug("A long command waits for another one in its slot");
      case REFUSED -> refuseFirst(piece, BUSY);
    }
  }

  /** With the gate closed behind it, which is open in any case when it returns. */
  private void runClosed(OffloadedTasks piece) {
    Runnable next = () -> refuseFirst(piece, SlotExecutor.INTERNAL);
    try {
      next = attempt(piece);
    } finally {
      gates.open(piece.stripe());
      next.run();
    }
  }

  /** Returns what to do when the lock has been released. */
  private Runnable attempt(OffloadedTasks piece) {
    List<SlotTask> one = piece.tasks().subList(0, 1);
    boolean isStep = one.getFirst().job() instanceof TransactionStep;
    // A decided transaction must be applied, however long that takes.
    long limitMs = one.getFirst().job() instanceof TransactionStep(Message.Commit _)
        ? 0
        : timeLimitMs(piece.table());
    long startedMs = store.nowMs();
    LongRun run = piece.run();
    if (limitMs > 0 && run.spentMs >= limitMs) {
      return () -> refuseFirst(piece, TIMED_OUT);
    }
    if (limitMs > 0 && !isStep && run.ageMs(startedMs) > MAX_WAIT_MS) {
      return () -> refuseFirst(piece, OVERDUE);
    }
    // The commands before it may have filled the buffer, and the flusher needs this slot's lock to empty it.
    if (!isStep && room.mustBeAwaited(one)) {
      piece.memory().release();
      return () -> room.whenThere(piece.table(), () -> resume(piece));
    }
    Map<Slot, Verdict> refused = new HashMap<>();
    Execution.Executed executed = execution.execute(one, refused, room.refusal(one),
        limitMs == 0 ? Batch.UNBOUNDED : Batch.within(limitMs - run.spentMs),
        MissRetries.workingSet(piece.home()), isStep ? null : piece.memory());
    if (isCutOff(executed) && piece.memory().isShort()) {
      long leftMs = limitMs == 0 ? MAX_WAIT_MS : MAX_WAIT_MS - run.ageMs(store.nowMs());
      return () -> piece.memory().await(leftMs, () -> resume(piece), why -> refuseFirst(piece, why));
    }
    run.spentMs += Math.max(0, store.nowMs() - startedMs);
    return isCutOff(executed)
        ? () -> refuseFirst(piece, TIMED_OUT)
        : () -> sendBack(piece, List.of(holdingReply(piece, executed.replies()[0])), executed, refused);
  }

  /** The piece's first task. A large reply stays charged while it waits for the commit. */
  private static SlotTask holdingReply(OffloadedTasks piece, @Nullable Reply reply) {
    SlotTask task = piece.tasks().getFirst();
    return piece.memory().keep(reply == null || reply instanceof Reply.InPieces ? 0 : ReplySize.of(reply))
        ? new SlotTask(task.table(), task.slot(), task.epoch(), task.request(), task.job(),
            piece.memory().releasedAfter(task.reply()), task.waits(), task.client(), task.tagged())
        : task;
  }

  private static boolean isCutOff(Execution.Executed executed) {
    return executed.stopped() == RunResult.Stop.TURN_OVER && executed.taken() == 0;
  }

  private void resume(OffloadedTasks piece) {
    workers.again(piece.table(), () -> run(piece));
  }

  /** The others are for another call. */
  private void refuseFirst(OffloadedTasks piece, Reply.Err why) {
    piece.memory().release();
    executor.reject(piece.tasks().getFirst(), why);
    piece.home().execute(() -> piece.home().back(piece.tasks().subList(1, piece.tasks().size())));
  }

  private void runInLine(int stripe) {
    for (OffloadedTasks piece = gates.nextInLine(stripe); piece != null; piece = gates.nextInLine(stripe)) {
      try {
        runWaiting(piece);
      } catch (RuntimeException | Error e) {
        LOG.error("Internal error in a task that waited for a long command", e);
      }
    }
    OffloadedTasks next = gates.pass(stripe);
    if (next != null) {
      resume(next);
    }
  }

  /** Only short work can hold the lock now, see {@link StripeGates}. */
  private void runWaiting(OffloadedTasks piece) {
    if (room.isBacklogged(piece.tasks())) {
      // Their owner brings them again, and they wait there.
      piece.home().execute(() -> piece.home().back(piece.tasks()));
      return;
    }
    Reply.Err noWrites = room.refusal(piece.tasks());
    Map<Slot, Verdict> refused = new HashMap<>();
    Execution.Executed executed = null;
    store.locks().lock(piece.stripe());
    try {
      executed = execution.execute(piece.tasks(), refused, noWrites, SlotExecutor.STEPS_AT_ONCE,
          MissRetries.workingSet(piece.home()), null);
    } finally {
      store.locks().unlock(piece.stripe());
      if (executed == null) {
        refuseFirst(piece, SlotExecutor.INTERNAL);
      }
    }
    if (!isCutOff(executed)) {
      sendBack(piece, piece.tasks(), executed, refused);
    } else if (!workers.offer(piece.table(), () -> run(piece))) {
      refuseFirst(piece, BUSY);
    }
  }

  private void sendBack(OffloadedTasks piece, List<SlotTask> ran, Execution.Executed executed,
      Map<Slot, Verdict> refused) {
    List<SlotTask> left = piece.tasks().subList(executed.taken(), piece.tasks().size());
    try {
      executor.tell(ran, executed);
    } finally {
      piece.home().execute(() -> {
        SlotExecutor.turnAway(ran, executed, refused);
        if (executed.stopped() == RunResult.Stop.MISSED && executed.taken() == 0
            && MissRetries.workingSet(piece.home()) == null) {
          retries.start(left, piece.home(), piece.run());
        } else if (executed.stopped() != RunResult.Stop.LOCKED || piece.tasks().size() > 1) {
          piece.home().back(left);
        } else if (!lockWaits.enqueue(left.getFirst(), piece.home())) {
          piece.home().back(List.of());
        }
      });
    }
  }
}
