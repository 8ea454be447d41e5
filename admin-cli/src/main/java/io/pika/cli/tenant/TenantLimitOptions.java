package io.pika.cli.tenant;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A tenant's limits, budget and allow list. */
public final class TenantLimitOptions {
  @Mixin private final TableLimitOptions shared = new TableLimitOptions();

  @Option(names = "--tables", paramLabel = "N", converter = Amounts.Count.class, description = "Maximum number of tables; initially 100.")
  @Nullable Long tables;

  @Option(names = "--monthly-units", paramLabel = "N", converter = Amounts.Count.class, description = "Request units per calendar month, after which the tenant is throttled.")
  @Nullable Long monthlyRequestUnits;

  @Option(names = "--spend-limit", paramLabel = "AMOUNT", converter = Amounts.Cents.class, description = "Cost per calendar month, such as 25.50, after which the tenant is throttled.")
  @Nullable Long spendLimitCents;

  @Option(names = "--allow", paramLabel = "CIDR", split = ",", description = "Accept Redis clients only from these networks, separated by commas. Replaces the allow list.")
  @Nullable List<String> allowList;

  /** The given options as a mutable request body. */
  public Map<String, Object> body() {
    Map<String, Long> fields = shared.fields();
    Optional.ofNullable(tables).ifPresent(value -> fields.put("tables", value));
    Optional.ofNullable(monthlyRequestUnits).ifPresent(value -> fields.put("monthlyRequestUnits", value));
    Optional.ofNullable(spendLimitCents).ifPresent(value -> fields.put("spendLimitCents", value));
    Map<String, Object> body = new LinkedHashMap<>();
    if (!fields.isEmpty()) {
      body.put("limits", fields);
    }
    if (allowList != null) {
      body.put("allowList", allowList.stream().map(String::strip).toList());
    }
    return body;
  }
}
