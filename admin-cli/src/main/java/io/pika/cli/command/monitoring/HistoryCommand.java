package io.pika.cli.command.monitoring;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Column;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "history", mixinStandardHelpOptions = true, description = {
    "Show past metrics of the cluster, a node or a table.",
    "The manager retains two weeks. p50 and p99 are latencies in microseconds."}, footer = {"", "Example:",
        "  ./pika history --table shop --hours 24 --points 48 --output tsv"})
public final class HistoryCommand implements Callable<Integer> {
  @Mixin private final ManagerOptions manager = new ManagerOptions();
  @Mixin private final OutputOptions output = new OutputOptions();

  @Option(names = "--node", paramLabel = "ID", description = "Show the metrics of this node.")
  @Nullable Integer node;

  @Option(names = "--table", paramLabel = "NAME", description = "Show the metrics of this table.")
  @Nullable String table;

  @Option(names = "--hours", paramLabel = "N", defaultValue = "1", description = "Length of the period, in hours. Default: ${DEFAULT-VALUE}.") int hours;

  @Option(names = "--points", paramLabel = "N", defaultValue = "20", description = "Approximate number of data points. Default: ${DEFAULT-VALUE}.") int points;

  private final Surroundings surroundings;
  private final InstantSource clock = InstantSource.system();

  public HistoryCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    Instant from = clock.instant().minus(Duration.ofHours(hours));
    JsonNode history = manager.api(surroundings).get("/history?points=" + points + "&from="
        + from.getEpochSecond() + (node == null ? "" : "&node=" + node)
        + (table == null ? "" : "&table=" + ManagerApi.part(table)));
    List<Column> columns = new ArrayList<>(List.of(Column.of("at", "at")));
    history.path("series").propertyNames().forEach(name -> columns.add(switch (name) {
      case "memory", "disk" -> Column.bytes(name, name);
      default -> Column.number(name, name);
    }));
    output.screen(surroundings).list(history, columns, rows(history));
    return ExitCode.OK;
  }

  /** One for each step, with what all series have there. */
  private static ArrayNode rows(JsonNode history) {
    ArrayNode rows = JsonMapper.shared().createArrayNode();
    Instant from = Instant.parse(history.path("from").asString());
    long step = history.path("stepSeconds").asLong();
    history.path("series").properties().forEach(series -> {
      for (int i = 0; i < series.getValue().size(); i++) {
        if (i == rows.size()) {
          rows.addObject().put("at", from.plusSeconds(i * step).toString());
        }
        ((ObjectNode) rows.path(i)).set(series.getKey(), series.getValue().path(i));
      }
    });
    return rows;
  }
}
