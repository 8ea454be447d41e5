package io.pika.node.server;

import io.pika.node.engine.SlotExecutor;
import io.pika.node.engine.SlotTask;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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
final class Turns {
  /** More commands than this hold many slots for long, and gain nothing: an append costs as much as some commands. */
  private static final int MOST_TOGETHER = 128;
  private static final long MOST_BYTES = 256 << 10;

  private final SlotExecutor executor;
  private final Supplier<LoopStreaks> streaks;
  private final ConcurrentHashMap<Executor, Loop> loops = new ConcurrentHashMap<>();

  /** @param streaks those of the thread that asks */
  Turns(SlotExecutor executor, Supplier<LoopStreaks> streaks) {
    this.streaks = streaks;
    this.executor = executor;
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
        loop.execute(() -> {
          isDue = false;
          end();
        });
      } catch (RejectedExecutionException stopping) {
        isDue = false;
        end();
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

    private void runStreaks(List<ClientConnection> turn) {
      Deque<ClientConnection> due = new ArrayDeque<>(turn.size());
      for (ClientConnection connection : turn) {
        if (connection.streaks().isDue()) {
          due.add(connection);
        }
      }
      while (!due.isEmpty()) {
        runSome(due, streaks.get());
      }
    }
  }

  /** As many as there is room for. Who has more comes behind the others. */
  private static void runSome(Deque<ClientConnection> due, LoopStreaks streaks) {
    List<ClientConnection> added = new ArrayList<>(due.size());
    Consumer<ClientConnection> add = client -> {
      if (client.streaks().add(streaks)) {
        added.add(client);
      }
    };
    Consumer<ClientConnection> end = client -> {
      if (client.streaks().end(streaks)) {
        due.add(client);
      }
    };
    while (!due.isEmpty() && streaks.executor().hasRoom()) {
      guarded(due.remove(), add);
    }
    streaks.run();
    added.forEach(client -> guarded(client, end));
    streaks.tally().end();
  }

  private static void failed(ClientConnection connection, Throwable why) {
    connection.channel().pipeline().fireExceptionCaught(why);
  }

  private static void guarded(ClientConnection connection, Consumer<ClientConnection> step) {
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
      if (!batch.mayJoin() || !connection.hasOutputRoom()) {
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
    int left = executor.runTogether(tasks);
    for (CommandBatch batch : batches) {
      int taken = Math.min(left, batch.size());
      left -= taken;
      batch.ran(taken);
    }
  }
}
