package io.pika.tests.tenant;

import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.CommandSpec;
import io.pika.proxy.protocol.Scope;
import io.pika.proxy.protocol.SubCommand;
import io.pika.proxy.protocol.Support;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Command lines for every subcommand and every command that is not confined to its keys, generated from the command table. */
final class CommandMatrix {
  /** They close the connection, sleep for their argument, or cost a slow hash for each argument. */
  private static final Set<Command> SKIPPED = EnumSet.of(Command.QUIT, Command.RESET, Command.WAIT,
      Command.WAITAOF, Command.AUTH);
  /** Keywords that the command table does not describe. */
  private static final List<String> WITH_KEYWORDS = List.of("client list id ?", "client kill id ?",
      "client kill addr ?",
      "client kill user ?", "client kill type pubsub", "client kill type normal", "client unblock ? error",
      "client tracking on redirect ?", "client tracking on bcast prefix ?", "acl dryrun ? get k",
      "acl log reset",
      "function list libraryname ? withcode", "scan 0 match ?", "copy ? k db ?", "evalsha ? 0", "fcall ? 0",
      "get ?",
      "eval return(redis.call('select',ARGV[1])) 0 ?", "config set notify-keyspace-events KEA",
      "config set maxclients 1");

  private CommandMatrix() {}

  /** Each row with its required arguments, and with one more if it takes more. A question mark stands for an argument. */
  static List<String> lines() {
    Stream<CommandSpec> commands = Arrays.stream(Command.values())
        .filter(command -> command.subCommands().isEmpty() && !SKIPPED.contains(command))
        .filter(command -> command.scope() != Scope.KEY || command.support() == Support.REFUSED)
        .map(Command::spec);
    Stream<CommandSpec> rows = Stream.concat(commands,
        Arrays.stream(SubCommand.values()).map(SubCommand::spec));
    return Stream.concat(rows.flatMap(CommandMatrix::lines), WITH_KEYWORDS.stream()).toList();
  }

  private static Stream<String> lines(CommandSpec row) {
    int words = row.redisName().contains("|") ? 2 : 1;
    String shortest = row.redisName().replace('|', ' ') + " ?".repeat(Math.abs(row.arity()) - words);
    return row.arity() < 0 ? Stream.of(shortest, shortest + " ?") : Stream.of(shortest);
  }
}
