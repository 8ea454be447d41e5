package io.pika.cli.serverless;

import io.pika.cli.api.Bodies;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import io.pika.cli.show.TextTable;
import io.pika.manager.rest.body.NodeBody;
import io.pika.manager.rest.body.ServerlessBody;
import io.pika.manager.rest.body.TableBody;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
                  node -> node.has("tenants")
                      ? "shared by " + node.path("tenants").asInt() + " of at most "
                          + node.path("maxTenants").asInt() + " tenants"
                      : Cells.text(node.path(node.has("tables") ? "tables" : "table"))))),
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
  public static String nodeName(TableBody table, int id) {
    return Stream.ofNullable(table.serverless()).flatMap(serverless -> serverless.compute().stream())
        .filter(node -> node.node() == id).findFirst().map(node -> NodeBody.label(node.name(), id))
        .orElse("node " + id);
  }

  /** The fields that {@code table show} adds for a serverless table. */
  public static List<Column> tableFields() {
    return Stream.of(Column.of("serverless", "state"), Column.of("url", "url"),
        Column.of("suspend after", "suspendAfter"), Column.of("compute class", "computeClass"),
        Column.of("runs on", "runsOn"), Column.of("promoted for", "promotion"),
        Column.of("compute node", "computeName"),
        Column.of("storage node", "storageNode"), Column.of("WAL group", "walGroup"),
        Column.bytes("retained WAL", "retainedWalBytes"), UPLOAD_LAG,
        Column.of("object prefix", "objectPrefix"),
        Column.of("wake error", "error"), Column.of("upload error", "uploadError"),
        Column.of("retention", "retention"),
        Column.computed("tiering", TableBody.Serverless.class, row -> tiering(row.tiering())),
        Column.of("read consistency", "readConsistency"),
        Column.computed("readers", TableBody.Serverless.class, ServerlessOutput::readers),
        Column.computed("pending change", TableBody.Serverless.class, ServerlessOutput::change))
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
      summary(screen, Bodies.read(status, ServerlessBody.class));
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

  private static String readers(TableBody.Serverless serverless) {
    return serverless.compute().stream().filter(node -> node.role().equals("reader"))
        .map(node -> NodeBody.label(node.name(), node.node()) + (node.ready() ? "" : ", catching up")
            + (node.lag() == null ? "" : ", lag " + node.lag().lagMs() + " ms"))
        .collect(Collectors.joining("; "));
  }

  /** The running handover, what the next step waits for, and the last error. */
  static String change(TableBody.Serverless serverless) {
    TableBody.Handover handover = serverless.handover();
    String stage = handover == null ? "" : "handover is " + handover.stage() + " (" + handover.reason() + ")";
    return Stream.of(stage, serverless.layoutWaiting(), serverless.layoutError())
        .filter(part -> !part.isEmpty()).map(TextTable::clean).collect(Collectors.joining("; "));
  }

  private static void summary(Screen screen, ServerlessBody status) {
    ServerlessBody.Phases tables = status.tables();
    ServerlessBody.Pool pool = status.pool();
    screen.say("tables: " + tables.active() + " active, " + tables.suspended() + " suspended, "
        + tables.waking() + " waking, " + tables.suspending() + " suspending");
    screen.say("pool:   " + pool.idle() + " idle, " + pool.starting() + " starting, " + pool.assigned()
        + " assigned (target " + pool.target() + " idle, at most " + pool.max() + " in total)");
    if (!pool.error().isEmpty()) {
      screen.say("        " + TextTable.clean(pool.error()));
    }
    if (status.tiering() != null && status.tiering().requests() != null) {
      ServerlessBody.Requests requests = status.tiering().requests();
      screen.say("data:   " + tiering(status.tiering()));
      screen.say("        history: " + Cells.bytes(status.tiering().historyBytes()) + ", garbage: "
          + Cells.bytes(status.tiering().garbageBytes()));
      screen.say("        requests: " + requests.get() + " get, " + requests.put() + " put, "
          + requests.list() + " list, " + requests.delete() + " delete");
    }
  }

  private static String tiering(ServerlessBody.@Nullable Tiering figures) {
    if (figures == null) {
      return "";
    }
    Double rate = figures.cacheHitRate();
    return Cells.bytes(figures.hotBytes()) + " hot (cached), " + Cells.bytes(figures.coldBytes())
        + " cold (object store)"
        + (rate == null ? "" : String.format(Locale.ROOT, ", cache hit rate %.1f %%", 100 * rate))
        + ", " + Cells.count(figures.requestCount(), "object store requests");
  }
}
