package io.pika.tests.neighbours;

import static io.pika.tests.neighbours.Payloads.hashWrites;
import static io.pika.tests.neighbours.Payloads.smallCommands;
import static io.pika.tests.neighbours.Payloads.times;
import static io.pika.tests.neighbours.Payloads.value;

import com.google.common.base.Suppliers;
import io.pika.tests.neighbours.Cell.Goal;
import io.pika.tests.neighbours.Clients.Pace;
import io.pika.tests.neighbours.Clients.Way;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/** The loads of the soak. Every request is within docs/limits.md. */
final class Cells {
  static final int MAX_TENANTS = 8;
  /** During this scenario the quiet tenant also sets 2 MB. */
  static final String LARGE_SETS = "N5/large-sets";

  private static final Duration CELL = Duration.ofMillis(Long.getLong("pika.cell-ms", 1000));
  private static final Duration SCENARIO = CELL.multipliedBy(5);
  private static final int MB = 1 << 20;
  /** Leaves room for the JSON around a value that fills a body. */
  private static final int ENVELOPE_BYTES = 64;
  /** The change feed omits values above 16 KB. */
  private static final int CHANGE_BYTES = 16_000;

  private enum Shape {
    SMALL, LARGE, AMPLIFYING
  }

  private Cells() {}

  /** Named WAY/SHAPE/PACE/CLIENTS/TENANTS. */
  static List<Cell> matrix() {
    List<Cell> cells = new ArrayList<>();
    for (Way way : Way.values()) {
      for (Shape shape : Shape.values()) {
        cells.addAll(cellsOf(way, shape));
      }
    }
    return cells;
  }

  private static List<Cell> cellsOf(Way way, Shape shape) {
    Supplier<List<Request>> requests = Suppliers.memoize(() -> requests(way, shape));
    Supplier<List<Request>> feed = Suppliers.memoize(() -> List.of(feed(shape)));
    boolean readsLargest = shape == Shape.AMPLIFYING && (way == Way.RESP || way == Way.HTTP);
    Set<Dataset> data = readsLargest ? Set.of(Dataset.VALUE_20_MB) : Set.of();
    List<Cell> cells = new ArrayList<>();
    for (Pace pace : List.of(Pace.FAST, Pace.SLOW, Pace.NEVER)) {
      for (int count : List.of(1, 16, 256)) {
        for (int tenants : List.of(1, MAX_TENANTS)) {
          String name = (way + "/" + shape + "/" + pace + "/" + count + "/" + tenants)
              .toLowerCase(Locale.ROOT);
          Goal goal = pace == Pace.FAST && count == 1 ? Goal.SERVED : Goal.NONE;
          cells.add(new Cell(name, tenants, data, CELL, goal, () -> {
            Clients clients = new Clients(way, pace, count, requests.get());
            return way == Way.SSE
                ? List.of(clients, new Clients(Way.RESP, Pace.STEADY, 1, feed.get()))
                : List.of(clients);
          }));
        }
      }
    }
    return cells;
  }

  private static List<Request> requests(Way way, Shape shape) {
    return switch (way) {
      case RESP -> switch (shape) {
        case SMALL -> List.of(Request.resp(smallCommands(200)));
        case LARGE -> List.of(largeSet(20 * MB), largeSet(8 * MB));
        case AMPLIFYING ->
          List.of(Request.resp(times(4, "GET", "20mb")), Request.resp(times(64, "GET", "1mb")));
      };
      case HTTP -> switch (shape) {
        case SMALL -> List.of(Request.pipeline(smallCommands(2)), Request.pipeline(smallCommands(200)));
        case LARGE -> List.of(Request.pipeline(times(1, "SET", "large", value(10 * MB - ENVELOPE_BYTES))),
            Request.pipeline(hashWrites(24, 32)));
        case AMPLIFYING ->
          List.of(Request.pipeline(times(30, "GET", "1mb")), Request.pipeline(times(1, "GET", "20mb")));
      };
      case SSE -> List.of(switch (shape) {
        case SMALL -> Request.events("/subscribe/news", 100);
        case LARGE -> Request.events("/subscribe/news", 8 * MB);
        case AMPLIFYING -> Request.events("/changes", CHANGE_BYTES);
      });
      // A tenant may call "commands" only once per second, so most of the load goes to "query".
      case CONSOLE -> switch (shape) {
        case SMALL -> List.of(Request.console("query", times(1, "GET", "small")),
            Request.console("query", times(1000, "GET", "small")));
        case LARGE -> List.of(Request.console("query", times(1000, "EXISTS", value(2080))),
            Request.console("commands", times(1, "SET", "large", value(2 * MB - ENVELOPE_BYTES))));
        case AMPLIFYING -> List.of(Request.console("query", times(1, "GET", "1mb")),
            Request.console("query", times(1000, "GETRANGE", "1mb", "0", "1999")));
      };
    };
  }

  /** What each tenant sends to cause the events. */
  private static Request feed(Shape shape) {
    return Request.resp(switch (shape) {
      case SMALL -> times(1000, "PUBLISH", "news", value(100));
      case LARGE -> times(1, "PUBLISH", "news", value(8 * MB));
      case AMPLIFYING -> times(32, "SET", "changed", value(CHANGE_BYTES));
    });
  }

  private static Request largeSet(int bytes) {
    return Request.resp(times(1, "SET", "large", value(bytes)));
  }

  /** Loads of one tenant that have stopped or stalled a server. {@link ConnectionLeak} is N4. */
  static List<Cell> scenarios() {
    Supplier<Request> union = () -> Request
        .resp(times(1, "ZUNIONSTORE", "union", "5", "z0", "z1", "z2", "z3", "z4"));
    return List.of(
        once("N1/hset-pipelines", Set.of(), Way.HTTP, 64, () -> Request.pipeline(hashWrites(20, 4))),
        once("N2/one-pipeline", Set.of(), Way.HTTP, 1, () -> Request.pipeline(times(500, "GET", "1mb"))),
        new Cell("N2/slow-readers", 1, Set.of(), SCENARIO, Goal.NONE,
            clients(Way.HTTP, Pace.SLOW, 20, () -> Request.pipeline(times(30, "GET", "1mb")))),
        new Cell("N2/unread-resp", 1, Set.of(), SCENARIO, Goal.NONE,
            clients(Way.RESP, Pace.NEVER, 20, () -> Request.resp(times(500, "GET", "1mb")))),
        once("N3/keys", Set.of(Dataset.MANY_KEYS), Way.RESP, 20, () -> Request.resp(times(1, "KEYS", "*"))),
        new Cell(LARGE_SETS, 1, Set.of(), SCENARIO, Goal.ANSWERED,
            clients(Way.RESP, Pace.FAST, 16, () -> largeSet(20 * MB))),
        once("N6/large-gets", Set.of(Dataset.VALUE_20_MB), Way.RESP, 30,
            () -> Request.resp(times(1, "GET", "20mb"))),
        once("N6/one-union", Set.of(Dataset.SORTED_SETS), Way.RESP, 1, union),
        once("N6/four-unions", Set.of(Dataset.SORTED_SETS), Way.RESP, 4, union));
  }

  private static Cell once(String name, Set<Dataset> data, Way way, int count, Supplier<Request> request) {
    return new Cell(name, 1, data, Duration.ZERO, Goal.ANSWERED, clients(way, Pace.FAST, count, request));
  }

  private static Supplier<List<Clients>> clients(Way way, Pace pace, int count, Supplier<Request> request) {
    return () -> List.of(new Clients(way, pace, count, List.of(request.get())));
  }

  /** Makes each tenant move 1 MB, which a server that has leaked its memory budget would refuse. */
  static Cell recovery(Way way, int tenants) {
    List<List<String>> commands = List.of(List.of("SET", "recovery", value(MB)), List.of("GET", "1mb"));
    Request request = switch (way) {
      case RESP -> Request.resp(commands);
      case HTTP, SSE -> Request.pipeline(commands);
      case CONSOLE -> Request.console("query", List.of(List.of("EXISTS", value(MB)), List.of("GET", "1mb")));
    };
    return new Cell("recovery", tenants, Set.of(), Duration.ZERO, Goal.SERVED,
        clients(way, Pace.FAST, 1, () -> request));
  }

  /** Logs every tenant in on every way in, and lets the servers compile their hot paths. */
  static Cell warmUp() {
    return new Cell("warm-up", MAX_TENANTS, Set.of(), Duration.ofSeconds(3), Goal.SERVED,
        () -> List.of(new Clients(Way.RESP, Pace.FAST, 1, requests(Way.RESP, Shape.SMALL)),
            new Clients(Way.HTTP, Pace.STEADY, 1, requests(Way.HTTP, Shape.SMALL)),
            new Clients(Way.CONSOLE, Pace.STEADY, 1,
                List.of(Request.console("query", times(1, "GET", "small"))))));
  }
}
