package io.pika.node.server.routing;

import io.pika.core.model.Partitioner;
import io.pika.core.model.Table;
import io.pika.node.command.script.Scripts;
import io.pika.node.command.script.UserScript;
import io.pika.node.engine.executor.Workers;
import io.pika.node.script.KeyUse;
import io.pika.node.script.LibrarySet;
import io.pika.node.script.Sha1;
import io.pika.node.script.cache.ScriptSource;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.Scope;
import io.pika.proxy.protocol.Support;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Predicts from a request alone whether it stays in one slot. Thread-safe, and never blocks. */
final class KeyReach {
  private final Scripts scripts;
  private final Workers pool;
  private final Set<Integer> readingLibraries = ConcurrentHashMap.newKeySet();

  KeyReach(Scripts scripts, Workers pool) {
    this.pool = pool;
    this.scripts = scripts;
  }

  /** Whether its command can use keys that its arguments do not name. */
  static boolean canEscalate(Request request) {
    return UserScript.isScript(request) || request.command() == Command.SORT
        || request.command() == Command.SORT_RO;
  }

  /** A hot path. */
  boolean mayCrossSlots(Table table, Request request) {
    Command command = request.command();
    if (command == null || command.onlyKey() > 0 || table.slots() == 1 || command.scope() != Scope.KEY
        || command.support() != Support.SERVED) {
      return false;
    }
    return namesSeveralSlots(table, request) || mayUseOtherKeys(table.id(), command, request);
  }

  private static boolean namesSeveralSlots(Table table, Request request) {
    int[] positions = KeyFinder.keyPositions(request);
    return positions.length > 1 && table.partitioner()
        .common(Arrays.stream(positions).mapToObj(request::arg).toList()) == Partitioner.SEVERAL;
  }

  private boolean mayUseOtherKeys(int table, Command command, Request request) {
    return switch (command) {
      case EVAL, EVAL_RO -> ofScript(table, Sha1.of(request.arg(1))) == KeyUse.ANY;
      case EVALSHA, EVALSHA_RO -> ofScript(table, request.text(1).toLowerCase(Locale.ROOT)) == KeyUse.ANY;
      case FCALL, FCALL_RO -> ofFunction(table, request.text(1)) == KeyUse.ANY;
      case SORT, SORT_RO ->
        IntStream.range(2, request.size()).anyMatch(i -> request.argIs(i, "BY") || request.argIs(i, "GET"));
      default -> false;
    };
  }

  private KeyUse ofScript(int table, String sha) {
    ScriptSource script = scripts.cache().source(table, sha);
    return script == null ? KeyUse.ANY : script.keyUse();
  }

  private KeyUse ofFunction(int table, String name) {
    LibrarySet libraries = scripts.libraries().ifRead(table);
    if (libraries == null) {
      readLibraries(table);
      return KeyUse.ANY;
    }
    LibrarySet.Found found = libraries.function(name);
    return found == null ? KeyUse.ANY : found.library().keyUse();
  }

  /** A node that only forwards calls has no other reason to read them. */
  private void readLibraries(int table) {
    Runnable read = () -> {
      try {
        var _ = scripts.libraries().of(table);
      } finally {
        readingLibraries.remove(table);
      }
    };
    if (readingLibraries.add(table) && !pool.offer(table, read)) {
      readingLibraries.remove(table);
    }
  }
}
