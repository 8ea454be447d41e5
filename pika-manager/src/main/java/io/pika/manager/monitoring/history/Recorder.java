package io.pika.manager.monitoring.history;

import java.util.function.BiConsumer;
import io.pika.core.disk.DiskProbe;
import io.pika.core.journal.Disk;
import io.pika.core.model.NodeRole;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.TableTiering;
import io.pika.manager.control.Activities;
import io.pika.manager.control.Activity;
import io.pika.manager.control.NodeReports;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.scaling.CapacityReports;
import io.pika.manager.monitoring.status.MetadataAlerts;
import io.pika.manager.monitoring.status.ResourceTotals;
import io.pika.manager.monitoring.status.ServerlessAlerts;
import io.pika.manager.monitoring.status.ServerlessStatus;
import io.pika.manager.monitoring.status.Tiering;
import io.pika.manager.plan.Alert;
import io.pika.manager.plan.Alerts;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at the cluster once a second while this manager leads it: figures go to the {@link History}, what has changed to the
 * {@link Occurrences}, what is wrong is an alert. Reads what others have in memory and holds nobody up.
 */
public final class Recorder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Recorder.class);
  private static final long LOOK_MS = 1000;
  /** Whose figures are kept: of larger clusters the first nodes, and the busiest tables. */
  private static final int NODES = 100;
  private static final int TABLES = 100;

  private final Supplier<@Nullable Term> terms;
  private final LongSupplier nowMs;
  private final History history;
  private final Occurrences occurrences;
  private final CountDownLatch closing = new CountDownLatch(1);
  private @Nullable Thread thread;
  private final AlertBook book = new AlertBook();
  private volatile List<AlertBook.Standing> alerts = List.of();
  private final List<Function<Term, List<Alert>>> alertSources = new CopyOnWriteArrayList<>();
  private final List<BiConsumer<Term, List<AlertBook.Standing>>> alertListeners = new CopyOnWriteArrayList<>();
  private volatile @Nullable DiskAlerts diskAlerts;
  private @Nullable Term lookedAt;
  private @Nullable Look last;
  private @Nullable ServerlessEvents serverless;

  /** @param disk where figures and occurrences are kept; what cannot be read of them is left out */
  public Recorder(Disk disk, Supplier<@Nullable Term> terms, LongSupplier nowMs) throws IOException {
    this.terms = terms;
    this.nowMs = nowMs;
    this.history = new History(disk);
    this.occurrences = new Occurrences(disk);
  }

  /** Adds a source of alerts, which is asked once a second and must not block. */
  public void watch(Function<Term, List<Alert>> source) {
    alertSources.add(source);
  }

  /** Gives the listener all alerts once a second, while this manager leads. It must not block. */
  public void onAlerts(BiConsumer<Term, List<AlertBook.Standing>> listener) {
    alertListeners.add(listener);
  }

  public void watchDisk(DiskProbe probe) {
    diskAlerts = new DiskAlerts(probe);
  }

  public synchronized void start() {
    thread = Thread.ofPlatform().name("recorder").daemon().start(this::run);
  }

  private void run() {
    try {
      do {
        try {
          look();
        } catch (RuntimeException bug) {
          LOG.error("internal error while sampling the cluster; retrying in a second", bug);
        }
      } while (!closing.await(LOOK_MS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** One round; by the thread of its own once that is started. */
  public void look() {
    Term term = terms.get();
    if (term == null) {
      // After a pause, the same term continues as soon as its lease is renewed.
      if (lookedAt != null && lookedAt.controller().isStopped()) {
        lookedAt = null;
        last = null;
        serverless = null;
      }
      alerts = List.of();
      return;
    }
    long now = nowMs.getAsLong();
    history.add(now / 1000, figures(term));
    Look look = Look.at(term.state(), term.reports()::of);
    if (term.equals(lookedAt) && last != null) {
      Comparison.of(last, look).forEach(occurrence -> occurrences.add(occurrence, now));
    } else {
      occurrences.add(Occurrence.of(Occurrence.Kind.MANAGER_LEADS, Alert.Severity.INFO,
          "this manager became the leader"), now);
    }
    if (serverless == null || !term.equals(lookedAt)) {
      serverless = new ServerlessEvents(term.feed());
    }
    serverless.poll(now).forEach(event -> occurrences.add(event, now));
    lookedAt = term;
    last = look;
    tellAlerts(term, now);
  }

  private void tellAlerts(Term term, long now) {
    List<AlertBook.Standing> before = alerts;
    List<Alert> found = new ArrayList<>(Alerts.of(term.state(), new Alerts.Sources(term.reports()::of,
        node -> vitals(term, node), alone(term), term.controller().failover(), term.state().runningJobs(),
        term.controller()::waiting)));
    found.addAll(ServerlessAlerts.of(term.state(), ServerlessStatus.of(term)));
    found.addAll(MetadataAlerts.of(term.state()));
    found.addAll(term.metering().alerts().list());
    alertSources.forEach(source -> found.addAll(source.apply(term)));
    List<AlertBook.Standing> after = book.next(found, now);
    differ(after, before)
        .forEach(each -> occurrences.add(occurrence(each, Occurrence.Kind.ALERT_BEGAN), now));
    differ(before, after)
        .forEach(each -> occurrences.add(occurrence(each, Occurrence.Kind.ALERT_ENDED), now));
    alerts = after;
    alertListeners.forEach(listener -> listener.accept(term, alerts()));
  }

  /** Those of the first that the second has not; what nodes and jobs have to tell themselves is told once. */
  private static List<Alert> differ(List<AlertBook.Standing> these, List<AlertBook.Standing> others) {
    Set<Alert.Subject> known = others.stream().map(each -> each.alert().subject())
        .collect(Collectors.toSet());
    return these.stream().map(AlertBook.Standing::alert)
        .filter(alert -> !known.contains(alert.subject()) && alert.code() != Alert.Code.NODE_DEAD
            && alert.code() != Alert.Code.JOB_WAITS)
        .toList();
  }

  private static Occurrence occurrence(Alert alert, Occurrence.Kind kind) {
    boolean over = kind == Occurrence.Kind.ALERT_ENDED;
    return Occurrence.of(kind, over ? Alert.Severity.INFO : alert.code().severity(),
        (over ? "resolved: " : "") + alert.text()).ofNode(alert.node()).ofTenant(alert.tenant());
  }

  private static SortedMap<Integer, Alerts.Alone> alone(Term term) {
    SortedMap<Integer, Alerts.Alone> alone = new TreeMap<>();
    term.reports().activities().alone()
        .forEach((table, here) -> alone.put(table, new Alerts.Alone(here.records(), here.ms())));
    return alone;
  }

  private static Alerts.@Nullable Vitals vitals(Term term, int node) {
    NodeReports.Report report = term.reports().report(node);
    if (report == null || report.heartbeat().getStartedAtMs() == 0) {
      return null;
    }
    HeartbeatRequest heartbeat = report.heartbeat();
    return new Alerts.Vitals(heartbeat.getDiskUsedBytes(), heartbeat.getDiskFreeBytes(),
        heartbeat.getTrouble());
  }

  private static Map<Subject, Figures> figures(Term term) {
    Map<Subject, Figures> figures = new HashMap<>();
    Activities activities = term.reports().activities();
    Figures all = new Figures(activities.cluster(), 0, 0, 0, 0);
    int nodes = 0;
    for (NodeRecord node : term.state().nodes()) {
      NodeReports.Report report = term.reports().report(node.id());
      if (report != null && report.heartbeat().getStartedAtMs() != 0
          && term.reports().of(node.id()).isAlive()) {
        Figures one = figures(activities.node(node.id()), report.heartbeat());
        all = all.plus(one);
        // Compute nodes are short-lived: each would leave a series behind.
        if (!node.info().has(NodeRole.COMPUTE) && nodes++ < NODES) {
          figures.put(Subject.node(node.id()), one);
        }
      }
    }
    figures.put(Subject.CLUSTER, new Figures(all.activity(), ResourceTotals.of(term).memoryUsedBytes(),
        all.disk(), all.connections(), all.keys()));
    for (int id : tables(term)) {
      TableRecord table = term.state().table(id);
      Activities.Size size = table == null ? null : activities.size(table);
      if (size != null && table != null && table.isServerless()) {
        size = new Activities.Size(size.keys(),
            Tiering.ofTable(term, id).map(TableTiering::getStoredBytes).orElse(0L));
      }
      figures.put(Subject.table(id), new Figures(activities.table(id), Double.NaN,
          size == null ? Double.NaN : size.bytes(), Double.NaN, size == null ? Double.NaN : size.keys(),
          table != null && table.isServerless()
              ? ComputeFigures.of(new CapacityReports(term), table)
              : ComputeFigures.NONE));
    }
    return figures;
  }

  private static Figures figures(Activity activity, HeartbeatRequest heartbeat) {
    return new Figures(activity, heartbeat.getMemoryUsedBytes(), heartbeat.getDiskUsedBytes(),
        heartbeat.getConnections(), heartbeat.getKeys());
  }

  /** The busiest, and while there is room the others, too. */
  private static Set<Integer> tables(Term term) {
    Map<Integer, Activity> busy = term.reports().activities().tables();
    Set<Integer> tables = busy.entrySet().stream()
        .sorted(Comparator.comparingDouble(table -> -table.getValue().perSecond())).limit(TABLES)
        .map(Map.Entry::getKey).collect(Collectors.toCollection(LinkedHashSet::new));
    term.state().tables().keySet().stream().limit(TABLES).takeWhile(table -> tables.size() < TABLES)
        .forEach(tables::add);
    return tables;
  }

  public History history() {
    return history;
  }

  public Occurrences occurrences() {
    return occurrences;
  }

  /** What is wrong now; the worst first. */
  public List<AlertBook.Standing> alerts() {
    DiskAlerts disk = diskAlerts;
    return disk == null
        ? alerts
        : Stream.concat(disk.at(nowMs.getAsLong()).stream(), alerts.stream()).toList();
  }

  @Override
  public synchronized void close() {
    closing.countDown();
    try {
      if (thread != null) {
        thread.join(Duration.ofSeconds(2));
      }
      history.close();
      occurrences.close();
    } catch (InterruptedException impatient) {
      Thread.currentThread().interrupt();
    } catch (IOException trouble) {
      LOG.warn("cannot write the latest metric history: {}", trouble.getMessage());
    }
  }
}
