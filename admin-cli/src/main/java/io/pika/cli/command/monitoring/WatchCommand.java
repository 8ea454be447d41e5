package io.pika.cli.command.monitoring;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.data.ShellCommand;
import io.pika.cli.show.LivePage;
import io.pika.cli.show.Screen;
import io.pika.cli.show.Screen.TerminalTraits;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

@Command(name = "watch", mixinStandardHelpOptions = true, description = {
    "Repeat a read-only command until you press q or Ctrl-C.",
    "Works with commands such as list, show, status and hot-keys. Runs once if the output is not a terminal."}, footer = {
        "", "Examples:",
        "  ./pika watch table list", "  ./pika watch -n 5 slot list shop"})
public final class WatchCommand implements Callable<Integer> {
  /** Nobody should drop a table each second. */
  private static final Set<String> ONLY_LOOK = Set.of("list", "show", "status", "doctor", "audit",
      "timeline", "history", "hot-keys", "big-keys", "slow-log", "usage");

  private final Surroundings surroundings;
  private final Function<Surroundings, CommandLine> commandLines;

  @Option(names = {"-n",
      "--interval"}, paramLabel = "SECONDS", description = "Time between runs. Default: ${DEFAULT-VALUE}.") private double seconds = 1;

  @Parameters(arity = "1..*", paramLabel = "COMMAND", parameterConsumer = ShellCommand.Verbatim.class, description = "Command to repeat, with its options.") private List<String> command = new ArrayList<>();

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public WatchCommand(Surroundings surroundings, Function<Surroundings, CommandLine> commandLines) {
    this.surroundings = surroundings;
    this.commandLines = commandLines;
  }

  @Override
  public Integer call() throws IOException {
    check();
    TerminalTraits traits = surroundings.screen().traits();
    if (!traits.inIsTerminal() || !traits.outIsTerminal()) {
      return commandLines.apply(surroundings).execute(command.toArray(String[]::new));
    }
    try (LivePage page = new LivePage()) {
      do {
        page.draw(look(page.columns()));
      } while (!leaves(page));
    }
    return ExitCode.OK;
  }

  private boolean leaves(LivePage page) throws IOException {
    long end = System.nanoTime() + (long) (Math.max(0.1, seconds) * 1e9);
    for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
      if (page.key(left / 1_000_000 + 1) == 'q') {
        return true;
      }
    }
    return false;
  }

  private void check() {
    ParseResult parsed;
    try {
      parsed = commandLines.apply(surroundings).parseArgs(command.toArray(String[]::new));
    } catch (ParameterException wrong) {
      throw new ParameterException(spec.commandLine(), String.valueOf(wrong.getMessage()), wrong);
    }
    while (parsed.hasSubcommand()) {
      parsed = parsed.subcommand();
    }
    String name = parsed.commandSpec().name();
    if (!ONLY_LOOK.contains(name)) {
      throw new ParameterException(spec.commandLine(),
          name + " cannot be watched; watch repeats only these read-only commands: "
              + String.join(", ", ONLY_LOOK.stream().sorted().toList()));
    }
  }

  /** What it writes, errors too, in lines that fit. */
  private List<String> look(int columns) {
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text);
    Screen screen = new Screen(writer, writer, new TerminalTraits(false, true, false, columns, false));
    CommandLine again = commandLines.apply(surroundings.with(screen));
    again.execute(command.toArray(String[]::new));
    writer.flush();
    return text.toString().lines()
        .map(line -> line.length() > columns ? line.substring(0, columns - 1) + "…" : line)
        .toList();
  }
}
