package io.pika.cli.command.process;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Surroundings;
import io.pika.cli.local.Member;
import io.pika.core.model.NodeRole;
import io.pika.core.settings.NodeMemory;
import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** Computes the command of one server process. The launcher script executes it, because a JVM cannot replace itself. */
@Command(name = "server", mixinStandardHelpOptions = true, description = {
    "Run a node, a manager or a standalone server in the foreground, for systemd or a container.",
    "A node's JVM sizes are derived from its memory setting. Signals go directly to the server, and the exit code is the server's (docs/deployment.md).",
    "Other options, such as --new-admin-token, are passed to the server. docs/generated/settings.md lists the settings."}, footer = {
        "", "Examples:",
        "  ./pika server standalone --set dir=/var/lib/pika",
        "  ./pika server manager --config etc/pika-manager.yaml",
        "  ./pika server node --config etc/pika-node.yaml --set memory=4gb"})
public final class ServerCommand implements Callable<Integer> {
  /** Read only to choose the JVM options and the AOT cache. The node validates it. */
  private static final Setting<String> ROLES = Setting.string("roles", "", "The node's roles.");

  private final Surroundings surroundings;

  @Parameters(index = "0", paramLabel = "node|manager|standalone", description = "The server to run.") private String server = "";

  @Option(names = "--config", paramLabel = "FILE", description = "Settings file. etc/ has a sample for each role.") private @Nullable Path config;

  @Option(names = "--set", paramLabel = "NAME=VALUE", description = "Override one setting. Repeatable.") private List<String> assignments = List
      .of();

  @Option(names = "--print-command", description = "Print the server's command, one argument per line, and exit.") private boolean printCommand;

  @Unmatched private List<String> switches = new ArrayList<>();

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public ServerCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException {
    if (!printCommand) {
      throw usage("start servers with the pika script, or add --print-command");
    }
    // The server reads the file again, and would find a pipe empty.
    if (config != null && !Files.isRegularFile(config)) {
      throw usage("--config " + config + " is missing or is not a regular file");
    }
    List<String> command = new ArrayList<>(
        surroundings.programs().foreground(kind(), peek(NodeMemory.SETTING), surroundings.environment()));
    if (config != null) {
      command.add("--config=" + config.toAbsolutePath());
    }
    assignments.forEach(assignment -> command.add("--set=" + assignment));
    command.addAll(switches);
    if (command.stream().anyMatch(argument -> argument.contains("\n"))) {
      throw usage("an argument contains a line break");
    }
    command.forEach(surroundings.screen().out()::println);
    surroundings.screen().out().flush();
    return ExitCode.OK;
  }

  /** The member of a local cluster whose program, JVM options and AOT cache fit this server. */
  private Member kind() {
    if (server.equals("manager")) {
      return new Member.Manager();
    }
    if (server.equals("standalone")) {
      return new Member.Standalone();
    }
    if (!server.equals("node")) {
      throw usage(
          "the server must be node, manager or standalone, not " + server
              + "; a node's roles setting selects its role");
    }
    List<NodeRole> roles = Stream.of(peek(ROLES).split("[,\\s]+")).map(NodeRole::of).flatMap(Optional::stream)
        .toList();
    if (roles.contains(NodeRole.COMPUTE)) {
      return Member.Compute.ANY;
    }
    if (roles.contains(NodeRole.WAL) || roles.contains(NodeRole.STORAGE)) {
      return new Member.StorageNode(1);
    }
    return roles.contains(NodeRole.GATEWAY) ? new Member.Gateway() : new Member.Node(1);
  }

  private <T> T peek(Setting<T> setting) {
    return Settings.peek(setting, config, assignments);
  }

  private ParameterException usage(String problem) {
    return new ParameterException(spec.commandLine(), problem);
  }
}
