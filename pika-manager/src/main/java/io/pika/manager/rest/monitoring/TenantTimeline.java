package io.pika.manager.rest.monitoring;

import io.pika.manager.monitoring.history.Occurrence;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.job.JobRecord;
import java.util.ArrayList;
import java.util.List;

/** A tenant's part of the timeline. */
final class TenantTimeline {
  private TenantTimeline() {}

  /** Takes and returns the oldest first. The ids are derived from times, because gaps in the cluster's would count foreign events. */
  static List<Occurrence> of(CallerViews views, List<Occurrence> all) {
    List<Occurrence> own = new ArrayList<>();
    TenantRecord tenant = views.term().state().tenant(views.caller().tenant());
    long id = 0;
    for (Occurrence event : all) {
      // Metadata that was restored from an old copy may have issued the id again.
      if (tenant != null && event.tenant() == tenant.id() && event.atMs() >= tenant.createdAtMs()) {
        id = Math.max(id + 1, event.atMs());
        String table = views.caller().visibleName(event.table());
        JobRecord job = views.term().state().job(event.job());
        own.add(new Occurrence(id, event.atMs(), event.kind(), event.severity(), text(event, table), 0, table,
            job == null || !views.isVisible(job) ? 0 : views.jobId(job), event.tenant()));
      }
    }
    return own;
  }

  /** Replaces the texts that may name nodes. */
  private static String text(Occurrence event, String table) {
    return switch (event.kind()) {
      case TABLE_CREATED, TABLE_DROPPED, TABLE_SUSPENDED, TABLE_SCALED, JOB_DONE, ALERT_BEGAN, ALERT_ENDED ->
        event.text();
      default -> table + ": " + Views.word(event.kind()).replace('-', ' ');
    };
  }
}
