package io.pika.cli.command.table;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.serverless.ServerlessTable;
import io.pika.cli.show.Screen;
import io.pika.manager.rest.body.TableBody;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "relocate", mixinStandardHelpOptions = true, description = {
    "Move an active serverless table to another compute node.",
    "The new node prewarms its cache before it takes over. Clients stay connected."}, footer = {"",
        "Examples:", "  ./pika table relocate shop", "  ./pika table relocate shop --from 7 --to 12"})
public final class RelocateCommand implements Callable<Integer> {
  private final Surroundings surroundings;

  @Mixin ManagerOptions manager = new ManagerOptions();
  @Mixin OutputOptions output = new OutputOptions();
  @Parameters(paramLabel = "NAME", description = "Name of the table.") String name = "";
  @Option(names = "--from", paramLabel = "NODE", description = "Id of the writer or reader to replace. Default: every writer.") int from;
  @Option(names = "--to", paramLabel = "NODE", description = "Id of the preferred successor. Default: chosen by the manager.") int to;
  @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "180", description = "Maximum time to wait; the move continues afterwards. Default: ${DEFAULT-VALUE}.") int timeoutSeconds;

  public RelocateCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    Screen screen = output.screen(surroundings);
    JsonNode table = new ServerlessTable(manager.api(surroundings), name)
        .relocate(from, to, Duration.ofSeconds(timeoutSeconds));
    TableBody.Serverless after = ServerlessTable.serverless(table);
    String state = after.state();
    screen.done(table, "table " + name + (state.equals("active") ? " has moved" : " is " + state));
    if (to != 0 && !ServerlessTable.nodes(after, "writer").contains(to)
        && !ServerlessTable.nodes(after, "reader").contains(to)) {
      screen.hint("it is not on the preferred node " + to + "; see ./pika table show " + name);
    }
    return ExitCode.OK;
  }
}
