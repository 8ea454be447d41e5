package io.pika.manager.monitoring.webhook;

import io.pika.core.model.Tenant;
import io.pika.manager.plan.Alert;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.table.TableRecord;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One alert in a delivery. Its labels stay as they were at its start, because receivers match its end by them.
 *
 * @param endMs 0 while it fires
 */
record Notice(SortedMap<String, String> labels, String summary, String description, long startMs,
    long endMs) {
  static Notice of(Alert alert, ClusterState state, long startMs) {
    SortedMap<String, String> labels = labels(word(alert.code()), alert.code().severity(), state);
    if (alert.node() != 0) {
      labels.put("node", Integer.toString(alert.node()));
    }
    TableRecord table = state.table(alert.table());
    if (table != null) {
      labels.put("table", table.name());
    }
    TenantRecord tenant = state.tenant(alert.tenant());
    if (tenant != null && tenant.id() != Tenant.DEFAULT_ID) {
      labels.put("tenant", tenant.name());
    }
    return new Notice(labels, alert.text(), alert.hint(), startMs, 0);
  }

  static Notice test(ClusterState state, long nowMs) {
    return new Notice(labels("test", Alert.Severity.INFO, state), "this is a test of the webhook",
        "nothing is wrong", nowMs, 0);
  }

  private static SortedMap<String, String> labels(String name, Alert.Severity severity, ClusterState state) {
    return new TreeMap<>(
        Map.of("alertname", name, "severity", word(severity), "cluster", state.cluster().clusterId()));
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  Notice resolvedAt(long nowMs) {
    return new Notice(labels, summary, description, startMs, nowMs);
  }

  boolean isFiring() { return endMs == 0; }

  String startsAt() {
    return Instant.ofEpochMilli(startMs).toString();
  }

  /** Alertmanager writes Go's zero time for an alert without an end. */
  String endsAt() {
    return isFiring() ? "0001-01-01T00:00:00Z" : Instant.ofEpochMilli(endMs).toString();
  }
}
