package io.pika.cli;

import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.PasswordOptions;
import io.pika.cli.command.job.WaitOptions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes the reference of the commands from their help. */
final class CliPage {
  /** Options that many commands share. The page lists them once, and each command links to them. */
  private record Group(String name, CommandSpec spec) {
    Group(String name, Object mixin) {
      this(name, CommandSpec.forAnnotatedObject(mixin));
    }

    boolean isUsedBy(CommandSpec command) {
      return rows(command).containsAll(rows(spec));
    }
  }

  private static final List<Group> GROUPS = List.of(new Group("connection", new ManagerOptions()),
      new Group("output", new OutputOptions()), new Group("job", new WaitOptions()),
      new Group("password", new PasswordOptions()));

  private CliPage() {}

  /** The command and all below it, in the order of the help; aliases once. */
  static List<CommandLine> all(CommandLine root) {
    List<CommandLine> all = new ArrayList<>();
    all.add(root);
    new LinkedHashSet<>(root.getSubcommands().values()).forEach(each -> all.addAll(all(each)));
    return all;
  }

  static String markdown(CommandLine root) {
    StringBuilder page = new StringBuilder("## Commands\n\n| Command | Description |\n|---|---|\n");
    for (CommandLine command : new LinkedHashSet<>(root.getSubcommands().values())) {
      page.append("| [%1$s](#pika-%1$s) | %2$s |\n".formatted(command.getCommandName(),
          text(command.getCommandSpec().usageMessage().description()[0].formatted())));
    }
    page.append("\n## Common options\n\nEvery command accepts `-h`, `--help` and `-V`, `--version`.\n\n");
    for (Group group : GROUPS) {
      page.append("### Common " + group.name() + " options\n\n").append(table(rows(group.spec())));
    }
    all(root).stream().skip(1).forEach(command -> page.append(command.getParent() == root ? "## " : "### ")
        .append(section(command.getCommandSpec())));
    return page.toString();
  }

  private static String section(CommandSpec command) {
    StringBuilder section = new StringBuilder(command.qualifiedName() + "\n\n");
    if (command.subcommands().isEmpty()) {
      section.append("`" + synopsis(command) + "`");
      List.of(command.aliases()).forEach(alias -> section.append(" (alias: `" + alias + "`)"));
      section.append("\n\n");
    }
    section.append(text(String.join(" ", command.usageMessage().description()).formatted())).append("\n\n");
    List<Group> groups = GROUPS.stream().filter(group -> group.isUsedBy(command)).toList();
    List<String> own = new ArrayList<>(rows(command));
    groups.forEach(group -> own.removeAll(rows(group.spec())));
    section.append(table(own));
    if (!groups.isEmpty()) {
      section.append(groups.stream().map(group -> "[%1$s](#common-%1$s-options)".formatted(group.name()))
          .collect(Collectors.joining(", ", "Common options: ", ".\n\n")));
    }
    return section + footer(command);
  }

  private static String synopsis(CommandSpec command) {
    return command.positionalParameters().stream().map(parameter -> {
      String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
      return parameter.arity().min() > 0 ? " " + label : " [" + label + "]";
    }).collect(Collectors.joining("", "./" + command.qualifiedName() + " [OPTIONS]", ""));
  }

  /** Indented lines of a footer are examples and become code blocks; the other lines are prose. */
  private static String footer(CommandSpec command) {
    String footer = String.join("\n", command.usageMessage().footer()).formatted().lines()
        .map(line -> line.startsWith("  ") ? "```\n" + line.substring(2) + "\n```" : text(line))
        .collect(Collectors.joining("\n")).replace("```\n```\n", "").strip();
    return footer.isEmpty() ? "" : footer + "\n\n";
  }

  private static String table(List<String> rows) {
    return rows.isEmpty() ? "" : "| Argument | Description |\n|---|---|\n" + String.join("", rows) + "\n";
  }

  private static List<String> rows(CommandSpec command) {
    List<ArgSpec> arguments = new ArrayList<>(command.positionalParameters());
    command.options().stream().filter(option -> !option.usageHelp() && !option.versionHelp())
        .forEach(arguments::add);
    return arguments.stream().filter(argument -> !argument.hidden()).map(CliPage::row).toList();
  }

  private static String row(ArgSpec argument) {
    String name = argument.paramLabel();
    String description = text(String.join(" ", argument.description()).replace("%%", "%"));
    if (argument instanceof OptionSpec option) {
      String names = String.join(", ", option.names());
      name = (option.negatable() ? names.replace("--", "--[no-]") : names)
          + (option.arity().max() > 0 ? " " + name : "");
      // picocli marks every member of an exclusive group as required, even if the group is optional.
      description += option.required() && option.group() == null ? " Required." : "";
    }
    return "| `" + name.replace("|", "\\|") + "` | " + description + " |\n";
  }

  private static String text(String help) {
    return help.replaceAll("[|*~<]", "\\\\$0");
  }
}
