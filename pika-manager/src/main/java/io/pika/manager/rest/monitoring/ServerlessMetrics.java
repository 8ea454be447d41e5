package io.pika.manager.rest.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.rpc.Restrictions;
import io.pika.core.rpc.TieringStatus;
import io.pika.manager.monitoring.status.PoolStatus;
import io.pika.manager.monitoring.status.RolloutStatus;
import io.pika.manager.monitoring.status.ServerlessStatus;
import io.pika.manager.monitoring.status.StorageHealth;
import io.pika.manager.monitoring.status.Tiering;
import io.pika.manager.monitoring.status.WalGroupHealth;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.cluster.Rollout;

/** One {@link ServerlessStatus} and the exceeded quotas as Prometheus text. No label names a node or table, so the number of series is fixed. */
final class ServerlessMetrics {
  private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  private ServerlessMetrics() {}

  static String text(ServerlessStatus status, Restrictions restrictions) {
    ServerlessMetrics metrics = new ServerlessMetrics();
    metrics.register(status);
    metrics.gauge("pika_quota_throttled_tenants", "Tenants at their monthly allowance or spend limit",
        restrictions.getThrottledTenantsCount());
    metrics.gauge("pika_quota_storage_exceeded", "Tables and tenants over their storage quota",
        restrictions.getFullTablesCount() + restrictions.getFullTenantsCount());
    metrics.registerTiering(Tiering.total(status.storage()));
    return metrics.registry.scrape();
  }

  /** One series for each revision. */
  static String text(Rollout rollout, RolloutStatus status) {
    ServerlessMetrics metrics = new ServerlessMetrics();
    rollout.all()
        .forEach(revision -> metrics.gauge("pika_revision_tables",
            "Active tables by the revision of their compute nodes",
            status.running().getOrDefault(revision.name(), 0), "revision", revision.name()));
    metrics.gauge("pika_revision_pending_tables", "Active tables that have yet to move to their revision",
        status.pending());
    return metrics.registry.scrape();
  }

  private void register(ServerlessStatus status) {
    for (Phase phase : Phase.values()) {
      gauge("pika_serverless_tables", "Serverless tables by state", status.count(phase), "state",
          Views.word(phase));
    }
    for (PoolStatus.State state : PoolStatus.State.values()) {
      gauge("pika_serverless_compute_nodes", "Compute nodes by state", status.pool().count(state), "state",
          Views.word(state));
    }
    for (WalGroupHealth.State state : WalGroupHealth.State.values()) {
      gauge("pika_serverless_wal_groups", "WAL groups by state",
          status.walGroups().stream().filter(group -> group.state() == state).count(), "state",
          Views.word(state));
    }
    gauge("pika_serverless_pool_target", "Idle compute nodes that the pool should have",
        status.pool().target());
    gauge("pika_serverless_wake_errors", "Tables that cannot wake", status.wakeErrors().size());
    gauge("pika_serverless_wal_retained_bytes", "Committed WAL data that is not trimmed yet",
        status.walGroups().stream().mapToLong(WalGroupHealth::retainedBytes).sum());
    gauge("pika_serverless_upload_lag_bytes", "Data that storage servers have not uploaded yet",
        status.storage().stream().mapToLong(StorageHealth::uploadLagBytes).sum());
    gauge("pika_serverless_upload_lag_seconds", "Age of the oldest record that is not uploaded",
        status.storage().stream().mapToLong(StorageHealth::uploadLagMs).max().orElse(0) / 1000.0);
    gauge("pika_serverless_upload_overdue_seconds",
        "The same, without the time that small-upload-interval allows",
        status.storage().stream().mapToLong(StorageHealth::uploadOverdueMs).max().orElse(0) / 1000.0);
    gauge("pika_serverless_object_store_errors", "Storage servers that cannot use the object store",
        status.storage().stream().filter(server -> !server.report().getError().isEmpty()).count());
  }

  /** Hits and requests are counters of the storage servers: a sum would fall whenever one of them restarts. */
  private void registerTiering(TieringStatus tiering) {
    gauge("pika_serverless_hot_bytes", "Data in the disk caches of storage servers", tiering.getCacheBytes());
    gauge("pika_serverless_cold_bytes", "Object store size of the tables that storage servers have opened",
        tiering.getStoredBytes());
  }

  private void gauge(String name, String description, Number value, String... tags) {
    Gauge.builder(name, () -> value).description(description).tags(tags).register(registry);
  }
}
