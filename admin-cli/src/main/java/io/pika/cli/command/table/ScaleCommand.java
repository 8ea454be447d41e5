package io.pika.cli.command.table;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "scale", mixinStandardHelpOptions = true, description = {
    "Show or change a serverless table's size.",
    "The autoscaler chooses within a range such as 1-4; a single number fixes the size. Omitted options stay unchanged."}, footer = {
        "",
        "Examples:", "  ./pika table scale shop --units 0.5-8 --readers 0-4",
        "  ./pika table scale shop --readers 2"})
public final class ScaleCommand implements Callable<Integer> {
  private static final List<Column> FIELDS = List.of(
      Column.computed("units",
          row -> row.at("/max/units").asDouble() == 0 ? "unlimited" : size(row, "units")),
      Column.computed("readers", row -> size(row, "readers")),
      Column.computed("writers", row -> size(row, "writers")),
      Column.of("reason", "reason"),
      Column.computed("used units", row -> row.at("/load/usedUnits").asString()),
      Column.computed("demanded units", row -> row.at("/load/demandUnits").asString()),
      Column.computed("reads", row -> Math.round(100 * row.at("/load/readShare").asDouble()) + " %"),
      Column.computed("page cache", row -> Cells.bytes(row.at("/load/cacheBytes").asLong())),
      Column.computed("connections", row -> row.at("/load/connections").asString()));

  private final Surroundings surroundings;

  @Mixin ManagerOptions manager = new ManagerOptions();
  @Mixin OutputOptions output = new OutputOptions();
  @Parameters(paramLabel = "NAME", description = "Name of the table, such as shop or acme/shop.") String table = "";
  @Mixin ScaleOptions size = new ScaleOptions();

  public ScaleCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    ManagerApi api = manager.api(surroundings);
    String path = "/tables/" + ManagerApi.part(table) + "/scaling";
    Map<String, ?> body = size.body();
    output.screen(surroundings).card(body.isEmpty() ? api.get(path) : api.order("PUT", path, body), FIELDS);
    return ExitCode.OK;
  }

  private static String size(JsonNode row, String field) {
    String min = row.at("/min/" + field).asString();
    String max = row.at("/max/" + field).asString();
    return min.equals(max) ? min : row.at("/desired/" + field).asString() + " (" + min + " to " + max + ")";
  }
}
