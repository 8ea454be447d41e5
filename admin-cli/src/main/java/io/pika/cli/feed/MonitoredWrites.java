package io.pika.cli.feed;

import io.pika.cli.source.ServerInfo;
import io.pika.core.bytes.Bytes;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Request;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Decides which keys a command in the output of MONITOR may change. For one thread. */
final class MonitoredWrites {
  /** Commands of Redis, Pika, Codis and Kvrocks that change keys without naming them. */
  private static final Pattern CHANGES_ANY_KEY = Pattern.compile("FLUSHDB|FLUSHALL|SWAPDB|PKPATTERNMATCHDEL"
      + "|SLAVEOF|REPLICAOF|DBSLAVEOF|SLOTS(DEL|CLEANUP|MGRT(?!-ASYNC-STATUS).*|RESTORE.*)|RDB|SST|APPLYBATCH");
  private static final Set<String> CROSSES_DATABASES = Set.of("FLUSHALL", "SWAPDB", "MOVE", "COPY", "EXEC",
      "SLAVEOF", "REPLICAOF", "DBSLAVEOF");
  /** MONITOR shows the commands of a script separately. */
  private static final Set<Command> SCRIPTS = Set.of(Command.EVAL, Command.EVALSHA, Command.FCALL);
  private static final int MAX_BLOCKING_MOVES = 10_000;

  private final long database;
  private final boolean hidesTransactions;
  private final boolean hasDatabases;
  /** The destinations of blocking moves, by source. A move that has waited is not shown again when it runs. */
  private final Map<Bytes, Set<Bytes>> destinations = new HashMap<>();
  private int blockingMoves;

  MonitoredWrites(long database, ServerInfo info) {
    this.database = database;
    this.hidesTransactions = info.isClassicPika();
    this.hasDatabases = !info.isKvrocks();
  }

  /** False for a command that is known to be of no interest, whatever its arguments. */
  static boolean needsArguments(Request name) {
    Command command = name.command();
    return command == null || (!command.has(Flag.READS) && !SCRIPTS.contains(command)) || name.mayWrite();
  }

  void report(MonitorLines.Line line, ChangeFeed.Listener listener) {
    Request request = line.request();
    Command command = request.command();
    String name = command == null ? request.text(0).toUpperCase(Locale.ROOT) : command.name();
    boolean elsewhere = hasDatabases && line.database() != MonitorLines.ANY_DATABASE
        && line.database() != database;
    // Pika's FLUSHDB can name another database.
    if (elsewhere && !CROSSES_DATABASES.contains(name)
        && !(command == Command.FLUSHDB && hidesTransactions)) {
      return;
    }
    if (command == Command.EXEC && hidesTransactions) {
      listener.gap("Pika ran a transaction, whose commands MONITOR does not show");
    } else if ((command == null || command.keys().isEmpty()) && CHANGES_ANY_KEY.matcher(name).matches()) {
      listener.gap("the source ran " + name);
    } else if (command == null || (request.mayWrite() && !SCRIPTS.contains(command))) {
      if ((command == Command.BLMOVE || command == Command.BRPOPLPUSH) && request.size() > 2) {
        rememberMove(Bytes.of(request.arg(1)), Bytes.of(request.arg(2)), listener);
      }
      writtenKeys(request).forEach(key -> changed(key, listener));
    }
  }

  private static List<byte[]> writtenKeys(Request request) {
    Command command = request.command();
    if (command == null || !command.hasArity(request.size())) {
      return request.size() > 1 ? List.of(request.arg(1)) : List.of();
    }
    // XREADGROUP changes the keys that it declares as read.
    return KeyFinder.keys(request).stream()
        .filter(key -> key.access().writes() || command == Command.XREADGROUP)
        .map(key -> request.arg(key.position())).toList();
  }

  private void rememberMove(Bytes source, Bytes destination, ChangeFeed.Listener listener) {
    if (blockingMoves == MAX_BLOCKING_MOVES) {
      listener.unreliable("the source runs BLMOVE or BRPOPLPUSH on too many keys");
    } else if (destinations.computeIfAbsent(source, _ -> new HashSet<>()).add(destination)) {
      blockingMoves++;
    }
  }

  private void changed(byte[] key, ChangeFeed.Listener listener) {
    if (key.length == MonitorLines.MAX_ARGUMENT_BYTES) {
      listener.gap("a key's name is too long to be followed");
      return;
    }
    listener.changed(key);
    if (!destinations.containsKey(Bytes.of(key))) {
      return;
    }
    // One move can wake the next.
    Set<Bytes> reached = new HashSet<>(Set.of(Bytes.of(key)));
    Deque<Bytes> sources = new ArrayDeque<>(reached);
    while (!sources.isEmpty()) {
      for (Bytes destination : destinations.getOrDefault(sources.remove(), Set.of())) {
        if (reached.add(destination)) {
          listener.changed(destination.array());
          sources.add(destination);
        }
      }
    }
  }
}
