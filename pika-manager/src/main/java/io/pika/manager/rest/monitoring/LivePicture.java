package io.pika.manager.rest.monitoring;

import io.pika.manager.control.Term;
import io.pika.manager.monitoring.history.Occurrence;
import io.pika.manager.monitoring.status.Backlog;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * What one reader of {@code /events} has been shown: each look gives what has changed since the one before, so whoever looks
 * seldom gets less and not later. Every client has its own, and nothing is queued for a slow one. Used by one thread.
 */
final class LivePicture {
  /** Of the first look; the others come when they change. */
  private static final int FIRST_TABLES = 1000;
  /** Tables whose figures are sent with each look: the busiest. */
  private static final int BUSY_TABLES = 100;
  static final int NEW_JOBS = 200;

  private final Term term;
  private final CallerViews views;
  private final Function<Term, ?> cluster;
  private final HistoryApi history;
  private long toldUpTo;
  /** Of what was shown, by kind and id. */
  private final Map<String, Integer> hashes = new HashMap<>();
  private Set<Integer> busy = Set.of();
  private Set<Integer> nodes = Set.of();
  private Set<Long> running = Set.of();
  private long newestJob;
  /** Topology versions of the last look and the one before: a change may be seen a moment after its version. */
  private long version = -1;
  private long versionBefore = -1;

  /**
   * Something to tell.
   *
   * @param data JSON, as the route of that thing gives it
   * @param id of the newest occurrence that was told: whoever comes back with it misses none
   */
  record Event(String name, String data, long id) {}

  /** @param toldUpTo id of the newest occurrence that the reader knows */
  LivePicture(CallerViews views, Function<Term, ?> cluster, HistoryApi history, long toldUpTo) {
    this.term = views.term();
    this.views = views;
    this.cluster = cluster;
    this.history = history;
    this.toldUpTo = toldUpTo;
  }

  List<Event> look() {
    List<Event> events = new ArrayList<>();
    for (Occurrence occurrence : history.occurrencesAfter(toldUpTo)) {
      toldUpTo = occurrence.id();
      events.add(new Event("occurrence", HistoryApi.view(occurrence).toString(), toldUpTo));
    }
    add(events, "cluster", 0, cluster.apply(term));
    add(events, "alert", 0, history.alerts(views));
    lookAtNodes(events);
    lookAtJobs(events);
    lookAtTables(events);
    return events;
  }

  private void add(List<Event> events, String kind, long id, Object body) {
    ObjectNode json = Call.tree(body);
    String data = json.toString();
    // How long a node is silent grows by itself: that alone is no news.
    String compared = kind.equals("node") ? json.without("silentMs").toString() : data;
    if (!Integer.valueOf(compared.hashCode()).equals(hashes.put(kind + id, compared.hashCode()))) {
      events.add(new Event(kind, data, toldUpTo));
    }
  }

  private void lookAtNodes(List<Event> events) {
    Set<Integer> now = new TreeSet<>();
    for (NodeRecord node : term.state().nodes()) {
      now.add(node.id());
      add(events, "node", node.id(), Views.node(term, node));
    }
    for (int id : nodes) {
      if (!now.contains(id)) {
        hashes.remove("node" + id);
        events.add(new Event("node-gone", Call.object().put("id", id).toString(), toldUpTo));
      }
    }
    nodes = now;
  }

  /** Those that run, those that ran at the last look, and those that came and went since then. */
  private void lookAtJobs(List<Event> events) {
    Set<Long> now = new TreeSet<>();
    term.state().runningJobs().forEach(job -> now.add(job.id()));
    Set<Long> shown = new TreeSet<>(now);
    shown.addAll(running);
    long newest = term.state().jobs().stream().mapToLong(JobRecord::id).findFirst().orElse(0);
    if (newestJob > 0) {
      term.state().jobs().stream().limit(NEW_JOBS).map(JobRecord::id).filter(id -> id > newestJob)
          .forEach(shown::add);
    }
    newestJob = Math.max(1, newest);
    for (long id : shown) {
      JobRecord job = term.state().job(id);
      if (job != null && !job.isHidden()) {
        add(events, "job", id, Views.job(term, job));
      }
      if (!now.contains(id)) {
        hashes.remove("job" + id);
      }
    }
    running = now;
  }

  private void lookAtTables(List<Event> events) {
    Set<Integer> busyNow = busiest();
    busyNow.addAll(Backlog.tables(term));
    Set<Integer> shown = new TreeSet<>(busyNow);
    shown.addAll(busy);
    busy = busyNow;
    long now = term.state().counters().topologyVersion();
    if (version < 0) {
      term.state().tablesByName().values().stream().limit(FIRST_TABLES)
          .forEach(table -> shown.add(table.id()));
    } else if (now != versionBefore) {
      shown.addAll(term.state().tablesChangedAfter(versionBefore));
    }
    versionBefore = version < 0 ? now : version;
    version = now;
    for (int id : shown) {
      TableRecord table = term.state().table(id);
      if (table != null && !table.isView()) {
        add(events, "table", id, Views.wholeTable(term, table));
      }
    }
  }

  private Set<Integer> busiest() {
    Set<Integer> busiest = new HashSet<>();
    Stream.of(term.reports().activities().tables()).flatMap(all -> all.entrySet().stream())
        .sorted(Comparator.comparingDouble(table -> -table.getValue().perSecond())).limit(BUSY_TABLES)
        .forEach(table -> busiest.add(table.getKey()));
    return busiest;
  }
}
