package io.pika.manager.rest.monitoring;

import io.pika.manager.monitoring.history.AlertBook;
import io.pika.manager.monitoring.history.History;
import io.pika.manager.monitoring.history.Occurrence;
import io.pika.manager.monitoring.history.Recorder;
import io.pika.manager.monitoring.history.Series;
import io.pika.manager.monitoring.history.Subject;
import io.pika.manager.plan.Alert;
import io.pika.manager.rest.body.ClusterBody;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.DoubleStream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** What was, and what is wrong now. */
public final class HistoryApi {
  private static final int MOST_POINTS = 2000;
  private static final int USUAL_POINTS = 400;
  private static final int MOST_A_PAGE = 1000;
  private static final int USUAL_A_PAGE = 100;
  private static final Duration USUAL_SPAN = Duration.ofHours(1);

  private final Recorder recorder;
  private final LongSupplier nowMs;

  public HistoryApi(Recorder recorder, LongSupplier nowMs) {
    this.recorder = recorder;
    this.nowMs = nowMs;
  }

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/history", Role.VIEWER, this::history).forTenants(),
        Route.get("/api/v1/occurrences", Role.VIEWER, this::occurrences).forTenants(),
        Route.get("/api/v1/alerts", Role.VIEWER, call -> {
          call.allowQuery();
          call.answer(200, alerts(CallerViews.of(call)));
        }).forTenants());
  }

  private void history(Call call) {
    call.allowQuery("series", "node", "table", "from", "to", "points");
    long now = nowMs.getAsLong() / 1000;
    long to = seconds(call, "to", now);
    long from = seconds(call, "from", to - USUAL_SPAN.toSeconds());
    if (from >= to) {
      throw ApiError.badRequest("invalid_parameter", "from must be earlier than to", "");
    }
    History.Curve curve = recorder.history().curve(subject(call), series(call),
        new History.Span(from, to, now), call.query("points", USUAL_POINTS, 1, MOST_POINTS));
    ObjectNode json = Call.object().put("stepSeconds", curve.stepSeconds())
        .put("from", Instant.ofEpochSecond(curve.fromSeconds()).toString());
    ObjectNode all = json.putObject("series");
    curve.values().forEach((series, values) -> {
      ArrayNode array = all.putArray(Views.word(series));
      DoubleStream.of(values).forEach(value -> {
        if (Double.isNaN(value)) {
          array.addNull();
        } else if (series == Series.OPERATIONS || series == Series.CAPACITY || series == Series.LOAD) {
          array.add(Math.round(value * 10) / 10.0);
        } else {
          array.add(Math.round(value));
        }
      });
    });
    call.answer(200, json);
  }

  private static Subject subject(Call call) {
    String node = call.query("node");
    String table = call.query("table");
    if (call.caller().isTenant() && table == null) {
      throw ApiError.operatorsOnly();
    }
    if (node != null && table != null) {
      throw ApiError.badRequest("invalid_parameter", "give either node or table, not both", "");
    }
    if (node != null) {
      return Subject.node(call.query("node", 0, 1, Integer.MAX_VALUE));
    }
    return table == null ? Subject.CLUSTER : Subject.table(Lookup.table(call, table).id());
  }

  private static Set<Series> series(Call call) {
    String names = call.query("series");
    if (names == null) {
      String table = call.query("table");
      boolean isServerless = table != null && Lookup.table(call, table).isServerless();
      return EnumSet.range(Series.OPERATIONS, isServerless ? Series.WRITERS : Series.KEYS);
    }
    Set<Series> wanted = EnumSet.noneOf(Series.class);
    for (String name : names.split(",", -1)) {
      wanted
          .add(List.of(Series.values()).stream().filter(series -> Views.word(series).equals(name)).findFirst()
              .orElseThrow(
                  () -> ApiError.badRequest("invalid_parameter", "there is no series " + Call.printable(name),
                      "supported: "
                          + String.join(", ", List.of(Series.values()).stream().map(Views::word).toList()))));
    }
    return wanted;
  }

  /** An instant, as 2026-12-01T10:00:00Z or in seconds since 1970. */
  private static long seconds(Call call, String name, long otherwise) {
    String text = call.query(name);
    if (text == null) {
      return otherwise;
    }
    try {
      return text.matches("\\d{1,11}") ? Long.parseLong(text) : Instant.parse(text).getEpochSecond();
    } catch (DateTimeParseException noTime) {
      throw ApiError.badRequest("invalid_parameter", name + " is not a valid time",
          "use ISO 8601, such as 2026-12-01T10:00:00Z, or Unix seconds");
    }
  }

  private void occurrences(Call call) {
    call.allowQuery("limit", "before");
    int limit = call.query("limit", USUAL_A_PAGE, 1, MOST_A_PAGE);
    List<Occurrence> page = call.caller().isTenant()
        ? olderOfTenant(call)
        : recorder.occurrences().before(call.query("before", Integer.MAX_VALUE, 1,
            Integer.MAX_VALUE), limit + 1);
    ObjectNode json = Call.object();
    ArrayNode list = json.putArray("occurrences");
    page.stream().limit(limit).forEach(each -> list.add(view(each)));
    if (page.size() > limit) {
      json.put("next", page.get(limit - 1).id());
    }
    call.answer(200, json);
  }

  private List<Occurrence> olderOfTenant(Call call) {
    String before = call.query("before");
    if (before != null && !before.matches("\\d{1,18}")) {
      throw ApiError.badRequest("invalid_parameter", "before must be an event id", "");
    }
    return timelineOfTenant(CallerViews.of(call)).reversed().stream()
        .filter(each -> before == null || each.id() < Long.parseLong(before)).toList();
  }

  /** The oldest first. */
  List<Occurrence> timelineOfTenant(CallerViews views) {
    return TenantTimeline.of(views, occurrencesAfter(0));
  }

  static ObjectNode view(Occurrence occurrence) {
    ObjectNode json = Call.object().put("id", occurrence.id())
        .put("at", Instant.ofEpochMilli(occurrence.atMs()).toString())
        .put("kind", Views.word(occurrence.kind()))
        .put("severity", Views.word(occurrence.severity())).put("text", occurrence.text());
    if (occurrence.node() != 0) {
      json.put("node", occurrence.node());
    }
    if (!occurrence.table().isEmpty()) {
      json.put("table", occurrence.table());
    }
    if (occurrence.job() != 0) {
      json.put("job", occurrence.job());
    }
    return json;
  }

  /** The oldest first. */
  List<Occurrence> occurrencesAfter(long id) {
    return recorder.occurrences().after(id);
  }

  long newestOccurrence() {
    return recorder.occurrences().newest();
  }

  ObjectNode alerts(CallerViews views) {
    List<AlertBook.Standing> all = views.caller().isTenant() ? alertsOfTenant(views) : recorder.alerts();
    return Call.tree(Map.of("alerts", all.stream().map(standing -> view(views, standing)).toList()));
  }

  private static ClusterBody.Alert view(CallerViews views, AlertBook.Standing standing) {
    Alert alert = standing.alert();
    TableRecord table = views.term().state().table(alert.table());
    return new ClusterBody.Alert(Views.word(alert.code()), Views.word(alert.code().severity()), alert.text(),
        alert.hint(), Views.time(standing.sinceMs()), alert.node() == 0 ? null : alert.node(),
        table == null ? null : views.caller().visibleName(table.name()));
  }

  /** The recorder's list is bounded and may lack them; such an alert is dated to the current hour. */
  private List<AlertBook.Standing> alertsOfTenant(CallerViews views) {
    long hourMs = Instant.ofEpochMilli(nowMs.getAsLong()).truncatedTo(ChronoUnit.HOURS).toEpochMilli();
    return views.term().metering().alerts().of(views.caller().tenant()).stream()
        .map(alert -> recorder.alerts().stream().filter(known -> known.alert().equals(alert)).findFirst()
            .orElseGet(() -> new AlertBook.Standing(alert, hourMs)))
        .toList();
  }
}
