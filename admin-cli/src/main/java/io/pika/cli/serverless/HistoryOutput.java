package io.pika.cli.serverless;

import io.pika.cli.api.Bodies;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import io.pika.manager.rest.body.TableBody;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Prints where a table came from, its stored bytes, its restore window and its branches. */
public final class HistoryOutput {
  public static final Column WINDOW = Column.computed("restore window",
      table -> window(table.path("restoreWindow")));
  public static final Column STORED = Column.computed("stored", table -> stored(table.path("restoreWindow")));
  public static final Column LINEAGE = Column.computed("lineage",
      table -> lineage(Bodies.read(table.path("lineage"), TableBody.Lineage.class)));

  private HistoryOutput() {}

  /** Prints the response of {@code GET /tables/NAME/branches}, each branch indented below its source. */
  public static void tree(Screen screen, JsonNode family) {
    List<JsonNode> rows = new ArrayList<>();
    Map<Integer, Integer> depths = new HashMap<>();
    addChildren(family.path("tables"), null, rows, depths);
    Column name = Column.computed("name", TableBody.Branch.class, row -> {
      int depth = screen.form() == OutputForm.TABLE ? depths.getOrDefault(row.id(), 0) : 0;
      return (depth == 0 ? "" : "  ".repeat(depth - 1) + "└ ") + row.name();
    });
    screen.list(family,
        List.of(name, Column.number("id", "id"), Column.number("parent", "parentId"),
            Column.of("as of", "at"),
            Column.computed("state", row -> row.path("state").asString("dropped"))),
        rows);
  }

  /** The root has no parent. Its id may be -1, which is what a tenant sees of a dropped table. */
  private static void addChildren(JsonNode tables, @Nullable Integer parent, List<JsonNode> rows,
      Map<Integer, Integer> depths) {
    for (JsonNode row : tables) {
      TableBody.Branch table = Bodies.read(row, TableBody.Branch.class);
      if (Objects.equals(table.parentId(), parent)) {
        rows.add(row);
        depths.put(table.id(), depths.getOrDefault(parent, -1) + 1);
        addChildren(tables, table.id(), rows, depths);
      }
    }
  }

  private static String window(JsonNode window) {
    return window.has("error")
        ? "unknown: " + Cells.text(window.path("error"))
        : Cells.text(window.path("earliest")) + " to " + Cells.text(window.path("latest"))
            + switch (window.path("shortenedBy").asString("")) {
              case "age" -> ", since the table was created";
              case "history-limit" -> ", shortened by the history limit";
              case "disk-space" -> ", shortened for lack of disk space";
              case "reshard" -> ", since the table was resharded";
              case "earlier-retention" -> ", because the retention was shorter";
              default -> "";
            };
  }

  /** An older manager tells only of the history. */
  private static String stored(JsonNode window) {
    return Stream.of("live", "garbage", "history").filter(part -> window.has(part + "Bytes"))
        .map(part -> Cells.bytes(window.path(part + "Bytes").asLong(0)) + " " + part)
        .collect(Collectors.joining(", "));
  }

  private static String lineage(TableBody.Lineage lineage) {
    return (Boolean.TRUE.equals(lineage.replaced()) ? "replaced state" : lineage.kind()) + " of "
        + lineage.source()
        + (Boolean.TRUE.equals(lineage.sourceDropped()) ? " (dropped)" : "")
        + (lineage.at() == null ? "" : " as of " + lineage.at())
        + (lineage.expiresAt() == null ? "" : ", expires " + lineage.expiresAt());
  }
}
