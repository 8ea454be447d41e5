package io.pika.manager.monitoring.webhook;

import io.pika.core.rate.Backoff;
import io.pika.manager.monitoring.history.AlertBook;
import io.pika.manager.plan.Alert;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.cluster.Webhook;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What one webhook has been told. A delivery is the difference between that and the current alerts, so nothing queues up behind a
 * receiver that is down. Thread-safe.
 */
final class Receiver {
  private static final int MAX_ALERTS = 50;
  private static final Backoff RETRY_MS = new Backoff(1000, 300_000);

  private final Webhook webhook;
  private final Map<Alert.Subject, Notice> firing = new HashMap<>();
  private @Nullable Delivery pending;
  private boolean inFlight;
  private int failures;
  private long retryAtMs;
  private long deliveredAtMs;
  private String error = "";

  Receiver(Webhook webhook) {
    this.webhook = webhook;
  }

  /** The delivery to attempt now, if any. Its outcome must be given to {@link #attempted}. */
  synchronized Optional<Delivery> next(Map<Alert.Subject, AlertBook.Standing> alerts, ClusterState state,
      String managerUrl, long nowMs) {
    if (inFlight || nowMs < retryAtMs) {
      return Optional.empty();
    }
    if (pending == null) {
      List<Notice> changes = takeChanges(alerts, state, nowMs);
      pending = changes.isEmpty() ? null : new Delivery(webhook, Payloads.of(webhook, changes, managerUrl));
    }
    inFlight = pending != null;
    return Optional.ofNullable(pending);
  }

  private List<Notice> takeChanges(Map<Alert.Subject, AlertBook.Standing> alerts, ClusterState state,
      long nowMs) {
    Map<Alert.Subject, Notice> changes = new LinkedHashMap<>();
    alerts.forEach((subject, standing) -> {
      if (changes.size() < MAX_ALERTS && !firing.containsKey(subject)) {
        changes.put(subject, Notice.of(standing.alert(), state, standing.sinceMs()));
      }
    });
    firing.forEach((subject, notice) -> {
      if (changes.size() < MAX_ALERTS && !alerts.containsKey(subject)) {
        changes.put(subject, notice.resolvedAt(nowMs));
      }
    });
    firing.putAll(changes);
    firing.values().removeIf(notice -> !notice.isFiring());
    return List.copyOf(changes.values());
  }

  /** The failure is empty after a success. */
  synchronized void attempted(String failure, long nowMs) {
    inFlight = false;
    error = failure;
    if (failure.isEmpty()) {
      pending = null;
      failures = 0;
      deliveredAtMs = nowMs;
    } else {
      retryAtMs = nowMs + RETRY_MS.delay(failures++);
    }
  }

  synchronized AlertWebhooks.Status status() {
    return new AlertWebhooks.Status(deliveredAtMs, error);
  }
}
