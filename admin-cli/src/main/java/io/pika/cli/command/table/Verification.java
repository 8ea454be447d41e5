package io.pika.cli.command.table;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.cli.show.Progress;
import io.pika.cli.show.Screen;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Has the replicas of a table compared, and waits until all of them have been. Ctrl-C ends the waiting, not the comparing. */
final class Verification {
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);
  private static final List<Column> COLUMNS = List.of(Column.number("from", "from"),
      Column.number("to", "to"), Column.number("leader", "leader"), Column.number("node", "node"),
      Column.of("result", "result"));

  private final ManagerApi api;
  private final Screen screen;
  private final String table;

  Verification(ManagerApi api, Screen screen, String table) {
    this.api = api;
    this.screen = screen;
    this.table = table;
  }

  int run(Duration patience) throws ApiException, InterruptedException {
    String path = "/tables/" + ManagerApi.part(table) + "/verification";
    long deadline = System.nanoTime() + patience.toNanos();
    JsonNode found = api.order("POST", path, null);
    try (Progress progress = new Progress(screen)) {
      while (!isOver(found) && System.nanoTime() < deadline) {
        progress.waiting("comparing table " + table + ": " + found.path("equal").asString() + " of "
            + found.path("replicas").asString() + " slot replicas match");
        Thread.sleep(BETWEEN_LOOKS);
        found = api.get(path);
      }
    }
    return tell(found);
  }

  /** Also when all that is left is different. */
  private static boolean isOver(JsonNode found) {
    return found.path("equal").asInt() + found.path("different").asInt() == found.path("replicas").asInt();
  }

  private int tell(JsonNode found) {
    int replicas = found.path("replicas").asInt();
    if (found.path("equal").asInt() == replicas) {
      screen.done(found,
          "table " + table + ": compared " + Cells.count(replicas, "slot replicas") + ", no differences");
      return ExitCode.OK;
    }
    screen.list(found, COLUMNS, found.path("others"));
    if (found.path("different").asInt() > 0) {
      screen.hint(
          "pika: replicas of table " + table + " differ from their leaders because of a bug or a broken disk."
              + " Keep the data directories of these nodes, and report the problem");
    } else {
      screen.hint(
          "pika: the comparison timed out. Replicas that are not in sync are retried; run the command again later");
    }
    return ExitCode.FAILED;
  }
}
