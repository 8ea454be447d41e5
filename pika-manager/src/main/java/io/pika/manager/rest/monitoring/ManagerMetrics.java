package io.pika.manager.rest.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.pika.core.model.KeyRanges;
import io.pika.core.time.PauseMonitor;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.backup.TableBackups;
import io.pika.manager.monitoring.history.AlertBook;
import io.pika.manager.monitoring.status.RolloutStatus;
import io.pika.manager.monitoring.status.ServerlessStatus;
import io.pika.manager.plan.Alert;
import io.pika.manager.plan.Health;
import io.pika.manager.rest.serverless.TestBranchesApi;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** What Prometheus reads: of this process, and of the cluster while it leads. A manager that stands by knows nothing of the cluster. */
public final class ManagerMetrics {
  private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final PrometheusMeterRegistry cluster = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Supplier<@Nullable Term> terms;

  public ManagerMetrics(Supplier<@Nullable Term> terms, Supplier<List<AlertBook.Standing>> alerts) {
    this.terms = terms;
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    PauseMonitor.system().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    Gauge.builder("pika_manager_leading", () -> terms.get() == null ? 0 : 1)
        .description("1 while this manager leads").register(registry);
    gauge("pika_tables", "Tables, including those being dropped", term -> term.state().tables().size());
    gauge("pika_history_views", "Hidden branches that serve PKASOF",
        term -> term.state().tables().values().stream().filter(TableRecord::isView).count());
    gauge("pika_test_branches", "Test branches, including those being dropped",
        term -> term.state().tables().values().stream().filter(TestBranchesApi::isTestBranch).count());
    gauge("pika_tenants", "Tenants, without the default one", term -> term.state().tenants().size());
    gauge("pika_metadata_used_bytes",
        "Estimated heap of tables, users, functions, tenants, tokens and accounts",
        term -> term.state().use().total().heapBytes());
    gauge("pika_metadata_limit_bytes", "The metadata budget", term -> term.state().budget().limitBytes());
    gauge("pika_metadata_share_bytes", "The size up to which one tenant's metadata may grow now",
        term -> term.state().budget().shareBytes(term.state().use().total().heapBytes()));
    gauge("pika_key_ranges", "Key ranges of all range tables",
        term -> countRanges(term, ranges -> ranges.ranges().size()));
    gauge("pika_key_ranges_merged", "Ranges that existing tables have lost to merges",
        term -> countRanges(term, ranges -> ranges.retired().size()));
    gauge("pika_jobs_running", "Unfinished jobs", term -> term.state().runningJobs().size());
    gauge("pika_topology_version", "Version of the newest topology change",
        term -> term.state().counters().topologyVersion());
    gauge("pika_feature_level", "The cluster's finalized feature level",
        term -> term.state().config().featureLevel());
    gauge("pika_encryption_enabled", "1 if new WAL records and objects are encrypted",
        term -> Long.signum(term.state().config().keyEpoch()));
    gauge("pika_encryption_keyrings", "Keyrings in the metadata store", term -> term.keyrings().size());
    gauge("pika_encryption_pending_keyrings",
        "Keyrings that wait to be rewrapped, or updated in the object store",
        term -> term.keyrings().unfinished());
    gauge("pika_usage_metadata_bytes", "Memory of the hourly usage records in the metadata store",
        term -> term.metering().bytes());
    gauge("pika_usage_metadata_limit_bytes", "Size above which old usage is merged into totals",
        term -> term.metering().options().maxBytes());
    gauge("pika_slots_without_leader", "Replicated slots without a leader",
        term -> term.controller().failover().stuck().stream().mapToInt(each -> each.to() - each.from() + 1)
            .sum());
    gauge("pika_backup_failing_tables", "Tables whose newest backup job or archive has an error",
        term -> TableBackups.all(term).stream().filter(table -> !table.error().isEmpty()).count());
    gauge("pika_backup_overdue_seconds", "Longest time for which a scheduled backup has been due",
        term -> TableBackups.all(term).stream()
            .mapToLong(table -> table.overdueMs(System.currentTimeMillis())).max().orElse(0) / 1000.0);
    for (Alert.Severity severity : Alert.Severity.values()) {
      Gauge
          .builder("pika_alerts",
              () -> alerts.get().stream().filter(each -> each.alert().code().severity() == severity).count())
          .tag("severity", Views.word(severity))
          .description("Active alerts").register(cluster);
    }
    for (Health health : Health.values()) {
      Gauge.builder("pika_nodes", () -> ofTerm(term -> nodes(term, health))).tag("state", Views.word(health))
          .description("Nodes by liveness state").register(cluster);
    }
  }

  /** Collection pauses, until closed. */
  public JvmGcMetrics bindGarbageCollection() {
    JvmGcMetrics gc = new JvmGcMetrics();
    gc.bindTo(registry);
    return gc;
  }

  public void add(MeterBinder meters) {
    meters.bindTo(registry);
  }

  public void request(String route, String method, int status, Duration took) {
    Timer.builder("pika_manager_http_requests").description("Requests to the REST API")
        .tag("route", route).tag("method", method)
        .tag("status", Integer.toString(status)).register(registry).record(took);
  }

  public String text() {
    Term term = terms.get();
    return registry.scrape() + cluster.scrape()
        + (term == null
            ? ""
            : ServerlessMetrics.text(ServerlessStatus.of(term), term.metering().alerts().restrictions())
                + LayoutMetrics.text(term) + RetentionMetrics.text(term)
                + ServerlessMetrics.text(term.state().cluster().rollout(), RolloutStatus.of(term.state())));
  }

  /** @param leader empty: nobody leads, or it is not known */
  public String textOfStandby(String leader) {
    String url = leader.replaceAll("[^!-~]|[\"\\\\]", "");
    return registry.scrape() + (leader.isEmpty()
        ? ""
        : "# HELP pika_manager_leader_info The leader that this standby manager follows\n"
            + "# TYPE pika_manager_leader_info gauge\npika_manager_leader_info{url=\"" + url + "\"} 1\n");
  }

  private void gauge(String name, String description, ToDoubleFunction<Term> value) {
    Gauge.builder(name, () -> ofTerm(value)).description(description).register(cluster);
  }

  private double ofTerm(ToDoubleFunction<Term> value) {
    Term term = terms.get();
    return term == null ? Double.NaN : value.applyAsDouble(term);
  }

  private static double nodes(Term term, Health health) {
    return term.state().nodes().stream().filter(node -> term.reports().of(node.id()).health() == health)
        .count();
  }

  private static int countRanges(Term term, ToIntFunction<KeyRanges> count) {
    return term.state().balancedTables().stream().map(id -> term.state().table(id)).filter(Objects::nonNull)
        .map(TableRecord::keyRanges).filter(Objects::nonNull).mapToInt(count).sum();
  }
}
