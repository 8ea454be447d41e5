package io.pika.manager.rest;

import io.pika.manager.history.Occurrence;
import io.pika.manager.state.JobRecord;
import java.util.ArrayList;
import java.util.List;

/** A tenant's part of the timeline. */
final class TenantTimeline {
  private TenantTimeline() {}

  /** Takes and returns the oldest first. The ids are derived from times, because gaps in the cluster's would count foreign events. */
  static List<Occurrence> of(CallerViews views, List<Occurrence> all) {
    List<Occurrence> own = new ArrayList<>();
    long id = 0;
    for (Occurrence event : all) {
      if (event.tenant() == views.caller().tenant()) {
        id = Math.max(id + 1, event.atMs());
        String table = views.caller().visibleName(event.table());
        JobRecord job = views.term().state().job(event.job());
        own.add(new Occurrence(id, event.atMs(), event.kind(), event.severity(), text(event, table), 0, table,
            job == null ? 0 : views.jobId(job), event.tenant()));
      }
    }
    return own;
  }

  /** Replaces the texts that may name nodes. */
  private static String text(Occurrence event, String table) {
    return switch (event.kind()) {
      case TABLE_CREATED, TABLE_DROPPED, TABLE_SUSPENDED, JOB_DONE, ALERT_BEGAN, ALERT_ENDED -> event.text();
      default -> table + ": " + Views.word(event.kind()).replace('-', ' ');
    };
  }
}
