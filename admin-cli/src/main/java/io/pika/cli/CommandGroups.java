package io.pika.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lists the commands in the help by task. */
final class CommandGroups {
  record Group(String title, List<String> commands) {
    Group(String title, String commands) {
      this(title, List.of(commands.split(" ", -1)));
    }
  }

  static final List<Group> ALL = List.of(
      new Group("Run Pika on this machine", "dev up down logs server"),
      new Group("Use a database", "table connection-string shell changes import export backup usage"),
      new Group("Sign in and grant access",
          "login logout profile tenant user account token audit encryption"),
      new Group("Monitor", "status top doctor serverless job timeline history watch webhook"),
      new Group("Operate the cluster", "node restart upgrade revision region compute-ticket"),
      new Group("Recover from a disaster", "standby recover wal object-store meta"),
      new Group("Place classic tables", "slot range rebalance balancing failover raft"),
      new Group("About this program", "completion version"));

  private CommandGroups() {}

  static void apply(CommandLine root) {
    root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, _ -> "");
    root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::render);
  }

  private static String render(Help help) {
    Map<String, Help> all = help.subcommands();
    StringBuilder text = new StringBuilder();
    for (Group group : ALL) {
      Map<String, Help> commands = new LinkedHashMap<>();
      for (String name : group.commands) {
        all.forEach((names, command) -> {
          if (command.commandSpec().name().equals(name)) {
            commands.put(names, command);
          }
        });
      }
      text.append(help.createHeading("%n%s:%n", group.title)).append(help.commandList(commands));
    }
    return text.toString();
  }
}
