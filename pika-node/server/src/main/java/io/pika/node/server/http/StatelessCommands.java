package io.pika.node.server.http;

import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.SubCommand;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Requests share connections, so none may change its connection or keep it waiting. */
final class StatelessCommands {
  private static final Set<Command> STATEFUL = EnumSet.of(Command.AUTH, Command.HELLO, Command.SELECT,
      Command.RESET, Command.QUIT, Command.MULTI, Command.EXEC, Command.DISCARD, Command.WATCH,
      Command.UNWATCH, Command.SUBSCRIBE, Command.UNSUBSCRIBE, Command.PSUBSCRIBE, Command.PUNSUBSCRIBE,
      Command.SSUBSCRIBE, Command.SUNSUBSCRIBE, Command.MONITOR, Command.READONLY, Command.READWRITE,
      Command.PKCONSISTENCY, Command.PKASOF, Command.SYNC, Command.PSYNC, Command.REPLCONF, Command.WAIT,
      Command.WAITAOF);
  private static final Set<SubCommand> STATEFUL_SUBCOMMANDS = EnumSet.of(SubCommand.CLIENT_REPLY,
      SubCommand.CLIENT_TRACKING, SubCommand.CLIENT_CACHING);
  /** They read nothing but the server's state, and so lack the flag. */
  private static final Set<Command> INFORMING = EnumSet.of(Command.PING, Command.INFO, Command.COMMAND);

  private StatelessCommands() {}

  /** Null if the command may run. */
  static @Nullable String refusal(Request request) {
    Command command = request.command();
    if (command == null) {
      return null;
    }
    SubCommand subCommand = request.subCommand();
    if (STATEFUL.contains(command) || STATEFUL_SUBCOMMANDS.contains(subCommand)) {
      return "ERR '" + (subCommand == null ? command.redisName() : subCommand.redisName())
          + "' needs a connection of its own; use a Redis client";
    }
    return blocks(command, request)
        ? "ERR '" + command.redisName() + "' would block; use its non-blocking form, or a Redis client"
        : null;
  }

  /** The same, and it may only read. */
  static @Nullable String refusalOfQuery(Request request) {
    Command command = request.command();
    SubCommand subCommand = request.subCommand();
    boolean reads = command == null || INFORMING.contains(command)
        || (subCommand == null ? command.spec() : subCommand.spec()).has(Flag.READS);
    return reads ? refusal(request) : "ERR a query may only read";
  }

  private static boolean blocks(Command command, Request request) {
    if (command == Command.PKCHANGES) {
      return IntStream.iterate(2, i -> i < request.size(), i -> i + 2)
          .anyMatch(i -> request.argIs(i, "BLOCK"));
    }
    if (command != Command.XREAD && command != Command.XREADGROUP) {
      return command.has(Flag.BLOCKING);
    }
    for (int i = 1; i < request.size() && !request.argIs(i, "STREAMS"); i++) {
      if (request.argIs(i, "BLOCK")) {
        return true;
      }
      i += request.argIs(i, "GROUP") ? 2 : 0;
    }
    return false;
  }
}
