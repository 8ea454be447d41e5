package io.pika.cli.tenant;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The most that a tenant may choose for itself. */
public final class SelfServiceOptions {
  @Option(names = "--max-spend-limit", paramLabel = "AMOUNT", converter = Amounts.Cents.class, description = "Let the tenant set its own spend limit, up to this amount.")
  @Nullable Long spendLimitCents;

  @Option(names = "--max-units", paramLabel = "N", description = "Let the tenant give each table up to this many capacity units.")
  @Nullable BigDecimal units;

  @Option(names = "--max-readers", paramLabel = "N", description = "Let the tenant give each table up to this many readers.")
  @Nullable Integer readers;

  @Option(names = "--max-writers", paramLabel = "N", description = "Let the tenant give each table up to this many writers.")
  @Nullable Integer writers;

  public void addTo(Map<String, Object> body) {
    Map<String, Number> fields = new LinkedHashMap<>();
    Optional.ofNullable(spendLimitCents).ifPresent(value -> fields.put("spendLimitCents", value));
    Optional.ofNullable(units).ifPresent(value -> fields.put("units", value));
    Optional.ofNullable(readers).ifPresent(value -> fields.put("readers", value));
    Optional.ofNullable(writers).ifPresent(value -> fields.put("writers", value));
    if (!fields.isEmpty()) {
      body.put("selfService", fields);
    }
  }
}
