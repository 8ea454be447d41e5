package io.pika.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.api.FakeManager;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Whatever the console does can be done by REST and from the command line: its routes are compared with those that the manager documents,
 * and with what every command asks of a manager that writes it down. The result is the table at the end of docs/generated/rest-api.md; written
 * anew as {@link PagesTest} says.
 */
class RoutesPageTest {
  /** What a command line has instead. */
  private static final Map<String, String> INSTEAD = Map.ofEntries(
      Map.entry("GET /api/v1/session/providers", "not needed"),
      Map.entry("GET /api/v1/session/oidc", "not needed"),
      Map.entry("GET /api/v1/session/oidc/callback", "not needed"),
      Map.entry("POST /api/v1/tables/{table}/query", "`shell` connects as a Redis client"),
      Map.entry("POST /api/v1/tables/{table}/commands", "`shell` connects as a Redis client"),
      Map.entry("POST /api/v1/session", "not needed: uses `--token-file` or `PIKA_TOKEN`"),
      Map.entry("DELETE /api/v1/session", "not needed"),
      Map.entry("PUT /api/v1/session/password", "an admin runs `account set`"),
      Map.entry("GET /api/v1/events", "not needed: commands poll"),
      Map.entry("GET /api/v1/version", "`version` prints only the CLI's version"),
      Map.entry("GET /api/v1/tables/{table}/slots", "included in `table show`"));
  /** Every answer at once: commands take what they look for. */
  private static final String ANSWER = """
      {"id": 7, "status": "done", "name": "shop", "table": "shop", "slots": 64, "role": "viewer", "state": "alive",
       "host": "127.0.0.1", "clientPort": 1, "from": "2026-01-01T00:00:00Z", "stepSeconds": 10, "replicas": 1, "equal": 1,
       "nodes": [{"id": 7}], "rules": [], "enabled": true, "done": true, "serverless": {}, "ranges": [{"from": 0, "to": 63, "leader": 1, "replicas": [1], "epoch": 1}]}""";
  /** Which manager, how it is written, how long: they change nothing of what is asked for. */
  private static final Set<String> NOT_TRIED = Set.of("--manager", "--token", "--token-file", "--ca-file",
      "--dir", "--profile", "--output", "--help", "--version", "--no-wait", "--password-prompt",
      "--password-stdin");

  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path temporary;

  private final StringWriter said = new StringWriter();

  private CommandLine commandLine(String manager) {
    PrintWriter nowhere = new PrintWriter(said);
    return PikaCommand.create(new Surroundings(new Screen(nowhere, nowhere, Screen.TerminalTraits.NONE),
        Map.of("PIKA_MANAGER", manager), temporary, Path.of("/java"),
        new ByteArrayInputStream("twelve letters and more\n".getBytes(StandardCharsets.UTF_8)),
        OutputStream.nullOutputStream(),
        question -> "twelve-letters-and-more", "1.2"));
  }

  @Test
  void whatTheConsoleDoesCanBeDoneByRestAndFromTheCommandLine() throws Exception {
    Routes routes = new Routes();
    Set<String> console = ConsoleRoutes.read(PagesTest.root(), routes);
    Map<String, Set<String>> commands = commands(routes);
    StringBuilder table = new StringBuilder("| Route | Console | CLI |\n|---|---|---|\n");
    List<String> missing = new ArrayList<>();
    for (String route : routes.names()) {
      Set<String> can = commands.getOrDefault(route, Set.of());
      if (can.isEmpty() && !INSTEAD.containsKey(route)) {
        missing.add(route);
      }
      table.append("| `").append(route).append("` | ").append(console.contains(route) ? "yes" : "")
          .append(" | ")
          .append(can.isEmpty()
              ? INSTEAD.getOrDefault(route, "")
              : String.join(", ", can.stream().map(command -> "`" + command + "`").toList()))
          .append(" |\n");
    }
    assertThat(missing).as("routes that no command asks for: %s; these were tried: %s", missing, said)
        .isEmpty();
    assertThat(INSTEAD.keySet()).as("has a command by now").doesNotContainAnyElementsOf(commands.keySet());
    PagesTest.check("docs/generated/rest-api.md", table.toString());
  }

  /** The commands by the routes that they ask for; those that ask for the most are named where nobody else does. */
  private Map<String, Set<String>> commands(Routes routes) throws IOException {
    Map<String, Set<String>> all = new TreeMap<>();
    try (FakeManager manager = new FakeManager()) {
      manager.otherwise = ANSWER;
      manager.answer("POST /tables/7/verification", 200, "{\"replicas\": 2, \"equal\": 1}");
      CommandLine pika = commandLine(manager.url());
      for (CommandLine command : CliPage.all(pika)) {
        if (command.getSubcommands().isEmpty() && command.getCommandSpec().findOption("--manager") != null) {
          for (List<String> arguments : tries(command)) {
            manager.asked.clear();
            pika.execute(arguments.toArray(String[]::new));
            String name = command.getCommandSpec().qualifiedName().replaceFirst("^pika ", "");
            for (String request : manager.asked) {
              String route = routes.name(request.split(" ")[0] + " " + request.split(" ")[1]);
              all.computeIfAbsent(route, any -> new TreeSet<>())
                  .add(route.endsWith("?dry-run") ? name + " --dry-run" : name);
            }
          }
        }
      }
    }
    return all;
  }

  /** With what it needs, then with each further option, and with all of them. */
  private static List<List<String>> tries(CommandLine command) {
    List<String> needed = new ArrayList<>(
        List.of(command.getCommandSpec().qualifiedName().replaceFirst("^pika ", "").split(" ")));
    List<List<String>> further = new ArrayList<>();
    further.add(List.of());
    for (OptionSpec option : command.getCommandSpec().options()) {
      List<String> given = option.arity().max() == 0
          ? List.of(option.longestName())
          : List.of(option.longestName(), value(option.type()));
      if (option.longestName().equals("--timeout")) {
        needed.addAll(List.of("--timeout", "1")); // what is waited for may never come here
      } else if (option.required() || option.longestName().equals("--yes")) {
        needed.addAll(given);
      } else if (!NOT_TRIED.contains(option.longestName()) && !option.paramLabel().equals("ADDRESS")) {
        further.add(given);
      }
    }
    for (PositionalParamSpec parameter : command.getCommandSpec().positionalParameters()) {
      if (parameter.arity().min() > 0) {
        needed.add(value(parameter.type()));
      }
    }
    // These exclude the options for replication.
    Set<String> settings = Set.of("--suspend-after", "--retention", "--compute", "--eviction", "--ttl");
    further.add(further.stream().filter(option -> option.stream().noneMatch(settings::contains))
        .flatMap(List::stream)
        .toList());
    if (command.getCommandName().equals("set") && command.getCommandSpec().findOption("--replicas") != null) {
      further.add(List.of("--replicas", "7", "--dry-run"));
    }
    return further.stream().map(more -> {
      List<String> arguments = new ArrayList<>(needed);
      arguments.addAll(more);
      return arguments;
    }).toList();
  }

  private static String value(Class<?> type) {
    return type.isEnum() ? type.getEnumConstants()[0].toString() : "7";
  }
}
