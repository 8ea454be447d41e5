package io.pika.cli.tenant;

import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.manager.rest.body.TableBody;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The columns of tenants, their limits and their keys. */
public final class TenantOutput {
  private static final Column RATE = limit("request units/s", "requestUnitsPerSecond", Long::toString);
  private static final Column STORAGE = limit("storage quota", "storedBytes", Cells::bytes);
  private static final Column SPEND = limit("spend limit", "spendLimitCents",
      cents -> BigDecimal.valueOf(cents, 2).toPlainString());

  private static final Column COMPUTE = Column.computed("compute",
      row -> row.path("compute").asString("dedicated")
          + switch (row.path("promotion").asString("")) {
            case "load" -> " (promoted: busy)";
            case "crash" -> " (isolated: may have crashed a shared node)";
            default -> "";
          });

  public static final List<Column> TABLE_LIMITS = List.of(RATE,
      Column.computed("burst",
          row -> row.at("/limits/burstRequestUnits").asLong(0) == 0
              ? "default"
              : row.at("/limits/burstRequestUnits").asString()),
      limit("connection limit", "connections", Long::toString), STORAGE);

  public static final List<Column> LIST = List.of(Column.of("name", "name"), Column.of("state", "state"),
      Column.number("tables", "tables"),
      RATE, STORAGE, SPEND, Column.of("created", "createdAt"), COMPUTE);

  public static final List<Column> DETAILS = Stream.of(
      List.of(Column.of("name", "name"), Column.of("state", "state"), Column.of("url", "url"),
          Column.of("password", "password"), COMPUTE,
          Column.of("created", "createdAt"), Column.of("tables", "tables"),
          limit("table limit", "tables", Long::toString)),
      TABLE_LIMITS,
      List.of(limit("monthly units", "monthlyRequestUnits", Long::toString), SPEND,
          Column.computed("allow list",
              row -> row.path("allowList").isEmpty() ? "any address" : Cells.text(row.path("allowList"))),
          Column.of("databases", "databases"), Column.of("http url", "httpUrl"),
          Column.computed("may choose", TenantOutput::selfService)))
      .flatMap(List::stream).toList();

  public static final List<Column> KEYS = List.of(Column.of("key", "id"), Column.of("created", "createdAt"),
      Column.of("current", "current"));

  private TenantOutput() {}

  /** Whether the table was read with a tenant's token, which sees local names and nothing about nodes. */
  public static boolean isTenantView(TableBody table) {
    return hasTenant(table) && !table.name().contains("/");
  }

  /** A manager that predates tenants names none. */
  private static boolean hasTenant(TableBody table) {
    return !table.tenant().isEmpty() && !table.tenant().equals("default");
  }

  /** The fields that {@code table show} adds for a table that has a tenant or limits. */
  public static List<Column> tableFields(TableBody table) {
    List<Column> fields = new ArrayList<>();
    if (hasTenant(table)) {
      fields.addAll(List.of(Column.of("tenant", "tenant"), Column.of("database", "database")));
    }
    if (!hasTenant(table) && table.database() != table.id()) {
      fields.add(Column.of("database", "database"));
    }
    if (table.limits().values().stream().anyMatch(limit -> limit > 0)) {
      fields.addAll(TABLE_LIMITS);
    }
    return fields;
  }

  private static String selfService(JsonNode tenant) {
    JsonNode most = tenant.path("selfService");
    List<String> parts = new ArrayList<>();
    if (most.path("spendLimitCents").asLong(0) > 0) {
      parts
          .add("spend limit " + BigDecimal.valueOf(most.path("spendLimitCents").asLong(), 2).toPlainString());
    }
    Stream.of("units", "readers", "writers")
        .filter(size -> most.path(size).asDouble(0) > (size.equals("writers") ? 1 : 0))
        .forEach(size -> parts.add(size + " " + most.path(size).asString()));
    return parts.isEmpty() ? "nothing" : "up to " + String.join(", ", parts);
  }

  private static Column limit(String title, String field, LongFunction<String> format) {
    return Column.right(title, row -> {
      long value = row.path("limits").path(field).asLong(0);
      return value == 0 ? "unlimited" : format.apply(value);
    });
  }
}
