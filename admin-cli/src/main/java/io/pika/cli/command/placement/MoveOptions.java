package io.pika.cli.command.placement;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.job.WaitOptions;
import io.pika.cli.show.Column;
import io.pika.cli.show.Screen;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** For commands that bring slots to other nodes. */
public final class MoveOptions {
  private static final List<Column> MOVES = List.of(Column.of("table", "table"),
      Column.computed("slots", move -> SlotCommands.range(move)), Column.number("from node", "source"),
      Column.number("to node", "target"), Column.of("moves", "part"),
      Column.bytes("estimated size", "bytes"));
  /** How many slots nodes lead, and would. */
  public static final List<Column> NODES = List.of(Column.number("node", "node"),
      Column.number("slots led", "slotsBefore"), Column.number("after", "slotsAfter"),
      Column.number("replica change", "replicasChange"));

  @Option(names = "--dry-run", description = "Show the planned moves without running them.") boolean dryRun;

  @Mixin WaitOptions wait = new WaitOptions();

  public int carryOut(ManagerApi api, Screen screen, String path, Map<String, ?> body, String sentence)
      throws Exception {
    if (!dryRun) {
      wait.finish(api, screen, api.order("POST", path, body), sentence);
      return ExitCode.OK;
    }
    JsonNode plan = api.order("POST", path + "?dry-run=true", body);
    switch (screen.form()) {
      case JSON -> screen.json(plan);
      case TSV -> screen.list(plan, MOVES, plan.path("moves"));
      case TABLE -> {
        if (plan.path("moves").isEmpty()) {
          screen.hint("nothing would be moved");
        } else {
          screen.list(plan, MOVES, plan.path("moves"));
          screen.list(plan, NODES, plan.path("nodes"));
        }
      }
    }
    return ExitCode.OK;
  }
}
