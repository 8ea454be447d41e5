package io.pika.node.server.connection;

import io.pika.node.engine.Engine;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.server.local.CommandBatch;
import io.pika.node.server.local.EventLoopFastPath;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Ends the turns of an event loop's connections when it has read all sockets that were ready, or enough commands. Those of several clients
 * then run together: one set of locks and one append to the log for all of them, where each has brought few. A hot path. Any loop.
 */
public final class EventLoopBatcher {
  /** More commands than this hold many slots for long, and gain nothing: an append costs as much as some commands. */
  private static final int MOST_TOGETHER = 128;
  private static final long MOST_BYTES = 256 << 10;

  private final Engine engine;
  private final Supplier<EventLoopFastPath> streaks;
  private final ConcurrentHashMap<Executor, Loop> loops = new ConcurrentHashMap<>();

  /** @param streaks those of the thread that asks */
  public EventLoopBatcher(Engine engine, Supplier<EventLoopFastPath> streaks) {
    this.streaks = streaks;
    this.engine = engine;
  }

  /** That of the calling event loop. */
  EventLoopFastPath fastPath() {
    return streaks.get();
  }

  /** On the connection's loop: it has read, and its turn may end when the others have. */
  void end(ClientConnection connection) {
    Executor loop = connection.channel().eventLoop();
    Loop known = loops.get(loop);
    (known == null ? loops.computeIfAbsent(loop, Loop::new) : known).add(connection);
  }

  /** What one loop has read. */
  private final class Loop {
    private final Executor loop;
    private List<ClientConnection> ready = new ArrayList<>();
    /** Of those that are ready. */
    private int commands;
    /** Their turns end when the loop comes past all sockets. */
    private boolean isDue;
    private final Runnable behindOthers = () -> {
      isDue = false;
      end();
    };

    Loop(Executor loop) {
      this.loop = loop;
    }

    void add(ClientConnection connection) {
      if (!connection.isReady) {
        connection.isReady = true;
        ready.add(connection);
        commands += connection.batch().size() + connection.streaks().commands();
      }
      if (commands >= MOST_TOGETHER) {
        // They are in the processor's caches now. Behind all that other sockets bring they would not be any more.
        end();
      } else if (!isDue) {
        endBehindOthers();
      }
    }

    private void endBehindOthers() {
      isDue = true;
      try {
        loop.execute(behindOthers);
      } catch (RejectedExecutionException stopping) {
        behindOthers.run();
      }
    }

    private void end() {
      commands = 0;
      List<ClientConnection> turn = ready;
      ready = new ArrayList<>(turn.size());
      turn.forEach(connection -> connection.isReady = false);
      try {
        runStreaks(turn);
        turn.forEach(connection -> guarded(connection, ClientConnection::afterStreaks));
        if (turn.size() > 1) {
          runTogether(turn);
        }
      } catch (RuntimeException | Error e) {
        // Nobody knows whose commands have run.
        turn.forEach(connection -> failed(connection, e));
        return;
      }
      turn.forEach(connection -> guarded(connection, ClientConnection::endTurn));
    }
  }

  /** As many together as there is room for. Who has more comes behind the others. */
  private void runStreaks(List<ClientConnection> turn) {
    for (List<ClientConnection> due = turn; hasStreaks(due);) {
      EventLoopFastPath loop = streaks.get();
      List<ClientConnection> again = List.of();
      for (int from = 0, to = 0; from < due.size(); from = to) {
        while (to < due.size() && loop.hasRoom()) {
          addStreak(due.get(to++), loop);
        }
        loop.run();
        for (int i = from; i < to; i++) {
          if (endStreak(due.get(i), loop)) {
            again = again.isEmpty() ? new ArrayList<>() : again;
            again.add(due.get(i));
          }
        }
        loop.tally().end();
      }
      due = again;
    }
  }

  private static boolean hasStreaks(List<ClientConnection> connections) {
    for (int i = 0; i < connections.size(); i++) {
      if (connections.get(i).streaks().isDue()) {
        return true;
      }
    }
    return false;
  }

  private static void addStreak(ClientConnection connection, EventLoopFastPath loop) {
    try {
      connection.streaks().add(loop);
    } catch (RuntimeException | Error e) {
      failed(connection, e);
    }
  }

  private static boolean endStreak(ClientConnection connection, EventLoopFastPath loop) {
    try {
      return connection.streaks().end(loop);
    } catch (RuntimeException | Error e) {
      failed(connection, e);
      return false;
    }
  }

  private static void failed(ClientConnection connection, Throwable why) {
    connection.channel().pipeline().fireExceptionCaught(why);
  }

  /** What goes wrong closes the connection: else nobody would end its turn. */
  static void guarded(ClientConnection connection, Consumer<ClientConnection> step) {
    try {
      step.accept(connection);
    } catch (RuntimeException | Error e) {
      failed(connection, e);
    }
  }

  private void runTogether(List<ClientConnection> turn) {
    List<CommandBatch> batches = new ArrayList<>();
    List<SlotTask> tasks = new ArrayList<>();
    long bytes = 0;
    for (ClientConnection connection : turn) {
      CommandBatch batch = connection.batch();
      if (!batch.mayJoin() || !connection.replies().hasRoom()) {
        continue;
      }
      bytes += batch.bytes();
      if (tasks.size() + batch.size() > MOST_TOGETHER || bytes > MOST_BYTES) {
        run(batches, tasks);
        batches.clear();
        tasks = new ArrayList<>();
        bytes = batch.bytes();
      }
      batches.add(batch);
      batch.join(tasks);
    }
    run(batches, tasks);
  }

  /** What is not run here, is when each connection ends its turn. */
  private void run(List<CommandBatch> batches, List<SlotTask> tasks) {
    if (batches.size() < 2) {
      return;
    }
    int left = engine.runTogether(tasks);
    for (CommandBatch batch : batches) {
      int taken = Math.min(left, batch.size());
      left -= taken;
      batch.ran(taken);
    }
  }
}
