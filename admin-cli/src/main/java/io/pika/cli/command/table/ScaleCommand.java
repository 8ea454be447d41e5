package io.pika.cli.command.table;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;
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
  @Option(names = "--units", paramLabel = "RANGE", converter = Parser.class, description = "Capacity units per node, in steps of 0.5. 0: unlimited.") private @Nullable Range units;
  @Option(names = "--readers", paramLabel = "RANGE", converter = Parser.class, description = "Nodes that serve reads.") private @Nullable Range readers;
  @Option(names = "--writers", paramLabel = "RANGE", converter = Parser.class, description = "Nodes that share the table's slots.") private @Nullable Range writers;

  record Range(BigDecimal min, BigDecimal max) {}

  static final class Parser implements ITypeConverter<Range> {
    private static final String NUMBER = "\\d{1,6}(\\.\\d{1,6})?";

    @Override
    public Range convert(String text) {
      if (!text.matches(NUMBER + "(-" + NUMBER + ")?")) {
        throw new TypeConversionException("'" + text + "' is not a number or a range such as 1-4");
      }
      String[] ends = text.split("-", -1);
      return new Range(new BigDecimal(ends[0]), new BigDecimal(ends[ends.length - 1]));
    }
  }

  public ScaleCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    ManagerApi api = manager.api(surroundings);
    String path = "/tables/" + ManagerApi.part(table) + "/scaling";
    Map<String, BigDecimal> min = bounds(Range::min);
    output.screen(surroundings).card(
        min.isEmpty() ? api.get(path) : api.order("PUT", path, Map.of("min", min, "max", bounds(Range::max))),
        FIELDS);
    return ExitCode.OK;
  }

  private Map<String, BigDecimal> bounds(Function<Range, BigDecimal> end) {
    Map<String, BigDecimal> bounds = new LinkedHashMap<>();
    Optional.ofNullable(units).ifPresent(range -> bounds.put("units", end.apply(range)));
    Optional.ofNullable(readers).ifPresent(range -> bounds.put("readers", end.apply(range)));
    Optional.ofNullable(writers).ifPresent(range -> bounds.put("writers", end.apply(range)));
    return bounds;
  }

  private static String size(JsonNode row, String field) {
    String min = row.at("/min/" + field).asString();
    String max = row.at("/max/" + field).asString();
    return min.equals(max) ? min : row.at("/desired/" + field).asString() + " (" + min + " to " + max + ")";
  }
}
