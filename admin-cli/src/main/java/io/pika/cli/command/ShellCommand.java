package io.pika.cli.command;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.shell.Conversation;
import io.pika.cli.shell.Keyboard;
import io.pika.cli.shell.Shell;
import io.pika.cli.show.Screen;
import io.pika.core.model.NodeRole;
import io.pika.core.text.SecretText;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(name = "shell", mixinStandardHelpOptions = true, description = {
    "Run Redis commands on a table, like redis-cli.",
    "Connects to a node listed by the manager. Uses TLS if the node has a tls-port, verified with --ca-file.",
    "Prompts for the password if one is required."}, footer = {
        "", "Examples:", "  ./pika shell shop                        interactive; type help for help",
        "  ./pika shell shop GET user:1             one command",
        "  ./pika shell shop < commands.txt         one per line; exits with 1 on error",
        "  ./pika shell shop --user app SUBSCRIBE news",
        "  ./pika shell --node redis://127.0.0.1:9221 default PING     without a manager"})
final class ShellCommand implements Callable<Integer> {
  private static final int ATTEMPTS = 3;

  private final Surroundings surroundings;

  @Mixin private final ManagerOptions manager = new ManagerOptions();

  @Parameters(index = "0", arity = "0..1", paramLabel = "TABLE", description = "Name of the table. Default: ${DEFAULT-VALUE}.") private String table = "default";

  @Parameters(index = "1..*", arity = "0..*", paramLabel = "COMMAND", parameterConsumer = Verbatim.class, description = "Run this command and exit. Exits with 1 on an error reply.") private List<String> command = new ArrayList<>();

  @Option(names = "--user", paramLabel = "NAME", description = "ACL user. Default: the default user, with the table's password.") private @Nullable String user;

  @Option(names = "--password-file", paramLabel = "FILE", description = "File that contains the password. Default: PIKA_TABLE_PASSWORD, then a prompt.") private @Nullable Path passwordFile;

  @Option(names = "--node", paramLabel = "ADDRESS", description = "Connect to this node without contacting the manager: redis://host:port, or rediss:// for TLS.") private @Nullable String node;

  @Option(names = "--raw", negatable = true, description = "Print raw values, without type annotations. Default: raw unless the output is a terminal.") private @Nullable Boolean raw;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  /** From a command's first word on nothing is an option of ours, whatever it looks like. */
  static final class Verbatim implements IParameterConsumer {
    @Override
    public void consumeParameters(Stack<String> arguments, ArgSpec parameter, CommandSpec command) {
      List<String> words = new ArrayList<>();
      while (!arguments.isEmpty()) {
        words.add(arguments.pop());
      }
      parameter.setValue(words);
    }
  }

  ShellCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ApiException {
    Libraries.quiet();
    Screen.TerminalTraits traits = surroundings.screen().traits();
    boolean typed = raw == null ? traits.outIsTerminal() : !raw;
    try (Conversation conversation = new Conversation(nodes(), manager.trust(surroundings))) {
      conversation.connect();
      login(conversation);
      Shell shell = new Shell(conversation, surroundings.out(), typed ? Shell.Form.TYPED : Shell.Form.RAW);
      if (!command.isEmpty()) {
        return shell.run(command.stream().map(word -> word.getBytes(StandardCharsets.UTF_8)).toList())
            ? ExitCode.OK
            : ExitCode.FAILED;
      }
      if (!traits.inIsTerminal() || !traits.outIsTerminal()) {
        return shell.run(new BufferedInputStream(surroundings.in())) == 0 ? ExitCode.OK : ExitCode.FAILED;
      }
      surroundings.screen().hint("connected to " + conversation.node() + "; help tells more, Ctrl-D leaves");
      try (Terminal terminal = TerminalBuilder.builder().system(true).nativeSignals(true).build()) {
        new Keyboard(terminal, conversation, shell, history()).run();
      }
      return ExitCode.OK;
    }
  }

  /** Those that are alive first. */
  private List<RedisAddress> nodes() throws IOException, InterruptedException, ApiException {
    if (node != null) {
      try {
        return List.of(RedisAddress.parse(node));
      } catch (IllegalArgumentException wrong) {
        throw new ParameterException(spec.commandLine(), "--node: " + wrong.getMessage());
      }
    }
    ManagerApi api = manager.api(surroundings);
    api.get("/tables/" + ManagerApi.part(table)); // a node does not tell which tables there are
    List<RedisAddress> nodes = api.get("/nodes").path("nodes").valueStream()
        .filter(ShellCommand::servesClients)
        .sorted((one, other) -> Boolean.compare(isAlive(other), isAlive(one))).map(ShellCommand::address)
        .toList();
    if (nodes.isEmpty()) {
      throw new ApiException(ApiException.Kind.FAILED, "the cluster has no node");
    }
    return nodes;
  }

  /** Compute nodes exit at every suspend. A manager without roles has data nodes only. */
  private static boolean servesClients(JsonNode node) {
    return !node.has("roles") || node.path("roles").valueStream().map(JsonNode::asString)
        .anyMatch(role -> role.equals(NodeRole.DATA.word()) || role.equals(NodeRole.GATEWAY.word()));
  }

  private static boolean isAlive(JsonNode node) {
    return node.path("state").asString("").equals("alive");
  }

  private static RedisAddress address(JsonNode node) {
    int tlsPort = node.path("tlsPort").asInt(0);
    return new RedisAddress(node.path("host").asString(""),
        tlsPort == 0 ? node.path("clientPort").asInt() : tlsPort,
        tlsPort != 0, null, null, null);
  }

  private void login(Conversation conversation) throws IOException, ApiException {
    Optional<String> password = password();
    RedisReply reply = password.isPresent()
        ? authenticate(conversation, password.get())
        : enter(conversation);
    for (int attempt = 1; asksForPassword(reply) && password.isEmpty() && attempt <= ATTEMPTS; attempt++) {
      String typed = surroundings.prompt().ask("Password of " + name() + ": ");
      if (typed == null) {
        throw new ApiException(ApiException.Kind.NOT_PERMITTED,
            name() + " has a password: --password-file, or PIKA_TABLE_PASSWORD");
      }
      reply = authenticate(conversation, SecretText.clean(typed, "the password"));
    }
    if (reply.isError()) {
      throw new ApiException(ApiException.Kind.NOT_PERMITTED, name() + ": " + reply.text());
    }
  }

  /** Without a password, as far as that goes. */
  private RedisReply enter(Conversation conversation) throws IOException {
    if (user != null) {
      return new RedisReply.Err("NOAUTH");
    }
    return table.equals("default") ? conversation.say("PING") : conversation.say("SELECT", table);
  }

  private RedisReply authenticate(Conversation conversation, String password) throws IOException {
    return conversation.say("AUTH", user == null ? table : user + "@" + table, password);
  }

  private static boolean asksForPassword(RedisReply reply) {
    return reply.isError() && (reply.text().startsWith("NOAUTH") || reply.text().startsWith("WRONGPASS")
        || reply.text().startsWith("ERR DB index"));
  }

  private String name() {
    return user == null ? "table " + table : "user " + user + " of table " + table;
  }

  private Optional<String> password() throws IOException {
    return SecretText.find(passwordFile, surroundings.environment(), "PIKA_TABLE_PASSWORD");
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
