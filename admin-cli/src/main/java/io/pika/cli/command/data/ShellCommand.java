package io.pika.cli.command.data;

import io.pika.cli.api.ApiException;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Libraries;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.shell.Conversation;
import io.pika.cli.shell.Keyboard;
import io.pika.cli.shell.Shell;
import io.pika.cli.show.Screen;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Stack;
import java.util.concurrent.Callable;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "shell", mixinStandardHelpOptions = true, description = {
    "Run Redis commands on a table, like redis-cli.",
    "Connects to a node listed by the manager. Uses TLS if the node has a tls-port, verified with --ca-file.",
    "Prompts for the password if one is required."}, footer = {
        "", "Examples:", "  ./pika shell shop                       # interactive; type help for help",
        "  ./pika shell shop GET user:1            # one command",
        "  ./pika shell shop < commands.txt        # one per line; exits with 1 on error",
        "  ./pika shell shop --user app SUBSCRIBE news",
        "  ./pika shell redis://acme:secret@127.0.0.1:9220/3",
        "  ./pika shell --node redis://127.0.0.1:9221 default PING    # without a manager"})
public final class ShellCommand implements Callable<Integer> {

  private final Surroundings surroundings;

  @Mixin private final ManagerOptions manager = new ManagerOptions();

  @Parameters(index = "0", arity = "0..1", paramLabel = "TABLE", description = "Name of the table, or a redis://, rediss:// or pika:// URL. Default: ${DEFAULT-VALUE}.") private String table = "default";

  @Parameters(index = "1..*", arity = "0..*", paramLabel = "COMMAND", parameterConsumer = Verbatim.class, description = "Run this command and exit. Exits with 1 on an error reply.") private List<String> command = new ArrayList<>();

  @Mixin private final LoginOptions login = new LoginOptions();

  @Option(names = "--raw", negatable = true, description = "Print raw values, without type annotations. Default: raw unless the output is a terminal.") private @Nullable Boolean raw;

  /** From a command's first word on nothing is an option of ours, whatever it looks like. */
  public static final class Verbatim implements IParameterConsumer {
    @Override
    public void consumeParameters(Stack<String> arguments, ArgSpec parameter, CommandSpec command) {
      List<String> words = new ArrayList<>();
      while (!arguments.isEmpty()) {
        words.add(arguments.pop());
      }
      parameter.setValue(words);
    }
  }

  public ShellCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ApiException {
    Libraries.quiet();
    Screen.TerminalTraits traits = surroundings.screen().traits();
    boolean typed = raw == null ? traits.outIsTerminal() : !raw;
    try (Conversation conversation = new TableLogin(surroundings, manager, login, table).connect(null)) {
      Shell shell = new Shell(conversation, surroundings.out(), typed ? Shell.Form.TYPED : Shell.Form.RAW);
      if (!command.isEmpty()) {
        return shell.run(command.stream().map(word -> word.getBytes(StandardCharsets.UTF_8)).toList())
            ? ExitCode.OK
            : ExitCode.FAILED;
      }
      if (!traits.inIsTerminal() || !traits.outIsTerminal()) {
        return shell.run(new BufferedInputStream(surroundings.in())) == 0 ? ExitCode.OK : ExitCode.FAILED;
      }
      surroundings.screen()
          .hint("connected to " + conversation.node() + "; type help for help, or Ctrl-D to exit");
      try (Terminal terminal = TerminalBuilder.builder().system(true).nativeSignals(true).build()) {
        new Keyboard(terminal, conversation, shell, history()).run();
      }
      return ExitCode.OK;
    }
  }

  /** PIKA_HISTORY, empty for none; else in the home directory, if there is one. */
  private @Nullable Path history() {
    String chosen = surroundings.environment().get("PIKA_HISTORY");
    String home = surroundings.environment().getOrDefault("HOME", "");
    if (chosen != null) {
      return chosen.isEmpty() ? null : Path.of(chosen);
    }
    return home.isEmpty() || !Files.isWritable(Path.of(home)) ? null : Path.of(home, ".pika_history");
  }
}
