package io.pika.cli.command.backup;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import io.pika.cli.show.TextTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "standby", mixinStandardHelpOptions = true, description = "Keep a read-only copy of the serverless tables in another region, and switch to it.")
public final class StandbyCommands {
  private final Surroundings surroundings;

  public StandbyCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Command(name = "status", mixinStandardHelpOptions = true, description = "Show this cluster's role, and how far behind the standby is.")
  int status(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    JsonNode status = manager.api(surroundings).get("/standby");
    Screen screen = output.screen(surroundings);
    if (screen.form() == OutputForm.TABLE && status.path("source").asString("").isEmpty()) {
      screen.card(status,
          List.of(Column.of("role", "role"), Column.of("cluster", "clusterId"),
              Column.of("read-only", "readOnly"),
              Column.of("last checkpoint", "checkpointAt"), Column.of("all writes uploaded", "lossless"),
              Column.of("error", "error")));
      return ExitCode.OK;
    }
    screen.card(status,
        List.of(Column.of("role", "role"), Column.of("cluster", "clusterId"), Column.of("source", "source"),
            Column.of("read-only", "readOnly"), Column.of("complete until", "completeUntil"),
            Column.computed("lag",
                row -> row.has("lagMs") ? Cells.duration(Duration.ofMillis(row.path("lagMs").asLong())) : ""),
            Column.of("has every write", "lossless"), Column.of("tables", "tables"),
            Column.of("tables behind", "tablesBehind"), Column.of("tables unreadable", "tablesUnreadable"),
            Column.of("error", "error")));
    nameTables(screen, status);
    return ExitCode.OK;
  }

  private static void nameTables(Screen screen, JsonNode status) {
    status.path("unreadable").forEach(table -> screen.hint(
        TextTable
            .clean(table.path("table").asString() + " cannot be read: " + table.path("reason").asString())));
    status.path("behind").forEach(table -> screen
        .hint(TextTable.clean(table.path("table").asString() + ": " + table.path("reason").asString())));
  }

  @Command(name = "enable", mixinStandardHelpOptions = true, description = "On the primary: write the checkpoints that a standby follows. Also ends a fence.")
  int enable(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    JsonNode status = manager.api(surroundings).order("POST", "/standby/enable", null);
    output.screen(surroundings).done(status,
        "this cluster is a primary; in the other region, run: ./pika standby follow "
            + status.path("clusterId").asString());
    return ExitCode.OK;
  }

  @Command(name = "follow", mixinStandardHelpOptions = true, description = "On an empty cluster with a replica of the primary's bucket: follow its tables read-only.")
  int follow(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "CLUSTER", description = "The primary's cluster id.") String source)
      throws Exception {
    output.screen(surroundings).done(
        manager.api(surroundings).order("POST", "/standby/follow", Map.of("source", source)),
        "this cluster is a standby; ./pika standby status shows its progress");
    return ExitCode.OK;
  }

  @Command(name = "fence", mixinStandardHelpOptions = true, description = "On the primary: refuse writes and upload everything, so that a promotion loses nothing.")
  int fence(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    JsonNode status = manager.api(surroundings).order("POST", "/standby/fence", null);
    output.screen(surroundings).done(status, (status.path("lossless").asBoolean(false)
        ? "serverless tables now refuse writes, and all are uploaded"
        : "the fence is stored, but some tables may still accept writes or are not uploaded yet")
        + "; promote the standby once its status says that it has every write");
    return ExitCode.OK;
  }

  @Command(name = "promote", mixinStandardHelpOptions = true, description = "On the standby: stop following, and accept writes.")
  int promote(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Option(names = "--accept-loss", description = "Promote although the primary is not fenced, or its last writes have not arrived.") boolean acceptLoss)
      throws Exception {
    ManagerApi api = manager.api(surroundings);
    JsonNode status = api.order("POST", "/standby/promote", Map.of("acceptLoss", acceptLoss));
    Screen screen = output.screen(surroundings);
    String gap = gap(status);
    screen.done(status, "this cluster accepts writes" + (gap.isEmpty() ? loss(status) : ", but " + gap)
        + ". Stop the bucket's replication, and send the clients here");
    nameTables(screen, status);
    if (!status.path("error").asString("").isEmpty()) {
      screen.hint(TextTable.clean(status.path("error").asString()));
    }
    return gap.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  /** Empty unless more may be lost than the last writes, which is all that --accept-loss stands for. */
  private static String gap(JsonNode status) {
    if (status.path("tablesUnreadable").asInt(0) > 0) {
      return "some tables cannot be read";
    }
    if (!status.path("error").asString("").isEmpty()) {
      return "its tables could not be brought up to date and checked";
    }
    return status.path("tablesBehind").asInt(0) > 0 && !status.has("completeUntil")
        ? "some tables were never copied"
        : "";
  }

  private static String loss(JsonNode status) {
    if (status.path("lossless").asBoolean(false)) {
      return ", and nothing was lost";
    }
    return status.has("completeUntil")
        ? "; writes after " + status.path("completeUntil").asString() + " may be missing"
        : "";
  }

  @Command(name = "disable", mixinStandardHelpOptions = true, description = "Stop writing checkpoints, or watching a former primary. Also ends a fence.")
  int disable(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    output.screen(surroundings).done(manager.api(surroundings).order("POST", "/standby/disable", null),
        "this cluster has no standby role");
    return ExitCode.OK;
  }
}
