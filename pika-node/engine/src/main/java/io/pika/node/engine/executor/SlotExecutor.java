package io.pika.node.engine.executor;

import io.pika.core.memory.TenantMemory;
import io.pika.node.engine.replay.ReplyLog;
import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.LocalSlots;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.engine.task.Transaction;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.engine.task.Unblock;
import io.pika.node.engine.task.Watch;
import io.pika.node.log.LogException;
import io.pika.node.store.Batch;
import io.pika.node.store.ColdKeys;
import io.pika.node.store.Store;
import io.pika.node.store.WorkingSet;
import io.pika.node.store.api.Notification;
import io.pika.node.store.api.StoreException;
import io.pika.proxy.protocol.Reply;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands of one socket read: under the locks of all their slots, in order, with one append for all
 * that they changed; the replies go out when the log says that what they saw is safe.
 *
 * <p>If the append fails, nothing has happened: the effects are taken back, and the commands run again, where any
 * that would change something is refused instead. So no reply tells of what is not in the log. If the log breaks
 * after the append, the outcome is unknown, and every command that saw these effects is told so.
 *
 * <p>Called by the thread that read the socket, which many clients share; it blocks for short work in the same slots and for
 * single reads from the disk. Writes for which there is no room wait elsewhere. Long commands run on {@link Workers}, and
 * {@link StripeGates} keeps everybody else from waiting for them.
 */
public final class SlotExecutor {
  private static final Logger LOG = LoggerFactory.getLogger(SlotExecutor.class);
  public static final int MAX_TASKS = 256;
  static final long MAX_BYTES = 1 << 20;
  static final long MAX_REPLY_BYTES = 16 << 20;
  /** What an event loop does before it looks after its other clients: some milliseconds. */
  static final long STEPS_AT_ONCE = 10_000;
  /** Storing a longer request exceeds those steps, which the event loop would find out only after copying it. */
  private static final long LONG_REQUEST_BYTES = STEPS_AT_ONCE << 10;
  /** The steps for a tenant whose long commands are queueing, or that writes into a full buffer. */
  static final long FEW_STEPS = 256;
  public static final Reply.Err INTERNAL = Reply.error("ERR internal error");
  public static final Reply.Err UNREADABLE = Reply.error("ERR the disk cannot be read, see the node's log");
  /** Not to be tried again by itself: what it changed is there, and may stay. */
  public static final Reply.Err NO_LEASE = Reply.error(
      "IOERR the node's lease expired while this command ran; the outcome of a write is unknown");

  private final Store store;
  private final Leadership leadership;
  private final Workers workers;
  private final @Nullable DiskReaders readers;
  private final StripeGates gates;
  private final WriteAdmission room;
  private final Execution execution;
  private final Followers followers;
  private final DelayedReplies answers;
  private final SingleSlotRunner oneSlot;
  private final SlotLocks locks;
  private final LockWaits lockWaits;
  private final BlockedClientService blocked;
  private final MissRetries retries = new MissRetries(this);
  private final RemotePrefetches prefetches = new RemotePrefetches();
  private final LongCommands longCommands;
  private volatile @Nullable TenantMemory memory;
  private volatile BooleanSupplier shared = () -> false;
  private final ReplyLog replies = new ReplyLog();
  private final BlockedClients parking;
  private final HotKeys hotKeys = new HotKeys(System::nanoTime,
      bound -> ThreadLocalRandom.current().nextInt(bound));

  public SlotExecutor(Store store, Leadership leadership) {
    this(store, leadership, Followers.NOT_ASKED, new Workers("long-commands", 2, 256), null);
  }

  /**
   * @param workers stays the caller's, who closes it
   * @param readers the same; null: whoever runs commands reads from the disk for them
   */
  public SlotExecutor(Store store, Leadership leadership, Followers followers, Workers workers,
      @Nullable DiskReaders readers) {
    this.readers = readers;
    this.store = store;
    this.leadership = leadership;
    this.workers = workers;
    this.gates = new StripeGates(store.locks(), this::isShared);
    this.room = new WriteAdmission(store, followers, workers::shareOf, this::isShared);
    this.followers = followers;
    this.answers = new DelayedReplies(store, leadership, followers);
    this.locks = new SlotLocks(store, leadership);
    this.lockWaits = new LockWaits(this, locks);
    this.parking = new BlockedClients(replies, new WaiterTimers(store::nowMs, this::serveDue));
    this.execution = new Execution(store, leadership, followers, parking, replies, locks, room);
    this.longCommands = new LongCommands(this, execution, retries, lockWaits);
    this.blocked = new BlockedClientService(this, parking, execution, lockWaits);
    this.oneSlot = new SingleSlotRunner(store, leadership, gates, followers, answers, locks, lockWaits,
        blocked);
  }

  /** @param told of what happened to keys and what scripts publish, when it is safe, in order within a batch; must not block */
  public void listen(Consumer<Notification> told) {
    answers.listen(told);
  }

  /** The keys that are asked for most in the slots that are led here. */
  public HotKeys hotKeys() {
    return hotKeys;
  }

  /** @param millis of a table's long commands, which are then rolled back; 0 for no limit */
  public void limitTime(IntToLongFunction millis) {
    longCommands.limitTime(millis);
  }

  /** How long commands wait for the request that reads their keys together. */
  public void limitPrefetchWait(Duration limit) {
    prefetches.maxWait = limit;
  }

  /** While the condition holds, tables of different tenants share the event loops and the write buffer, and are protected from each other. */
  public void isolateWhile(BooleanSupplier isShared) {
    shared = isShared;
  }

  /** On a shared node, long commands, scans and searches charge the account of their {@linkplain Workers#shareBy share}. */
  public void chargeTo(TenantMemory budget) {
    memory = budget;
  }

  public CommandMemory memoryFor(int table) {
    return new CommandMemory(isShared() ? memory : null, workers.shareOf(table));
  }

  WorkingSet newWorkingSet(int table) {
    return new WorkingSet(store, memory, workers.shareOf(table));
  }

  public boolean isShared() { return shared.getAsBoolean(); }

  public Store store() {
    return store;
  }

  public DelayedReplies answers() {
    return answers;
  }

  public ReplyLog replies() {
    return replies;
  }

  public Followers followers() {
    return followers;
  }

  public Leadership leadership() {
    return leadership;
  }

  public SlotLocks locks() {
    return locks;
  }

  public StripeGates gates() {
    return gates;
  }

  public WriteAdmission room() {
    return room;
  }

  /** Under the slot's lock: whether it is led here at this epoch, nobody waits in it or has locked it, and the fast path can commit there. */
  public boolean needsNothingMore(Batch batch, int table, int slot, long epoch) {
    return leadership.check(table, slot, epoch) == Verdict.LEADS && !parking.hasWaiters(table, slot)
        && answers.admitsFastPath(table, slot) && locks.isKnownUnlocked(batch, table, slot, epoch);
  }

  public LocalSlots severalSlots() {
    return new MultiSlotRunner(this, parking);
  }

  /** For what is no command's batch. */
  public SingleSlotRunner oneSlot() {
    return oneSlot;
  }

  /**
   * Runs the tasks in order, as {@link #run(List, TaskOwner)} does, and waits for what a worker does. For threads that may
   * wait.
   *
   * @return how many of the tasks were taken: fewer than all when their replies are {@link #MAX_REPLY_BYTES} long
   *     already. The rest is for another call, when somebody has fetched these replies
   */
  public int run(List<SlotTask> tasks) {
    List<SlotTask> waiting = tasks.stream().map(SlotTask::waiting).toList();
    int taken = 0;
    RunResult ran = RunResult.NOTHING;
    while (taken < tasks.size() && ran.stopped() != RunResult.Stop.REPLIES_LONG) {
      BlockingTaskOwner home = new BlockingTaskOwner();
      ran = run(waiting.subList(taken, tasks.size()), home);
      taken += ran.stopped() == RunResult.Stop.AWAY ? ran.taken() - home.await() : ran.taken();
    }
    return taken;
  }

  /**
   * Runs the tasks in order, in pieces of bounded size, and never waits for long work. Those of a slot are all executed or,
   * from one on, all refused: none overtakes another. Refusals have been told when this returns; replies may come
   * later, on a thread of the log.
   *
   * <p>A command that is long, or turns out to be, goes to a worker, and so do tasks whose slot is held by such a one; those whose
   * keys take long to read from the disk wait for that elsewhere. Nothing behind them is taken then, and home hears when they are
   * back; what they are refused is told there before. Until then the caller must not bring other tasks of their slots.
   */
  public RunResult run(List<SlotTask> tasks, TaskOwner home) {
    Map<Slot, Verdict> refused = new HashMap<>();
    int from = 0;
    while (from < tasks.size()) {
      RunResult ran = runSome(part(tasks, from, tasks.size()), refused, home);
      from += ran.taken();
      if (ran.stopped() != RunResult.Stop.NO) {
        return new RunResult(from, ran.stopped(), ran.away());
      }
    }
    return RunResult.all(from);
  }

  /**
   * Runs the first of some tasks of several clients together, those of each in order, as far as nothing is long and nobody holds a
   * slot for long. Replies and refusals come as with {@link #run(List, TaskOwner)}.
   *
   * @return how many were taken; what is left is for each client's own run
   */
  public int runTogether(List<SlotTask> tasks) {
    if (isLong(tasks.getFirst()) || room.mustBeAwaited(tasks)) {
      return 0;
    }
    List<SlotTask> piece = part(tasks, 0, bounded(tasks));
    Reply.Err noWrites = room.refusal(piece);
    int[] stripes = stripes(piece);
    return gates.lock(stripes) == StripeGates.OPEN
        ? runLocked(piece, stripes, new HashMap<>(), noWrites, STEPS_AT_ONCE, null).taken()
        : 0;
  }

  /** The first tasks: as many as run together, or what of them is sent away. */
  RunResult runSome(List<SlotTask> tasks, Map<Slot, Verdict> refused, TaskOwner home) {
    SlotTask first = tasks.getFirst();
    if (isRefused(first, refused)) {
      refuse(first, refused);
      return RunResult.all(1);
    }
    List<SlotTask> piece = part(tasks, 0, isLong(first) ? 1 : bounded(tasks));
    boolean usesReserve = false;
    if (refused.isEmpty() && room.mustBeAwaited(piece)) {
      piece = piece.stream().takeWhile(task -> task.table() == first.table()).toList();
      usesReserve = room.mustBeAwaited(piece);
      if (usesReserve && !room.mayUseReserve(piece)) {
        return room.await(piece, home);
      }
    }
    if (isLong(first)) {
      return longCommands.start(first, home);
    }
    // Finding out that a command is long costs the event loop all its steps, for each of a tenant's clients.
    long steps = (usesReserve || workers.isQueued(first.table())) && isShared() ? FEW_STEPS : STEPS_AT_ONCE;
    Reply.Err noWrites = room.refusal(piece);
    while (true) {
      int[] stripes = stripes(piece);
      int closed = gates.lock(stripes);
      if (closed == StripeGates.OPEN) {
        RunResult ran = runLocked(piece, stripes, refused, noWrites, steps, home);
        if (ran.stopped() == RunResult.Stop.MISSED && MissRetries.workingSet(home) == null) {
          return retry(piece, ran.taken(), refused, home);
        }
        if (ran.stopped() == RunResult.Stop.LOCKED && MissRetries.workingSet(home) == null) {
          return awaitLock(piece, ran.taken(), home);
        }
        boolean turnedOutLong = ran.stopped() == RunResult.Stop.TURN_OVER && ran.taken() == 0;
        return turnedOutLong ? longCommands.start(first, home) : ran;
      }
      int before = firstAt(piece, closed);
      List<SlotTask> waiting = before > 0 ? List.of() : togetherAt(piece, closed, refused);
      if (before > 0) {
        piece = piece.subList(0, before);
      } else if (gates.waitAt(longCommands.offloaded(closed, waiting, home))) {
        return RunResult.away(waiting);
      }
    }
  }

  /** Mostly it is all of them, and they are gone through many times: not by a view of a view. */
  private static List<SlotTask> part(List<SlotTask> tasks, int from, int to) {
    return to - from == tasks.size() ? tasks : tasks.subList(from, to);
  }

  /** How many of the first tasks are not too much together, and not long. */
  private static int bounded(List<SlotTask> tasks) {
    int size = 0;
    long bytes = 0;
    do {
      bytes += tasks.get(size).request().rawLength();
      size++;
    } while (size < tasks.size() && size < MAX_TASKS && !isLong(tasks.get(size))
        && tasks.get(size).waits() == tasks.getFirst().waits()
        && bytes + tasks.get(size).request().rawLength() <= MAX_BYTES);
    return size;
  }

  private int firstAt(List<SlotTask> tasks, int stripe) {
    int at = 0;
    while (stripe(tasks.get(at)) != stripe) {
      at++;
    }
    return at;
  }

  /**
   * The first tasks as far as they are of one stripe, for a worker. What follows a refused one must be refused too: not there. They are
   * also of one client, because all of them wait if the first needs remote data.
   */
  private List<SlotTask> togetherAt(List<SlotTask> tasks, int stripe, Map<Slot, Verdict> refused) {
    int size = 1;
    while (size < tasks.size() && stripe(tasks.get(size)) == stripe
        && tasks.get(size).client() == tasks.getFirst().client() && !isRefused(tasks.get(size), refused)) {
      size++;
    }
    return tasks.subList(0, size).stream().map(SlotTask::waiting).toList();
  }

  private static boolean isLong(SlotTask task) {
    return switch (task.job()) {
      case KeyHandler _ -> task.request().mayTakeLong() || task.request().rawLength() > LONG_REQUEST_BYTES;
      case TransactionStep _ -> task.request().mayTakeLong();
      case Transaction transaction -> transaction.mayTakeLong();
      case Block _,Watch _,Unblock _ -> false;
    };
  }

  /** Hardly ever is any slot refused, and nothing is made to find that out. */
  static boolean isRefused(SlotTask task, Map<Slot, Verdict> refused) {
    return !refused.isEmpty() && refused.containsKey(Slot.of(task));
  }

  /** Under the locks, which are let go. @param home null: what must go away is not taken */
  private RunResult runLocked(List<SlotTask> piece, int[] stripes, Map<Slot, Verdict> refused,
      Reply.@Nullable Err noWrites, long steps, @Nullable TaskOwner home) {
    Execution.Executed executed;
    try {
      executed = execution.execute(piece, refused, noWrites, steps, MissRetries.workingSet(home), null);
    } finally {
      store.locks().unlock(stripes);
    }
    ColdKeys cold = executed.cold();
    if (cold != null) {
      if (home == null) {
        // Nobody could wait for a prefetch, but the tasks before the first miss can still run together.
        return cold.areRemote()
            ? RunResult.all(runTogether(piece.stream().map(SlotTask::waiting).toList()))
            : RunResult.NOTHING;
      }
      return cold.areRemote() ? prefetch(piece, refused, cold, home) : readAhead(piece, refused, cold, home);
    }
    turnAway(piece, executed, refused);
    tell(piece, executed);
    return new RunResult(executed.taken(), executed.stopped(), List.of());
  }

  /** Only the table of the keys waits for its storage server. The tasks before it run first. */
  private RunResult prefetch(List<SlotTask> piece, Map<Slot, Verdict> refused, ColdKeys cold,
      TaskOwner home) {
    boolean comesFirst = piece.getFirst().table() == cold.table();
    List<SlotTask> first = piece.stream().takeWhile(task -> (task.table() == cold.table()) == comesFirst)
        .toList();
    return comesFirst ? readAhead(first, refused, cold, home) : runSome(first, refused, home);
  }

  /** The piece comes back when its keys are in memory, or as many of them as have room there. */
  private RunResult readAhead(List<SlotTask> piece, Map<Slot, Verdict> refused, ColdKeys cold,
      TaskOwner home) {
    List<SlotTask> waiting = piece.stream().map(SlotTask::waiting).toList();
    return readAhead(cold, home::execute, () -> home.back(waiting))
        ? RunResult.away(waiting)
        : runSome(waiting, refused, home);
  }

  /** False: no other thread reads them. See {@link DiskReaders#offer}. */
  public boolean readAhead(ColdKeys cold, Executor home, Runnable then) {
    return cold.areRemote()
        ? prefetches.offer(cold, workers.shareOf(cold.table()), home, then)
        : readers != null && readers.offer(cold, home, then);
  }

  private RunResult retry(List<SlotTask> piece, int taken, Map<Slot, Verdict> refused, TaskOwner home) {
    List<SlotTask> waiting = MissRetries.pipeline(piece.subList(taken, piece.size()), refused);
    retries.start(waiting, home, new LongRun());
    return new RunResult(taken + waiting.size(), RunResult.Stop.AWAY, waiting);
  }

  private RunResult awaitLock(List<SlotTask> piece, int taken, TaskOwner home) {
    SlotTask task = piece.get(taken);
    return lockWaits.enqueue(task, home)
        ? new RunResult(taken + 1, RunResult.Stop.AWAY, List.of(task))
        : RunResult.all(taken + 1);
  }

  void reject(SlotTask task, Reply.Err why) {
    DelayedReplies.tellOne(task, replies.reject(task, refusal(task, why), store.batch().nowMs()));
  }

  static void turnAway(List<SlotTask> tasks, Execution.Executed executed,
      Map<Slot, Verdict> refused) {
    for (int i = 0; i < executed.taken(); i++) {
      if (executed.replies()[i] == null) {
        refuse(tasks.get(i), refused);
      }
    }
  }

  void tell(List<SlotTask> tasks, Execution.Executed executed) {
    hotKeys.saw(tasks, executed.replies());
    blocked.afterBatch(tasks, executed);
    answers.tell(tasks, executed);
    locks.afterBatch(tasks);
  }

  static boolean mayWrite(SlotTask task) {
    return switch (task.job()) {
      case KeyHandler _ -> task.request().mayWrite();
      case Transaction transaction -> transaction.mayWrite();
      case TransactionStep step -> step.message().mayWrite();
      case Block park -> park.request().mayWrite();
      case Watch _,Unblock _ -> false;
    };
  }

  /** Why nothing can be changed; null: it can. Waits for room. */
  public Reply.@Nullable Err whyNoWrites() {
    store.room().await();
    return room.refusal();
  }

  /** The reply to a command whose read failed. Logs a disk error; a failed fetch is logged already. */
  public static Reply.Err unreadable(Object command, StoreException failure) {
    if (failure.kind() == StoreException.Kind.REMOTE) {
      return Reply.error("ERR the table's data cannot be read: " + failure.getMessage());
    }
    LOG.error("{} could not read the disk", command, failure);
    return UNREADABLE;
  }

  public static Reply.Err misconf(LogException failure) {
    return Reply.error("MISCONF Errors writing to the log: " + failure.getMessage());
  }

  private int[] stripes(List<SlotTask> tasks) {
    StripeSet stripes = new StripeSet();
    for (SlotTask task : tasks) {
      stripes.add(stripe(task));
    }
    return stripes.takeAscending();
  }

  int stripe(SlotTask task) {
    return store.locks().stripe(task.table(), task.slot());
  }

  static Reply.Err refusal(SlotTask task, Reply.Err noWrites) {
    return task.job() instanceof Transaction ? Transaction.aborted(noWrites) : noWrites;
  }

  private static void refuse(SlotTask task, Map<Slot, Verdict> refused) {
    Verdict why = refused.get(Slot.of(task));
    if (why == null) {
      throw new IllegalStateException("a task was neither executed nor refused");
    }
    task.reply().refused(why);
  }

  private void serveDue(BlockedClients.Place place, List<BlockedClients.Waiter> due) {
    blocked.serveDue(place, due);
  }

  /** Sends those away who wait where this node does not lead any more. To be called when leadership has changed. */
  public void recheckWaiting() {
    blocked.recheckAll();
  }

  /** Tasks, or batches of them, that stand before a slot which a long command holds. */
  public int standing() {
    return gates.standing();
  }

  /** Whether a client's command waits for remote data. */
  public boolean isFetching(int table) {
    return retries.isFetching(table);
  }

  public Workers workers() {
    return workers;
  }

  /** Whether a long command is in the slot, or in one that shares its lock. */
  public boolean isHeld(int table, int slot) {
    return gates.isClosed(store.locks().stripe(table, slot));
  }

  long timeLimitMs(int table) {
    return longCommands.timeLimitMs(table);
  }

  /** Requests that wait for something to be written. */
  public int waiting() {
    return parking.size();
  }
}
