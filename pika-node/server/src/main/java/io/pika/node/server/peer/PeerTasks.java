package io.pika.node.server.peer;

import io.pika.node.engine.Engine;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.FrameProgress;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.server.local.DelayedReplyBytes;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs what one peer's connection brings, which is from many clients: where a slot's tasks are away on a worker, later ones of
 * this slot wait behind them, and all others go on. While the peer does not take its replies, all wait; while many replies of a table
 * wait for the log or for followers, or its tenant has no memory, that table's tasks do. Tables with a backlog take turns, and one that
 * has had none lately goes first. For one event loop.
 *
 * <p>What is refused takes all that wait behind it along, in the same turn of the loop, before the connection reads more: the
 * peer's fence counts on it.
 */
final class PeerTasks {
  private static final Logger LOG = LoggerFactory.getLogger(PeerTasks.class);
  /** Of one turn, after which the connection reads again. */
  private static final int MAX_BATCH = 512;

  private final Engine engine;
  private final Executor loop;
  private final BooleanSupplier room;
  private final HeldReplies memory;
  private final Consumer<SlotTask> dropped;
  private final Runnable whenRoom = () -> later(this::goOn);
  /** What may run: of slots of which nothing is away. */
  private List<SlotTask> ready = new ArrayList<>();
  /** What would be ready if its table had room. */
  private final Map<Integer, List<SlotTask>> heldBack = new HashMap<>();
  /** While there is a backlog: the turn in which each table was last served. */
  private final Map<Integer, Long> lastTurns = new HashMap<>();
  private long turns;
  /** The backlog waits for one scheduled turn. If every arrival began another, they would queue in front of the next read. */
  private boolean isTurnDue;
  /** {@linkplain #lane Lanes} of which tasks are away, with those that wait behind them. */
  private final Map<Long, List<SlotTask>> away = new HashMap<>();
  /** Slots of which a task has been refused in this turn. */
  private final Map<Long, Verdict> refused = new HashMap<>();
  /** By table; any thread. */
  private final Map<Integer, DelayedReplyBytes> waiting = new ConcurrentHashMap<>();
  /** While there is room here, no table need be looked at. */
  private final DelayedReplyBytes allWaiting = new DelayedReplyBytes(() -> {});
  private boolean discarded;

  /**
   * @param room whether the peer takes what it is answered
   * @param dropped told of tasks that are not run because {@link #discard} came before
   */
  PeerTasks(Engine engine, Executor loop, BooleanSupplier room, HeldReplies memory,
      Consumer<SlotTask> dropped) {
    this.memory = memory;
    this.engine = engine;
    this.loop = loop;
    this.room = room;
    this.dropped = dropped;
  }

  void run(List<SlotTask> tasks) {
    makeReady(tasks);
    goOn();
  }

  /**
   * Runs what is ready, as far as there is room. When the replies of it are long already, the rest waits for another call: these
   * replies must have been handed over first. When it is much work, others of the loop have their turn before the rest.
   */
  void goOn() {
    RunResult.Stop stopped = RunResult.Stop.NO;
    resumeTables();
    while (!ready.isEmpty() && (discarded || (!isTurnDue && mayGoOn(stopped)))) {
      List<SlotTask> all = takeReady();
      if (all.isEmpty()) {
        break;
      }
      List<SlotTask> batch = discarded || all.size() <= MAX_BATCH ? all : all.subList(0, MAX_BATCH);
      Trip trip = new Trip();
      RunResult ran = engine.run(batch, trip);
      trip.tasks = ran.away().isEmpty()
          ? List.of()
          : ran.away().stream().filter(PeerTasks::isOrdered).toList();
      trip.tasks.forEach(task -> away.computeIfAbsent(lane(task), _ -> new ArrayList<>(0)));
      makeReady(all.subList(ran.taken(), all.size()));
      stopped = ran.stopped() == RunResult.Stop.NO && ran.taken() < all.size()
          ? RunResult.Stop.TURN_OVER
          : ran.stopped();
      noteTurn(all.subList(0, ran.taken()));
    }
    refused.clear();
    if (!ready.isEmpty() && (stopped == RunResult.Stop.TURN_OVER || holdsUpAFrame(stopped))) {
      isTurnDue = true;
      later(() -> {
        isTurnDue = false;
        goOn();
      });
    }
  }

  private void noteTurn(List<SlotTask> served) {
    if (ready.isEmpty()) {
      lastTurns.clear();
    } else {
      Long turn = ++turns;
      served.forEach(task -> lastTurns.put(task.table(), turn));
    }
  }

  /** A long reply in a frame is handed over only when the frame's other tasks have ended, so they cannot wait for that. */
  private boolean holdsUpAFrame(RunResult.Stop stopped) {
    return stopped == RunResult.Stop.REPLIES_LONG && ready.stream().anyMatch(task -> task.frame() != null);
  }

  /** Whether all tasks of a client have run. Client 0 may be any. */
  boolean isIdle(int table, int client) {
    return ready.isEmpty() && (heldBack.isEmpty() || !heldBack.containsKey(table)) && (away.isEmpty()
        || (client != 0 && away.keySet().stream().noneMatch(lane -> clientOf(lane) == client)));
  }

  private boolean mayGoOn(RunResult.Stop stopped) {
    return stopped != RunResult.Stop.REPLIES_LONG && stopped != RunResult.Stop.TURN_OVER
        && room.getAsBoolean();
  }

  /** In the order in which they should run, and without those of tables that have no room. A table's tasks keep their order. */
  private List<SlotTask> takeReady() {
    List<SlotTask> all = ready;
    ready = new ArrayList<>();
    if (discarded
        || (lastTurns.isEmpty() && all.size() <= MAX_BATCH && allWaiting.hasRoom() && memory.isPlentiful())) {
      if (engine.isShared()) {
        // A table's tasks side by side share one request for their uncached keys.
        all.sort(Comparator.comparingInt(SlotTask::table));
      }
      return all;
    }
    Map<Integer, List<SlotTask>> byTable = new LinkedHashMap<>();
    all.forEach(task -> byTable.computeIfAbsent(task.table(), _ -> new ArrayList<>()).add(task));
    List<List<SlotTask>> tables = new ArrayList<>(byTable.values());
    tables.sort(
        Comparator.<List<SlotTask>>comparingLong(own -> lastTurns.getOrDefault(own.getFirst().table(), 0L))
            .thenComparingInt(List::size));
    List<SlotTask> taken = new ArrayList<>(all.size());
    for (List<SlotTask> own : tables) {
      if (hasRoom(own)) {
        taken.addAll(own);
      } else {
        own.forEach(task -> (endsFrame(task)
            ? taken
            : heldBack.computeIfAbsent(task.table(), _ -> new ArrayList<>())).add(task));
      }
    }
    return taken;
  }

  /** A frame's replies free their memory only when all its tasks have ended, so these must not wait for that memory. */
  private static boolean endsFrame(SlotTask task) {
    FrameProgress frame = task.frame();
    return frame != null && frame.replyBytes() >= HeldReplies.PIECE_BYTES;
  }

  /** Transaction steps have their own connection, and may release what others wait for. */
  private boolean hasRoom(List<SlotTask> ofTable) {
    int table = ofTable.getFirst().table();
    return (allWaiting.hasRoom() || waiting(table).hasRoom())
        && (!isOrdered(ofTable.getFirst()) || memory.hasRoom(table, whenRoom));
  }

  private void resumeTables() {
    if (!heldBack.isEmpty()) {
      heldBack.values().removeIf(own -> hasRoom(own) && ready.addAll(own));
    }
  }

  /** A task's reply waits. Returns what {@link #answered} wants. Any thread. */
  long waits(int table, Reply reply) {
    long counted = allWaiting.add(reply);
    memory.delayed(table, counted);
    return counted == 0 ? 0 : waiting(table).add(counted);
  }

  /** Any thread. */
  void answered(int table, long counted) {
    if (counted > 0) {
      memory.delayed(table, -counted);
      allWaiting.remove(counted);
      waiting(table).remove(counted);
    }
  }

  private DelayedReplyBytes waiting(int table) {
    return waiting.computeIfAbsent(table, _ -> new DelayedReplyBytes(whenRoom));
  }

  private void later(Runnable work) {
    try {
      loop.execute(work);
    } catch (RejectedExecutionException stopping) {
      LOG.debug("Tasks come back to a connection that is gone");
    }
  }

  /** Those that may run; the others are refused, or left behind what is away. */
  private void makeReady(List<SlotTask> tasks) {
    if (away.isEmpty() && refused.isEmpty() && heldBack.isEmpty()) {
      ready.addAll(tasks);
      return;
    }
    for (SlotTask task : tasks) {
      Verdict why = refused.get(slot(task));
      List<SlotTask> ofTable = endsFrame(task) ? ready : heldBack.getOrDefault(task.table(), ready);
      if (!isOrdered(task)) {
        ofTable.add(task);
      } else if (why != null) {
        task.reply().refused(why);
      } else {
        away.getOrDefault(lane(task), ofTable).add(task);
      }
    }
  }

  /** What has not begun is not done. What is run after this has no replies to wait for. */
  void discard() {
    discarded = true;
    heldBack.values().forEach(ready::addAll);
    heldBack.clear();
    ready.forEach(dropped);
    ready.clear();
    away.values().forEach(behind -> {
      behind.forEach(dropped);
      behind.clear();
    });
  }

  /** Tasks that are away together. */
  private final class Trip implements TaskOwner {
    private List<SlotTask> tasks = List.of();

    @Override
    public void execute(Runnable work) {
      later(work);
    }

    @Override
    public void back(List<SlotTask> notTaken) {
      List<SlotTask> next = new ArrayList<>(notTaken);
      for (SlotTask task : tasks) {
        List<SlotTask> behind = away.remove(lane(task));
        if (behind != null) {
          next.addAll(behind);
        }
      }
      run(next);
    }
  }

  /** A task that was run here has been refused. On the loop. */
  void refused(int table, int slot, Verdict why) {
    refused.put(slot(table, slot), why);
  }

  /** A transaction step may release the lock that a lane waits for, so it belongs to none. */
  private static boolean isOrdered(SlotTask task) {
    return !(task.job() instanceof TransactionStep);
  }

  /** Tasks of one lane keep their order. If the peer tags its clients, a client that waits for remote data delays no other. */
  private static long lane(SlotTask task) {
    return slot(task) | (long) task.client() << Short.SIZE;
  }

  private static int clientOf(long lane) {
    return (int) lane >>> Short.SIZE;
  }

  private static long slot(SlotTask task) {
    return slot(task.table(), task.slot());
  }

  private static long slot(int table, int slot) {
    return (long) table << 32 | slot;
  }
}
