package io.pika.manager.rest.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.pika.core.rpc.TableTiering;
import io.pika.core.rpc.TieringStatus;
import io.pika.manager.control.Term;
import io.pika.manager.monitoring.status.ServerlessStatus;
import io.pika.manager.monitoring.status.StorageHealth;
import io.pika.manager.monitoring.status.Tiering;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The live data, garbage and history of serverless tables as Prometheus text: in all, and for the largest tables and tenants. */
final class RetentionMetrics {
  private static final int MAX_SERIES = 100;

  private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  private RetentionMetrics() {}

  static String text(Term term) {
    List<StorageHealth> servers = ServerlessStatus.of(term).storage();
    TieringStatus total = Tiering.total(servers);
    List<TableTiering> reports = Tiering.tables(servers).toList();
    Map<String, Long> tenants = new HashMap<>();
    total.getTenantHistoryBytesMap().forEach((id, bytes) -> {
      TenantRecord tenant = term.state().tenant(id);
      if (tenant != null) {
        tenants.put(tenant.name(), bytes);
      }
    });
    RetentionMetrics metrics = new RetentionMetrics();
    metrics.gauge("pika_serverless_history_bytes",
        "Object store size of the history that restore windows keep",
        total.getHistoryBytes());
    metrics.gauge("pika_serverless_history_limited_tables",
        "Tables whose restore window the history limit has shortened",
        reports.stream().filter(TableTiering::hasHistoryLimitedMs).count());
    metrics.gauge("pika_serverless_live_bytes", "The part of the cold bytes that is live data",
        total.getStoredBytes() - total.getGarbageBytes());
    metrics.gauge("pika_serverless_garbage_bytes",
        "The part of the cold bytes that is overwritten or deleted, and waits for a merge",
        total.getGarbageBytes());
    metrics.gauge("pika_serverless_short_of_space_servers",
        "Storage servers that expire history early to keep space on the object store's disk",
        servers.stream().filter(server -> server.report().getTiering().getShortOfSpace()).count());
    metrics.largest("pika_serverless_table_live_bytes", "table", "live data",
        byName(term, reports, table -> table.getStoredBytes() - table.getGarbageBytes()));
    metrics.largest("pika_serverless_table_garbage_bytes", "table", "garbage",
        byName(term, reports, TableTiering::getGarbageBytes));
    metrics.largest("pika_serverless_table_history_bytes", "table", "history",
        byName(term, reports, TableTiering::getHistoryBytes));
    metrics.largest("pika_serverless_tenant_history_bytes", "tenant", "history", tenants);
    return metrics.registry.scrape();
  }

  private static Map<String, Long> byName(Term term, List<TableTiering> reports,
      ToLongFunction<TableTiering> bytes) {
    Map<String, Long> tables = new HashMap<>();
    for (TableTiering report : reports) {
      TableRecord table = term.state().table(report.getTable());
      if (table != null && bytes.applyAsLong(report) > 0) {
        tables.put(table.name(), bytes.applyAsLong(report));
      }
    }
    return tables;
  }

  private void largest(String name, String label, String part, Map<String, Long> bytes) {
    bytes.entrySet().stream().sorted(Map.Entry.<String, Long>comparingByValue().reversed()).limit(MAX_SERIES)
        .forEach(each -> gauge(name, "Object store size of a " + label + "'s " + part, each.getValue(), label,
            each.getKey()));
  }

  private void gauge(String name, String description, Number value, String... tags) {
    Gauge.builder(name, () -> value).description(description).tags(tags).register(registry);
  }
}
