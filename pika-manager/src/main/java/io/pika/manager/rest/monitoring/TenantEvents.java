package io.pika.manager.rest.monitoring;

import io.pika.manager.monitoring.history.Occurrence;
import io.pika.manager.rest.view.CallerViews;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/** The source of one event stream of a tenant. Like {@link LivePicture}, but it knows neither nodes nor the cluster. Used by one thread. */
final class TenantEvents {
  private final CallerViews views;
  private final HistoryApi history;
  /** Hashes of the data of the previous poll, by event name and id. */
  private Map<String, Integer> sent = Map.of();
  private long lastEventId;
  private long scannedOccurrence;

  TenantEvents(CallerViews views, HistoryApi history, long lastEventId) {
    this.views = views;
    this.history = history;
    this.lastEventId = lastEventId;
  }

  /** What has changed since the previous poll. The first one leaves out finished jobs. */
  List<LivePicture.Event> poll() {
    List<LivePicture.Event> events = newOccurrences();
    Map<String, Integer> current = new HashMap<>();
    for (Item item : items()) {
      String key = item.name() + item.id();
      Integer hash = item.json().hashCode();
      current.put(key, hash);
      boolean past = sent.isEmpty() && item.json().has("finishedAt");
      if (!past && !hash.equals(sent.get(key))) {
        events.add(new LivePicture.Event(item.name(), item.json().toString(), lastEventId));
      }
    }
    sent = current;
    return events;
  }

  private record Item(String name, long id, ObjectNode json) {}

  private List<Item> items() {
    List<Item> items = new ArrayList<>(List.of(new Item("alert", 0, history.alerts(views))));
    views.jobs().limit(LivePicture.NEW_JOBS).toList().reversed()
        .forEach(job -> items.add(new Item("job", job.id(), views.job(job))));
    views.term().state().tablesOf(views.caller().tenant()).stream().filter(table -> !table.isView())
        .forEach(table -> items.add(new Item("table", table.id(), views.wholeTable(table))));
    return items;
  }

  private List<LivePicture.Event> newOccurrences() {
    List<LivePicture.Event> events = new ArrayList<>();
    List<Occurrence> recent = history.occurrencesAfter(scannedOccurrence);
    scannedOccurrence = recent.isEmpty() ? scannedOccurrence : recent.getLast().id();
    if (recent.stream().noneMatch(occurrence -> occurrence.tenant() == views.caller().tenant())) {
      return events;
    }
    for (Occurrence occurrence : history.timelineOfTenant(views)) {
      if (occurrence.id() > lastEventId) {
        lastEventId = occurrence.id();
        events.add(new LivePicture.Event("occurrence", HistoryApi.view(occurrence).toString(), lastEventId));
      }
    }
    return events;
  }
}
