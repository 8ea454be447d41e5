package io.pika.node.command.registry;

import io.pika.node.engine.task.BlockingCommand;
import io.pika.node.engine.task.KeyHandler;
import io.pika.proxy.protocol.Access;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Group;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.Scope;
import io.pika.proxy.protocol.SubCommand;
import io.pika.proxy.protocol.Support;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Which code runs a row of the command table: every command that is served or split and works on keys is bound here
 * exactly once. Immutable when built; for any thread.
 */
public final class HandlerRegistry {
  private final Map<Command, KeyHandler> commands = new EnumMap<>(Command.class);
  private final Map<SubCommand, KeyHandler> subCommands = new EnumMap<>(SubCommand.class);
  private final Map<Command, KeyHandler> alone = new EnumMap<>(Command.class);
  private final Map<Command, BlockingCommand.Parser> waiting = new EnumMap<>(Command.class);

  private final Map<Command, KeyHandler> nested = new EnumMap<>(Command.class);
  private @Nullable KeyHandler part;
  private @Nullable KeyHandler usersScript;

  /** Puts something around whatever runs a command that writes. To be called before the handlers are used. */
  public HandlerRegistry around(UnaryOperator<KeyHandler> writing) {
    commands.replaceAll(
        (command, handler) -> command.access() == Access.WRITE ? writing.apply(handler) : handler);
    subCommands.replaceAll(
        (command, handler) -> command.access() == Access.WRITE ? writing.apply(handler) : handler);
    waiting.replaceAll((command, parser) -> command.access() == Access.WRITE
        ? (args, keys) -> new WrappedBlockingCommand(args.request(), parser.parse(args, keys), writing)
        : parser);
    return this;
  }

  /** Wraps the commands that only read. Scripts are left out, because the commands that they call are wrapped. */
  public HandlerRegistry aroundReads(UnaryOperator<KeyHandler> reading) {
    commands.replaceAll(
        (command, handler) -> command.access() == Access.READ && command.spec().group() != Group.SCRIPTS
            ? reading.apply(handler)
            : handler);
    alone.replaceAll((_, handler) -> reading.apply(handler));
    return this;
  }

  /** What runs a request; null where its row is bound to nothing: no such command or none on keys. */
  public @Nullable KeyHandler find(Request request) {
    Command command = request.command();
    if (command == null) {
      return null;
    }
    if (command == Command.PKPART) {
      return part;
    }
    if (command == Command.PKRUNAS) {
      return usersScript;
    }
    KeyHandler handler = commands.get(command);
    if (handler != null) {
      return handler;
    }
    SubCommand subCommand = request.subCommand();
    return subCommand == null ? null : subCommands.get(subCommand);
  }

  /** The same for a request that stands alone, in no transaction and no script: its reply may come in pieces. */
  public @Nullable KeyHandler findAlone(Request request) {
    Command command = request.command();
    KeyHandler handler = command == null ? null : alone.get(command);
    return handler == null ? find(request) : handler;
  }

  /** What reads a request that may wait; null where its command never does. */
  public BlockingCommand.@Nullable Parser findWaiting(Request request) {
    Command command = request.command();
    return command == null ? null : waiting.get(command);
  }

  /** Like {@link #find}, inside a script or transaction on a one-slot table. */
  public @Nullable KeyHandler findNested(Request request) {
    KeyHandler handler = find(request);
    return handler == null ? nested.get(request.command()) : handler;
  }

  /** Binds a command without keys for {@link #findNested}. To be called before the handlers are used. */
  public void onNested(Command command, KeyHandler handler) {
    check(nested.put(command, handler) == null, command.redisName());
  }

  public boolean isBound(Command command) {
    return commands.containsKey(command);
  }

  public boolean isBound(SubCommand subCommand) {
    return subCommands.containsKey(subCommand);
  }

  public void on(Command command, KeyHandler handler) {
    check(isOnKeys(command.support(), command.scope()), command.redisName());
    check(commands.put(command, handler) == null, command.redisName());
  }

  /** What runs a command, that is bound besides, when it stands alone. */
  public void onAlone(Command command, KeyHandler handler) {
    check(command.access() == Access.READ && alone.put(command, handler) == null, command.redisName());
  }

  /** What nodes ask of each other: nothing is put around it, for it tells by itself what it does to keys. */
  public void onPart(KeyHandler handler) {
    part = handler;
  }

  /** What runs a {@code UserScript}. */
  public void onUsersScript(KeyHandler handler) {
    usersScript = handler;
  }

  /** A command that may wait. Where it must not, as in a transaction, it looks once. */
  public void onWaiting(Command command, BlockingCommand.Parser parser) {
    waiting.put(command, parser);
    on(command, (args, keys) -> {
      BlockingCommand once = parser.parse(args, keys);
      Reply found = once.attempt(keys, once.keys());
      return found == null ? once.nothing() : found;
    });
  }

  public void on(SubCommand subCommand, KeyHandler handler) {
    check(isOnKeys(subCommand.support(), subCommand.scope()), subCommand.redisName());
    KeyHandler behindName = (args, keys) -> {
      args.takeBytes();
      return handler.run(args, keys);
    };
    check(subCommands.put(subCommand, behindName) == null, subCommand.redisName());
  }

  /** Whether rows of this kind are bound here. */
  static boolean isOnKeys(Support support, Scope scope) {
    return scope == Scope.KEY && (support == Support.SERVED || support == Support.SPLIT);
  }

  private static void check(boolean right, String name) {
    if (!right) {
      throw new IllegalStateException(name + " is bound twice, or is no row that runs on keys");
    }
  }
}
