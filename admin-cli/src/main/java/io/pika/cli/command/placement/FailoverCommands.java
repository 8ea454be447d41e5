package io.pika.cli.command.placement;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Column;
import io.pika.cli.show.Screen;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(name = "failover", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = {
    "Inspect and unblock leader failover.",
    "Failover is automatic. Use these commands when it has stopped because too many nodes or replicas are down."})
public final class FailoverCommands implements Runnable {
  private static final List<Column> COLUMNS = List.of(Column.of("table", "table"),
      Column.number("from", "from"),
      Column.number("to", "to"), Column.of("reason", "why"));

  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public FailoverCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "show", mixinStandardHelpOptions = true, description = "List slots without a leader and the reason their election is blocked.")
  int show(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    JsonNode failover = manager.api(surroundings).get("/failover");
    Screen screen = output.screen(surroundings);
    screen.list(failover, COLUMNS, failover.path("waiting"));
    String brake = failover.path("brake").asString("");
    if (!brake.isEmpty()) {
      screen.hint("pika: " + brake + "; to allow failover anyway, run ./pika failover release");
    }
    return ExitCode.OK;
  }

  @Command(name = "release", mixinStandardHelpOptions = true, description = {
      "Allow failover for five minutes even though most nodes are unreachable.",
      "First check that the nodes are down, and that the manager is not partitioned from them."})
  int release(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    JsonNode answer = manager.api(surroundings).order("POST", "/failover/release", null);
    output.screen(surroundings)
        .hint("failover is allowed for the next " + answer.path("seconds").asString() + " s");
    return ExitCode.OK;
  }

  @Command(name = "accept-loss", mixinStandardHelpOptions = true, description = {
      "Allow a table to elect leaders from its remaining replicas for five minutes.",
      "Acknowledged writes that only the missing replicas hold are lost, even if those replicas return. Asks for confirmation."})
  int acceptLoss(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "TABLE", description = "Name of the table.") String table,
      @Option(names = {"-y", "--yes"}, description = "Skip the confirmation prompt.") boolean yes)
      throws Exception {
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    if (!yes) {
      screen.hint("Acknowledged writes of table " + table + " may be lost. Type its name to continue:");
      String answer = new BufferedReader(new InputStreamReader(surroundings.in(), StandardCharsets.UTF_8))
          .readLine();
      if (answer == null || !answer.strip().equals(table)) {
        screen.hint("nothing was changed");
        return ExitCode.FAILED;
      }
    }
    JsonNode answer = api.order("POST", "/tables/" + ManagerApi.part(table) + "/accept-loss", null);
    screen.hint("leaders of table " + table + " are elected from its remaining replicas for the next "
        + answer.path("seconds").asString() + " s");
    return ExitCode.OK;
  }
}
