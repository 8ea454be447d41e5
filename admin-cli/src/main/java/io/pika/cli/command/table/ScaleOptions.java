package io.pika.cli.command.table;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The ranges within which the autoscaler sizes a table. */
final class ScaleOptions {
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

  /** The body of the scaling route; empty if no option was given. */
  Map<String, ?> body() {
    Map<String, BigDecimal> min = bounds(Range::min);
    return min.isEmpty() ? Map.of() : Map.of("min", min, "max", bounds(Range::max));
  }

  private Map<String, BigDecimal> bounds(Function<Range, BigDecimal> end) {
    Map<String, BigDecimal> bounds = new LinkedHashMap<>();
    Optional.ofNullable(units).ifPresent(range -> bounds.put("units", end.apply(range)));
    Optional.ofNullable(readers).ifPresent(range -> bounds.put("readers", end.apply(range)));
    Optional.ofNullable(writers).ifPresent(range -> bounds.put("writers", end.apply(range)));
    return bounds;
  }
}
