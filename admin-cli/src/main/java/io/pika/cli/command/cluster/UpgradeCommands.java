package io.pika.cli.command.cluster;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Column;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import io.pika.cli.show.TextTable;
import io.pika.core.model.FeatureLevel;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(name = "upgrade", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = {
    "Show or raise the cluster's feature level.",
    "After a software upgrade, new formats and table kinds stay off until the level is finalized."})
public final class UpgradeCommands implements Runnable {
  private static final List<Column> NODES = List.of(Column.number("node", "id"), Column.of("name", "name"),
      Column.of("state", "state"), Column.of("version", "softwareVersion"),
      Column.number("supports level", "featureLevel"));

  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public UpgradeCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "status", mixinStandardHelpOptions = true, description = "Show the feature level and the highest level that each node supports.")
  int status(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    Screen screen = output.screen(surroundings);
    JsonNode upgrade = manager.api(surroundings).get("/upgrade");
    if (screen.form() == OutputForm.TABLE) {
      screen.say(summary(upgrade));
      screen.say("");
    }
    screen.list(upgrade, NODES, upgrade.path("nodes"));
    return ExitCode.OK;
  }

  @Command(name = "finalize", mixinStandardHelpOptions = true, description = {
      "Raise the feature level to the highest that the manager supports.",
      "Upgrade every manager and node first. This cannot be undone: older versions are refused afterwards."})
  int finalizeLevel(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    Screen screen = output.screen(surroundings);
    JsonNode upgrade = manager.api(surroundings).order("POST", "/upgrade/finalize", null);
    screen.done(upgrade, summary(upgrade));
    if (upgrade.path("featureLevel").asInt(0) < FeatureLevel.MAX) {
      screen.hint("warning: this version supports feature level " + FeatureLevel.MAX
          + ", but the manager runs an older one; restart it with this version and finalize again");
    }
    return ExitCode.OK;
  }

  private static String summary(JsonNode upgrade) {
    String current = "feature level " + upgrade.path("featureLevel").asInt(0);
    if (upgrade.path("finalized").asBoolean(false)) {
      return current + " is finalized";
    }
    return current + "; " + (upgrade.path("canFinalize").asBoolean(false)
        ? "level " + upgrade.path("maxFeatureLevel").asInt(0) + " is available: ./pika upgrade finalize"
        : TextTable.clean(upgrade.path("reason").asString("")));
  }
}
