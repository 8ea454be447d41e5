package io.pika.cli.serverless;

import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import io.pika.cli.show.TextTable;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Prints the serverless part of a table and the status of the serverless services. */
public final class ServerlessOutput {
  private static final Column UPLOAD_LAG = Column.computed("upload lag",
      row -> !row.has("uploadLagBytes")
          ? ""
          : Cells.bytes(row.path("uploadLagBytes").asLong(0)) + ", "
              + Cells.duration(Duration.ofMillis(row.path("uploadLagMs").asLong(0))));
  private static final Column NAME = Column.of("name", "name");
  private static final Column STATE = Column.of("state", "state");
  private static final Column TABLES = Column.number("tables", "tables");
  private static final Column ERROR = Column.of("error", "error");

  /** @param kind the first cell of its rows in TSV output */
  private record Section(String kind, String pointer, List<Column> columns) {}

  private static final List<Section> SECTIONS = List.of(
      new Section("compute", "/pool/nodes",
          List.of(Column.number("compute", "id"), NAME, STATE,
              Column.computed("table",
                  node -> Cells.text(node.path(node.has("tables") ? "tables" : "table"))))),
      new Section("wal", "/walGroups",
          List.of(Column.number("WAL group", "id"), STATE, Column.number("leader", "leader"),
              Column.of("members", "members"), TABLES, Column.bytes("retained", "retainedBytes"), ERROR)),
      new Section("storage", "/storage",
          List.of(Column.number("storage", "id"), NAME, STATE, TABLES, UPLOAD_LAG,
              Column.of("object store", "objectStore"), ERROR)),
      new Section("gateway", "/gateways",
          List.of(Column.number("gateway", "id"), NAME, STATE, Column.of("host", "host"),
              Column.number("port", "clientPort"), Column.number("clients", "connections"))));

  /** Columns that describe classic tables. The API reports 1 and 0 for a serverless table, whose writes the WAL protects. */
  private static final Set<String> REPLICATION = Set.of("replicas", "acks");
  private static final Column DURABILITY = Column.computed("durability",
      _ -> "every write is committed to the write-ahead log before its reply");

  private ServerlessOutput() {}

  /** The fields of a serverless table, with its durability in place of replicas and acks. */
  public static List<Column> withDurability(List<Column> fields) {
    return fields.stream().map(field -> REPLICATION.contains(field.title()) ? DURABILITY : field).distinct()
        .toList();
  }

  /** The columns of a list of tables, with a dash for the replicas and acks of serverless ones. */
  public static List<Column> blankReplication(List<Column> columns) {
    return columns.stream().map(column -> new Column(column.title(), column.align(),
        row -> row.has("serverless") && REPLICATION.contains(column.title())
            ? "-"
            : column.cell().apply(row)))
        .toList();
  }

  /** The name of one of the table's compute nodes. Any other node is called by its ID. */
  public static String nodeName(JsonNode table, int id) {
    return table.at("/serverless/compute").valueStream().filter(node -> node.path("node").asInt(0) == id)
        .findFirst().map(Cells::nodeName).orElse("node " + id);
  }

  /** The fields that {@code table show} adds for a serverless table. */
  public static List<Column> tableFields() {
    return Stream.of(Column.of("serverless", "state"), Column.of("url", "url"),
        Column.of("suspend after", "suspendAfter"), Column.of("compute node", "computeName"),
        Column.of("storage node", "storageNode"), Column.of("WAL group", "walGroup"),
        Column.bytes("retained WAL", "retainedWalBytes"), UPLOAD_LAG,
        Column.of("object prefix", "objectPrefix"),
        Column.of("wake error", "error"), Column.of("upload error", "uploadError"),
        Column.of("retention", "retention"),
        Column.computed("tiering", row -> tiering(row.path("tiering"))),
        Column.of("read consistency", "readConsistency"),
        Column.computed("readers", ServerlessOutput::readers),
        Column.computed("pending change", ServerlessOutput::change))
        .map(field -> Column.computed(field.title(), table -> field.cell().apply(table.path("serverless"))))
        .toList();
  }

  /**
   * Prints the state of the serverless services.
   *
   * @param status the response of {@code GET /serverless}
   */
  public static void status(Screen screen, JsonNode status) {
    if (screen.form() == OutputForm.JSON) {
      screen.json(status);
      return;
    }
    if (screen.form() == OutputForm.TABLE) {
      summary(screen, status);
    }
    for (Section section : SECTIONS) {
      JsonNode rows = status.at(section.pointer());
      if (screen.form() == OutputForm.TSV) {
        screen.list(status, Stream.concat(Stream.of(Column.computed("kind", row -> section.kind())),
            section.columns().stream()).toList(), rows);
      } else if (rows.isEmpty()) {
        screen.say("\n" + section.columns().getFirst().title() + ": none");
      } else {
        screen.say("");
        screen.list(status, section.columns(), rows);
      }
    }
  }

  private static String readers(JsonNode serverless) {
    return serverless.path("compute").valueStream()
        .filter(node -> node.path("role").asString("").equals("reader"))
        .map(node -> Cells.nodeName(node)
            + (node.path("ready").asBoolean(false) ? "" : ", catching up")
            + (node.has("lagMs") ? ", lag " + node.get("lagMs").asLong(0) + " ms" : ""))
        .collect(Collectors.joining("; "));
  }

  /** The running handover, what the next step waits for, and the last error. */
  static String change(JsonNode serverless) {
    JsonNode handover = serverless.path("handover");
    return Stream
        .of(handover.isObject()
            ? "handover is " + handover.path("stage").asString("") + " ("
                + handover.path("reason").asString("") + ")"
            : "",
            serverless.path("layoutWaiting").asString(""), serverless.path("layoutError").asString(""))
        .filter(part -> !part.isEmpty()).map(TextTable::clean).collect(Collectors.joining("; "));
  }

  private static void summary(Screen screen, JsonNode status) {
    JsonNode pool = status.path("pool");
    screen.say("tables: " + counts(status.path("tables"), "active", "suspended", "waking", "suspending"));
    screen.say("pool:   " + counts(pool, "idle", "starting", "assigned") + " (target "
        + pool.path("target").asInt(0) + " idle, at most " + pool.path("max").asInt(0) + " in total)");
    String error = pool.path("error").asString("");
    if (!error.isEmpty()) {
      screen.say("        " + TextTable.clean(error));
    }
    if (status.has("tiering")) {
      screen.say("data:   " + tiering(status.path("tiering")));
      screen.say(
          "        requests: " + counts(status.at("/tiering/requests"), "get", "put", "list", "delete"));
    }
  }

  private static String tiering(JsonNode figures) {
    if (!figures.isObject()) {
      return "";
    }
    JsonNode rate = figures.path("cacheHitRate");
    return Cells.bytes(figures.path("hotBytes").asLong(0)) + " hot (cached), "
        + Cells.bytes(figures.path("coldBytes").asLong(0)) + " cold (object store)"
        + (rate.isNumber()
            ? String.format(Locale.ROOT, ", cache hit rate %.1f %%", 100 * rate.asDouble())
            : "")
        + ", " + Cells.count(figures.path("requestCount").asLong(0), "object store requests");
  }

  private static String counts(JsonNode counts, String... names) {
    return Stream.of(names).map(name -> counts.path(name).asLong(0) + " " + name)
        .collect(Collectors.joining(", "));
  }
}
