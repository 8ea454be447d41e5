package io.pika.cli.command.backup;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(name = "object-store", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = {
    "Test an object store, or replace a lost one.",
    "A store that was moved by copying all its objects needs no command."})
public final class ObjectStoreCommands implements Runnable {
  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public ObjectStoreCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "accept", mixinStandardHelpOptions = true, description = {
      "Use the store that the nodes have now, although it lacks the cluster's marker.",
      "Uploaded data and backups that it does not hold are lost. First check that its volume is mounted. Asks for confirmation."})
  int accept(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Option(names = {"-y", "--yes"}, description = "Skip the confirmation prompt.") boolean yes)
      throws Exception {
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    if (!yes) {
      screen.hint("Uploaded data and backups that the new store lacks are lost. Type accept to continue:");
      String answer = new BufferedReader(new InputStreamReader(surroundings.in(), StandardCharsets.UTF_8))
          .readLine();
      if (answer == null || !answer.strip().equals("accept")) {
        screen.hint("nothing was changed");
        return ExitCode.FAILED;
      }
    }
    JsonNode result = api.order("POST", "/object-store/accept", null);
    screen.done(result, result.path("changed").asBoolean(false)
        ? "the cluster uses the new object store"
        : "nothing was changed: a node finds the cluster's marker; correct the mount or object-store of those that do not");
    return ExitCode.OK;
  }
}
