package io.pika.cli.command.monitoring;

import io.pika.cli.api.Bodies;
import io.pika.cli.command.cluster.NodeCommands;
import io.pika.cli.command.job.Jobs;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.cli.show.TextTable;
import io.pika.manager.rest.body.ClusterBody;
import io.pika.manager.rest.body.JobBody;
import io.pika.manager.rest.body.NodeBody;
import io.pika.manager.rest.body.TableBody;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * One picture of {@code top}, as lines that fit: the cluster, what is wrong, what is under way, nodes and tables.
 *
 * @param picture the manager's answers, by what they are about
 */
record TopPage(JsonNode picture, Order order) {
  private static final int ALERTS = 3;
  private static final int JOBS = 2;
  /** Below that there are tables with their title. */
  private static final int LEAST_ROWS = 3;
  private static final double MICROS_IN_MS = 1000;

  /** What comes first, and the key for it. */
  enum Order {
    OPERATIONS('o', "operationsPerSecond"), LATENCY('l', "latencyP99Us"), MEMORY('m', "memoryUsedBytes"),
    DISK('d',
        "diskUsedBytes"),
    KEYS('k', "keys"), NAME('n', "");

    final char key;
    private final String field;

    Order(char key, String field) {
      this.key = key;
      this.field = field;
    }

    /** Tables have one figure for what they take. */
    Comparator<JsonNode> by(String bytes) {
      String asked = this == MEMORY || this == DISK ? bytes : field;
      return this == NAME
          ? Comparator.comparing((JsonNode row) -> row.path("name").asString(""))
              .thenComparing(row -> row.path("id").asInt())
          : Comparator.comparingDouble((JsonNode row) -> -row.path(asked).asDouble(0))
              .thenComparing(row -> row.path("id").asInt());
    }
  }

  private static final List<Column> FIGURES = List.of(
      Column.right("ops/s", row -> count(row.path("operationsPerSecond"))),
      Column.right("p50 ms", row -> millis(row.path("latencyP50Us").asLong(0))),
      Column.right("p99 ms", row -> millis(row.path("latencyP99Us").asLong(0))),
      Column.right("keys", row -> count(row.path("keys"))));

  private static final List<Column> NODES = columns(
      List.of(Column.number("node", "id"), Column.of("state", "state")), FIGURES,
      List.of(Column.bytes("memory", "memoryUsedBytes"), Column.bytes("disk", "diskUsedBytes"),
          Column.number("clients", "connections"), Column.computed("name", NodeBody.class, TopPage::name)));

  private static final List<Column> TABLES = columns(
      List.of(Column.number("table", "id"), Column.computed("state", TableBody.class, TopPage::state)),
      FIGURES, List.of(Column.bytes("size", "bytes"), Column.of("name", "name")));

  private static String name(NodeBody node) {
    return node.name().isEmpty() ? NodeCommands.address(node) : node.name();
  }

  private static String state(TableBody table) {
    return table.state().equals("ready") && table.serverless() != null
        ? table.serverlessState()
        : table.state();
  }

  @SafeVarargs
  private static List<Column> columns(List<Column>... parts) {
    return Stream.of(parts).flatMap(List::stream).toList();
  }

  /** @param rows 0: as many as it takes */
  List<String> lines(int columns, int rows) {
    List<String> lines = new ArrayList<>(head());
    List<JsonNode> nodes = sorted(picture.path("nodes"), "memoryUsedBytes");
    List<JsonNode> tables = sorted(picture.path("tables"), "bytes");
    int room = rows == 0 ? Integer.MAX_VALUE : Math.max(2 * LEAST_ROWS, rows - lines.size() - 2);
    int forNodes = Math.min(nodes.size() + 1, Math.max(room / 2, room - tables.size() - 1));
    lines.add("");
    lines.addAll(TextTable.lines(NODES, nodes, columns).subList(0, forNodes));
    lines.add("");
    lines.addAll(
        TextTable.lines(TABLES, tables, columns).subList(0, Math.min(tables.size() + 1, room - forNodes)));
    return lines.stream().map(line -> cut(line, columns)).toList();
  }

  private List<String> head() {
    ClusterBody cluster = Bodies.read(picture.path("cluster"), ClusterBody.class);
    ClusterBody.Nodes nodes = cluster.nodes();
    List<ClusterBody.Alert> alerts = Bodies.list(picture.path("alerts"), ClusterBody.Alert.class);
    List<String> lines = new ArrayList<>();
    lines.add(String.format(Locale.ROOT, "%d of %s alive, %s, %s, %s; %s", nodes.alive(),
        Cells.count(nodes.alive() + nodes.suspect() + nodes.dead(), "nodes"),
        Cells.count(cluster.tables(), "tables"), Cells.count(cluster.keys(), "keys"),
        Cells.count(cluster.connections(), "clients"),
        alerts.isEmpty() ? "no alerts" : Cells.count(alerts.size(), "alerts")));
    lines.add(String.format(Locale.ROOT, "%,d ops/s, p50 %s ms, p99 %s ms, memory %s, disk %s",
        Math.round(cluster.traffic().operationsPerSecond()), millis(cluster.traffic().latencyP50Us()),
        millis(cluster.traffic().latencyP99Us()), total(cluster.memoryUsedBytes(), "memoryUsedBytes"),
        total(cluster.diskUsedBytes(), "diskUsedBytes")));
    some(lines, ALERTS,
        alerts.stream().map(alert -> (alert.isError() ? "! " : "- ") + alert.text()).toList());
    some(lines, JOBS, Bodies.list(picture.path("jobs"), JobBody.class).stream().filter(job -> !job.isOver())
        .map(job -> "* " + Jobs.title(job) + " " + Jobs.progress(job)).toList());
    return lines;
  }

  private static void some(List<String> lines, int most, List<String> found) {
    found.stream().limit(most).map(TextTable::clean).forEach(lines::add);
    if (found.size() > most) {
      lines.set(lines.size() - 1, lines.getLast() + " (and " + (found.size() - most) + " more)");
    }
  }

  private List<JsonNode> sorted(JsonNode rows, String bytes) {
    return rows.valueStream().sorted(order.by(bytes)).toList();
  }

  /** An older manager reports no totals. */
  private String total(long reported, String field) {
    return Cells
        .bytes(reported > 0
            ? reported
            : picture.path("nodes").valueStream().mapToLong(node -> node.path(field).asLong(0)).sum());
  }

  private static String cut(String line, int columns) {
    return columns > 0 && line.length() > columns ? line.substring(0, columns - 1) + "…" : line;
  }

  private static String count(JsonNode value) {
    return value.isNumber() ? String.format(Locale.ROOT, "%,d", Math.round(value.asDouble())) : "";
  }

  /** Nothing where nobody was answered. */
  private static String millis(long micros) {
    return micros == 0 ? "-" : String.format(Locale.ROOT, "%.2f", micros / MICROS_IN_MS);
  }
}
