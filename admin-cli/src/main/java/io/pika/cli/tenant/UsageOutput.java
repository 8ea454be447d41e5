package io.pika.cli.tenant;

import io.pika.cli.show.Column;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import io.pika.cli.show.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/** Prints hourly and monthly usage. Figures have no units, so that TSV output can be summed. */
public final class UsageOutput {
  private static final List<Column> FIGURES = List.of(Column.number("request units", "requestUnits"),
      decimal("compute seconds", "computeSeconds", "%.3f"),
      Column.number("stored byte-hours", "storedByteHours"),
      Column.number("egress bytes", "egressBytes"), decimal("cost", "cost", "%.6f"));

  private static final List<Column> STORE_FIGURES = List.of(Column.number("store writes", "storeWrites"),
      Column.number("store reads", "storeReads"), decimal("store cost", "storeCost", "%.6f"));

  private UsageOutput() {}

  public static void hours(Screen screen, JsonNode usage) {
    hours(screen, usage, List.of());
  }

  public static void hoursWithStoreRequests(Screen screen, JsonNode usage) {
    hours(screen, usage, STORE_FIGURES);
  }

  private static void hours(Screen screen, JsonNode usage, List<Column> more) {
    List<JsonNode> rows = new ArrayList<>(usage.path("items").values());
    List<Column> columns = new ArrayList<>(List.of(
        Column.computed("hour", row -> row.path("hour").asString("total")), Column.of("tenant", "tenant")));
    if (screen.form() == OutputForm.TSV
        || rows.stream().anyMatch(row -> !row.path("table").asString("").isEmpty())) {
      columns.add(Column.of("table", "table"));
    }
    columns.addAll(FIGURES);
    columns.addAll(more);
    if (screen.form() == OutputForm.TABLE) {
      rows.add(usage.path("total"));
    }
    screen.list(usage, columns, rows);
  }

  public static void month(Screen screen, JsonNode month) {
    List<Column> fields = new ArrayList<>(
        List.of(Column.of("tenant", "tenant"), Column.of("month", "month")));
    FIGURES.forEach(
        figure -> fields.add(Column.computed(figure.title(), row -> figure.cell().apply(row.path("total")))));
    fields.addAll(
        List.of(Column.of("stored bytes", "storedBytes"), Column.of("% of monthly units", "allowancePercent"),
            Column.of("% of spend limit", "spendPercent"), Column.of("throttled", "throttled"),
            Column.of("history bytes", "historyBytes")));
    STORE_FIGURES.forEach(
        figure -> fields.add(Column.computed(figure.title(), row -> figure.cell().apply(row.path("total")))));
    screen.card(month, fields);
    month.path("alerts").forEach(alert -> screen
        .hint(TextTable.clean(alert.path("severity").asString("") + ": " + alert.path("text").asString(""))));
  }

  private static Column decimal(String title, String field, String format) {
    return Column.right(title, row -> String.format(Locale.ROOT, format, row.path(field).asDouble(0)));
  }
}
