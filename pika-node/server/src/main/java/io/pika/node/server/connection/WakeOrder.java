package io.pika.node.server.connection;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Table;
import io.pika.node.command.script.UserScript;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.Scope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the order of arrival among the commands that different connections send to a table while it wakes. The routers hold them in
 * several queues, and a cache miss would let a later one overtake. So a command waits here until the earlier ones on its keys have run.
 * Commands on other keys go at once, because nobody can observe their order. Any thread.
 */
public final class WakeOrder {
  /** Per table. Further commands go in no order. */
  private static final int MAX_TURNS = 1024;
  /** How long a command waits for others once its table is active. */
  private static final long MAX_WAIT_MS = 2000;
  /** A key that every command reads, and that those write which can touch any key. */
  private static final Object WHOLE_TABLE = new Object();

  private final Activator activator;
  private final PeerTimer timer;
  private final Map<Integer, Line> lines = new ConcurrentHashMap<>();

  /** The unfinished turns of one table, by key and oldest first. The value tells whether a turn writes that key. */
  private static final class Line {
    final Map<Object, SequencedMap<Turn, Boolean>> byKey = new HashMap<>();
    int turns;
  }

  /** One command's place. */
  final class Turn {
    private final int table;
    private final ClientConnection connection;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private final List<Turn> successors = new ArrayList<>();
    /** Empty unless later commands can wait for this one. */
    private Set<Object> keys = Set.of();
    private int predecessors;
    private volatile Reply.@Nullable Err failure;

    private Turn(int table, ClientConnection connection) {
      this.table = table;
      this.connection = connection;
    }

    CompletableFuture<Boolean> ready() {
      return ready;
    }

    /** Why the table did not wake while the command waited; null if it did. */
    Reply.@Nullable Err failure() {
      return failure;
    }

    /** The command has run, is queued at its leader, or will never run. May be repeated. */
    void end() {
      remove(this).forEach(next -> next.ready.complete(true));
    }
  }

  public WakeOrder(Activator activator, PeerTimer timer) {
    this.activator = activator;
    this.timer = timer;
  }

  /** Whether commands for this table can go without a turn. A hot path. */
  boolean isClear(Table table) {
    return !Activator.isInactive(table) && (lines.isEmpty() || !lines.containsKey(table.id()));
  }

  Turn enter(ClientConnection connection, Table table, Request request) {
    Turn turn = new Turn(table.id(), connection);
    if (add(turn, accesses(request), Activator.isInactive(table))) {
      turn.ready.complete(true);
    } else {
      // An earlier command may be one that waits without waking the table.
      activator.hold(table.id(), failure -> {
        turn.failure = failure;
        timer.after(failure == null ? MAX_WAIT_MS : 0, () -> turn.ready.complete(true));
      });
    }
    return turn;
  }

  /** Blocking commands count as reads: their router keeps their order, and two of them must not wake a table by waiting for each other. */
  private static Map<Object, Boolean> accesses(Request request) {
    Command command = Objects.requireNonNull(request.command());
    if (command == Command.EXEC || command.scope() == Scope.TABLE || UserScript.isScript(request)) {
      return Map.of(WHOLE_TABLE, true);
    }
    Map<Object, Boolean> accesses = new HashMap<>(Map.of(WHOLE_TABLE, false));
    for (int position : KeyFinder.keyPositions(request)) {
      accesses.put(Bytes.of(request.arg(position)),
          request.mayWrite() && !BlockingDispatcher.mayWait(request));
    }
    return Map.copyOf(accesses);
  }

  /** Returns whether it can go at once. Only commands that arrive before the table is active are waited for, so that the line ends. */
  private synchronized boolean add(Turn turn, Map<Object, Boolean> accesses, boolean isHeld) {
    Line line = lines.getOrDefault(turn.table, new Line());
    accesses.forEach(
        (key, writes) -> follow(turn, writes, line.byKey.getOrDefault(key, Collections.emptySortedMap())));
    if (isHeld && line.turns < MAX_TURNS) {
      turn.keys = accesses.keySet();
      accesses.forEach(
          (key, writes) -> line.byKey.computeIfAbsent(key, _ -> new LinkedHashMap<>()).put(turn, writes));
      line.turns++;
      lines.put(turn.table, line);
    }
    return turn.predecessors == 0;
  }

  /** The newest write has waited for everything before it. A connection's own commands are in order anyway. */
  private static void follow(Turn turn, boolean writes, SequencedMap<Turn, Boolean> earlier) {
    for (Map.Entry<Turn, Boolean> each : earlier.reversed().entrySet()) {
      if ((writes || each.getValue()) && !each.getKey().connection.equals(turn.connection)) {
        each.getKey().successors.add(turn);
        turn.predecessors++;
      }
      if (each.getValue()) {
        return;
      }
    }
  }

  /** Returns the turns that were waiting only for this one. */
  private synchronized List<Turn> remove(Turn turn) {
    Line line = lines.get(turn.table);
    if (line == null || turn.keys.isEmpty()) {
      return new ArrayList<>();
    }
    for (Object key : turn.keys) {
      line.byKey.computeIfPresent(key, (_, turns) -> {
        turns.remove(turn);
        return turns.isEmpty() ? null : turns;
      });
    }
    turn.keys = Set.of();
    if (--line.turns == 0) {
      lines.remove(turn.table);
    }
    List<Turn> free = new ArrayList<>();
    for (Turn next : turn.successors) {
      if (--next.predecessors == 0) {
        free.add(next);
      }
    }
    return free;
  }
}
