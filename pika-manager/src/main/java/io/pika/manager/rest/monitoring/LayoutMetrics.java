package io.pika.manager.rest.monitoring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.pika.manager.control.ComputeReports;
import io.pika.manager.control.LayoutControl;
import io.pika.manager.control.Term;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.TableRecord;
import java.util.List;

/** The readers, writers and handovers of all serverless tables as Prometheus text. */
final class LayoutMetrics {
  private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  private LayoutMetrics() {}

  static String text(Term term) {
    List<TableRecord> tables = term.state().serverless().assigned();
    LayoutControl control = term.serverless().layouts();
    ComputeReports reports = term.serverless().computeReports();
    long lagMs = tables.stream()
        .flatMap(table -> table.layout().readers().stream()
            .flatMap(reader -> reports.progress(table.id(), reader.node()).stream()))
        .mapToLong(ComputeReports.Progress::lagMs).max().orElse(0);
    LayoutMetrics metrics = new LayoutMetrics();
    metrics.gauge("pika_serverless_writers", "Writers of all tables",
        tables.stream().mapToInt(table -> table.ranges().size()).sum());
    metrics.gauge("pika_serverless_readers", "Ready readers of all tables",
        tables.stream().mapToInt(table -> table.layout().readyReaders().size()).sum());
    metrics.gauge("pika_serverless_reader_lag_seconds", "Largest lag of any reader", lagMs / 1000.0);
    metrics.gauge("pika_serverless_handovers_running", "Handovers that have not switched writers yet",
        tables.stream().filter(table -> table.layout().handover() != null).count());
    metrics.gauge("pika_serverless_waiting_tables", "Tables with a reader or handover that cannot start yet",
        control.waiting().size());
    metrics.handovers("completed", control.completedHandovers());
    metrics.handovers("abandoned", control.abandonedHandovers());
    Counter.builder("pika_serverless_pool_evictions")
        .description("Idle tenants that a full pool has suspended since this manager was elected")
        .register(metrics.registry).increment((double) term.serverless().pool().evictions());
    metrics.sharing(term);
    return metrics.registry.scrape();
  }

  private void sharing(Term term) {
    List<Integer> nodes = term.state().nodes().stream().filter(NodeRecord::isShared).map(NodeRecord::id)
        .toList();
    gauge("pika_serverless_shared_nodes", "Compute nodes that serve many tenants", nodes.size());
    gauge("pika_serverless_shared_tenants", "Awake tenants on shared nodes",
        nodes.stream().mapToInt(term.state()::tenantsOfCompute).sum());
    for (ComputePolicy.Promotion kind : ComputePolicy.Promotion.values()) {
      Counter.builder("pika_serverless_class_changes")
          .description("Promotions, demotions and isolations since this manager was elected")
          .tag("kind", switch (kind) {
            case NONE -> "demotion";
            case LOAD -> "promotion";
            case CRASH -> "isolation";
          }).register(registry).increment((double) term.serverless().promotions(kind));
    }
  }

  private void gauge(String name, String description, Number value) {
    Gauge.builder(name, () -> value).description(description).register(registry);
  }

  private void handovers(String outcome, long count) {
    Counter.builder("pika_serverless_handovers")
        .description("Handovers that ended since this manager was elected").tag("outcome", outcome)
        .register(registry).increment((double) count);
  }
}
