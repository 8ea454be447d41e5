package io.pika.cli.tenant;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The limits that both tables and tenants have. */
public final class TableLimitOptions {
  @Option(names = "--rate", paramLabel = "N", converter = Amounts.Count.class, description = "Request units per second.")
  @Nullable Long requestUnitsPerSecond;

  @Option(names = "--burst", paramLabel = "N", converter = Amounts.Count.class, description = "Request units that can be spent at once after a pause.")
  @Nullable Long burstRequestUnits;

  @Option(names = "--connections", paramLabel = "N", converter = Amounts.Count.class, description = "Maximum number of client connections.")
  @Nullable Long connections;

  @Option(names = "--storage", paramLabel = "SIZE", converter = Amounts.Size.class, description = "Storage quota, such as 10gb. Above it, only reads and deletes work.")
  @Nullable Long storedBytes;

  /** The given options as fields of the REST API. */
  public Map<String, Long> fields() {
    Map<String, Long> fields = new LinkedHashMap<>();
    Optional.ofNullable(requestUnitsPerSecond).ifPresent(value -> fields.put("requestUnitsPerSecond", value));
    Optional.ofNullable(burstRequestUnits).ifPresent(value -> fields.put("burstRequestUnits", value));
    Optional.ofNullable(connections).ifPresent(value -> fields.put("connections", value));
    Optional.ofNullable(storedBytes).ifPresent(value -> fields.put("storedBytes", value));
    return fields;
  }
}
