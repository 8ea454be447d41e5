package io.pika.node.server.peer;

import io.pika.node.engine.Engine;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.server.local.DelayedReplyBytes;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.HashMap;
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
 * wait for the log or for followers, that table's tasks do. For one event loop.
 *
 * <p>What is refused takes all that wait behind it along, in the same turn of the loop, before the connection reads more: the
 * peer's fence counts on it.
 */
final class PeerTasks {
  private static final Logger LOG = LoggerFactory.getLogger(PeerTasks.class);

  private final Engine engine;
  private final Executor loop;
  private final BooleanSupplier room;
  private final Consumer<SlotTask> dropped;
  /** What may run: of slots of which nothing is away. */
  private List<SlotTask> ready = new ArrayList<>();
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
  PeerTasks(Engine engine, Executor loop, BooleanSupplier room, Consumer<SlotTask> dropped) {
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
    while (!ready.isEmpty() && (discarded || mayGoOn(stopped))) {
      List<SlotTask> batch = takeReady();
      if (batch.isEmpty()) {
        break;
      }
      Trip trip = new Trip();
      RunResult ran = engine.run(batch, trip);
      trip.tasks = ran.away().isEmpty()
          ? List.of()
          : ran.away().stream().filter(PeerTasks::isOrdered).toList();
      trip.tasks.forEach(task -> away.computeIfAbsent(lane(task), _ -> new ArrayList<>(0)));
      makeReady(batch.subList(ran.taken(), batch.size()));
      stopped = ran.stopped();
    }
    refused.clear();
    if (!ready.isEmpty() && (stopped == RunResult.Stop.TURN_OVER || holdsUpAFrame(stopped))) {
      later(this::goOn);
    }
  }

  /** A long reply in a frame is handed over only when the frame's other tasks have ended, so they cannot wait for that. */
  private boolean holdsUpAFrame(RunResult.Stop stopped) {
    return stopped == RunResult.Stop.REPLIES_LONG && ready.stream().anyMatch(task -> task.frame() != null);
  }

  /** Whether all tasks of a client have run. Client 0 may be any. */
  boolean isIdle(int client) {
    return ready.isEmpty() && (away.isEmpty()
        || (client != 0 && away.keySet().stream().noneMatch(lane -> clientOf(lane) == client)));
  }

  private boolean mayGoOn(RunResult.Stop stopped) {
    return stopped != RunResult.Stop.REPLIES_LONG && stopped != RunResult.Stop.TURN_OVER
        && room.getAsBoolean();
  }

  /** But for those of tables that have too many waiting replies. Each table is asked once: else a task could overtake another. */
  private List<SlotTask> takeReady() {
    List<SlotTask> all = ready;
    ready = new ArrayList<>();
    if (discarded || allWaiting.hasRoom()) {
      return all;
    }
    Map<Integer, Boolean> hasRoom = new HashMap<>();
    List<SlotTask> taken = new ArrayList<>();
    for (SlotTask task : all) {
      (hasRoom.computeIfAbsent(task.table(), table -> waiting(table).hasRoom()) ? taken : ready).add(task);
    }
    return taken;
  }

  /** A task's reply waits. Returns what {@link #answered} wants. Any thread. */
  long waits(int table, Reply reply) {
    long counted = allWaiting.add(reply);
    return counted == 0 ? 0 : waiting(table).add(counted);
  }

  /** Any thread. */
  void answered(int table, long counted) {
    if (counted > 0) {
      allWaiting.remove(counted);
      waiting(table).remove(counted);
    }
  }

  private DelayedReplyBytes waiting(int table) {
    return waiting.computeIfAbsent(table, _ -> new DelayedReplyBytes(() -> later(this::goOn)));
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
    if (away.isEmpty() && refused.isEmpty()) {
      ready.addAll(tasks);
      return;
    }
    for (SlotTask task : tasks) {
      Verdict why = refused.get(slot(task));
      if (!isOrdered(task)) {
        ready.add(task);
      } else if (why != null) {
        task.reply().refused(why);
      } else {
        away.getOrDefault(lane(task), ready).add(task);
      }
    }
  }

  /** What has not begun is not done. What is run after this has no replies to wait for. */
  void discard() {
    discarded = true;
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
