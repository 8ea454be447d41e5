package io.pika.cli.command;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.show.Column;
import io.pika.cli.show.Screen;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Hot keys, big keys and slow commands as tables. */
public final class KeyLists {
  /** Operators see names; a viewer's token sees where such keys are. */
  private static final Column KEY = Column.computed("key", key -> key.path("key").asString("(not shown)"));
  private static final List<Column> HOT = List.of(KEY, Column.of("table", "table"),
      Column.number("slot", "slot"),
      Column.number("node", "node"), Column.number("reads/s", "readsPerSecond"),
      Column.number("writes/s", "writesPerSecond"));
  private static final List<Column> BIG = List.of(KEY, Column.of("type", "type"),
      Column.bytes("size", "bytes"),
      Column.number("elements", "elements"), Column.number("slot", "slot"), Column.number("node", "node"));

  public static final Column COMMAND = Column.computed("command",
      entry -> (entry.path("command").asString("") + " "
          + entry.path("arguments").valueStream().map(JsonNode::asString).collect(Collectors.joining(" ")))
          .strip());
  private static final List<Column> SLOW = List.of(Column.of("at", "at"),
      Column.number("microseconds", "micros"),
      Column.of("client", "client"), COMMAND);

  private KeyLists() {}

  public static int slow(ManagerApi api, Screen screen, String path) throws Exception {
    return show(api, screen, path, SLOW);
  }

  public static int hot(ManagerApi api, Screen screen, String path) throws Exception {
    return show(api, screen, path, HOT);
  }

  public static int big(ManagerApi api, Screen screen, String path) throws Exception {
    return show(api, screen, path, BIG);
  }

  private static int show(ManagerApi api, Screen screen, String path, List<Column> columns) throws Exception {
    JsonNode answer = api.get(path);
    screen.list(answer, columns, answer.path(answer.has("entries") ? "entries" : "keys"));
    String silent = answer.path("silentNodes").valueStream().map(JsonNode::asString)
        .collect(Collectors.joining(", "));
    if (!silent.isEmpty()) {
      screen.hint("the list is incomplete: no answer from node " + silent);
    } else if (!answer.path("complete").asBoolean(true)) {
      screen.hint("the list is incomplete; try again");
    }
    return ExitCode.OK;
  }
}
