package io.pika.manager.control.usage;

import io.pika.core.meta.Compare;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataStore;
import io.pika.core.model.EvictionPolicy;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.QuotaReply;
import io.pika.core.rpc.QuotaReport;
import io.pika.core.rpc.TableSize;
import io.pika.core.rpc.UsageBatch;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.table.TableRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The quotas and usage of one term. The ledger has its own thread, so metering never delays a wake or failover. Thread-safe. */
public final class Metering implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Metering.class);
  private static final int MAX_QUEUED_BATCHES = 256;
  /** Below the deadline of a node's call. */
  private static final long RECORD_TIMEOUT_MS = 2000;
  private static final long ARCHIVE_TIMEOUT_MS = 120_000;
  private static final int REPORT_ATTEMPTS = 3;

  /**
   * See {@link UsageSettings}.
   *
   * @param maxBytes of the hourly records in the metadata store
   * @param maxTableBytes of the live data of a serverless table
   */
  public record Options(Duration interval, Duration retention, long baselineRate, Prices prices,
      long maxBytes, long maxTableBytes) {}

  /**
   * What metering reads and writes.
   *
   * @param leads guards every write
   * @param classicBytes a classic table's size, once all its leaders have reported it
   */
  public record Sources(ClusterState state, MetadataStore store, Compare leads,
      Function<TableRecord, OptionalLong> classicBytes, LongSupplier nowMs, LongSupplier nanoTime) {}

  private final Sources sources;
  private final Options options;
  private final QuotaShares shares = new QuotaShares();
  private final QuotaAlerts alerts;
  private final ReportMemory reportMemory = new ReportMemory();
  private final Set<Integer> changedTables = ConcurrentHashMap.newKeySet();
  private final Set<Integer> changedTenants = ConcurrentHashMap.newKeySet();
  private final Semaphore queueRoom = new Semaphore(MAX_QUEUED_BATCHES);
  private final ScheduledExecutorService thread = Executors
      .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("metering").daemon().factory());
  /** Null until it is loaded, and after a failure. */
  private volatile @Nullable Accounting accounting;
  private boolean failing;

  public Metering(Sources sources, Options options) {
    this.sources = sources;
    this.options = options;
    this.alerts = new QuotaAlerts(options.baselineRate);
  }

  public void start() {
    var _ = thread.scheduleWithFixedDelay(this::tick, 0, 1, TimeUnit.SECONDS);
  }

  void tick() {
    shares.expire(sources.nanoTime.getAsLong());
    attempt(current -> {
      drain(changedTables, current::tableChanged);
      drain(changedTenants, current::checkTenant);
      // Managers of level 1 refuse a store with usage keys.
      if (isAvailable()) {
        current.tick();
      }
    });
  }

  public boolean isAvailable() { return sources.state.config().featureLevel() >= FeatureLevel.SERVERLESS; }

  private static void drain(Set<Integer> ids, IntConsumer action) {
    for (int id : List.copyOf(ids)) {
      ids.remove(id);
      action.accept(id);
    }
  }

  private boolean attempt(Consumer<Accounting> work) {
    try {
      Accounting current = Objects.requireNonNullElseGet(accounting,
          () -> new Accounting(sources, options, alerts));
      accounting = current;
      work.accept(current);
      failing = false;
    } catch (RuntimeException failure) {
      if (!failing && !thread.isShutdown()) {
        LOG.warn("cannot update usage; reloading it from the metadata store: {}", failure.toString());
      }
      accounting = null;
      failing = true;
    }
    return !failing;
  }

  /** Call it after the change is in the state. */
  public void changed(Change change) {
    if (change instanceof Change.TablePut put) {
      changedTables.add(put.table().id());
    } else if (change instanceof Change.AttachmentPut put
        && put.key().name().equals(EvictionPolicy.SETTING)) {
      policyChanged(put.key().table());
    } else if (change instanceof Change.AttachmentGone gone
        && gone.key().name().equals(EvictionPolicy.SETTING)) {
      policyChanged(gone.key().table());
    } else if (change instanceof Change.TableGone gone) {
      changedTables.add(gone.id());
    } else if (change instanceof Change.TenantPut put) {
      changedTenants.add(put.tenant().id());
    } else if (change instanceof Change.TenantGone gone) {
      changedTenants.add(gone.id());
    }
  }

  private void policyChanged(int holder) {
    TableRecord table = sources.state.table(holder);
    int tenant = table == null ? Tenant.ofServerScope(holder) : table.tenant();
    if (tenant > Tenant.DEFAULT_ID) {
      sources.state.tablesOf(tenant).forEach(each -> changedTables.add(each.id()));
      changedTenants.add(tenant);
    }
  }

  /** The last measured size of a table; 0 while usage is being loaded. */
  public long storedBytes(int table) {
    Accounting current = accounting;
    return current == null ? 0 : current.ledger.size(table).getBytes();
  }

  /** See {@link StorageQuotas#overBudget}. */
  public Set<Integer> tablesToEvict() {
    Accounting current = accounting;
    return current == null ? Set.of() : current.quotas.overBudget();
  }

  /** See {@link StorageQuotas#takeShares}. */
  public Map<Integer, Long> takeEvictionShares() {
    Accounting current = accounting;
    return current == null ? Map.of() : current.quotas.takeShares();
  }

  public void heard(HeartbeatRequest heartbeat) {
    heartbeat.getSizesList().stream().map(TableSize::getTable).filter(id -> sources.state.table(id) != null)
        .forEach(changedTables::add);
  }

  public QuotaReply share(QuotaReport report) {
    QuotaReply.Builder reply = shares.exchange(report, sources.nanoTime.getAsLong())
        .setUsageIntervalMs((int) options.interval.toMillis());
    if (accounting != null && alerts.restrictions().getVersion() != report.getRestrictionsVersion()) {
      reply.setRestrictions(alerts.restrictions());
    }
    return reply.build();
  }

  /** The client connections of an active serverless table, on all nodes. */
  public int connections(int table) {
    return shares.connections(table);
  }

  public static boolean fitsOneTransaction(UsageBatch batch) {
    return batch.getTrafficCount() + batch.getStoredBytesCount() <= Ledger.MAX_TABLES_PER_UPDATE;
  }

  /** Blocks. True if the batch is durable; otherwise the outcome is unknown. */
  public boolean record(UsageBatch batch) {
    if (!isAvailable() || !queueRoom.tryAcquire()) {
      return false;
    }
    return onLedgerThread(RECORD_TIMEOUT_MS, () -> {
      queueRoom.release();
      return accounting != null && attempt(current -> current.record(batch));
    });
  }

  private boolean onLedgerThread(long timeoutMs, Callable<Boolean> work) {
    try {
      return thread.submit(work).get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException | TimeoutException | RejectedExecutionException
        | CancellationException unknown) {
      return false;
    }
  }

  /** In days since the Unix epoch. Like the other methods that read the ledger, it throws a MetadataException while that is loading. */
  public int firstRetainedDay() {
    return loaded().firstRetainedDay();
  }

  /** The records that should move to the object store now. */
  public DueSegments dueSegments() {
    return new DueSegments(loaded().ledger, sources, options.maxBytes, firstRetainedDay());
  }

  /** Whether earlier records with the same content are in this object. It then cannot stand for the segment too. */
  public boolean isIndexed(Segment segment, String object) {
    return loaded().ledger.isIndexed(segment, object);
  }

  /** Blocks. Replaces the records by a reference to the object, which must be durable. False if that may not have happened. */
  public boolean archived(Segment segment, String object) {
    return onLedgerThread(ARCHIVE_TIMEOUT_MS, () -> {
      AtomicBoolean replaced = new AtomicBoolean();
      return attempt(current -> replaced.set(current.ledger.archive(segment, object))) && replaced.get();
    });
  }

  /** What counts against {@link Options#maxBytes}; 0 while usage is being loaded. */
  public long bytes() {
    Accounting current = accounting;
    return current == null ? 0 : current.ledger.bytes();
  }

  public Options options() {
    return options;
  }

  public QuotaAlerts alerts() {
    return alerts;
  }

  /** Empty while usage is being loaded. */
  public Optional<Budget> budget(TenantRecord tenant) {
    return Optional.ofNullable(accounting).map(current -> current.budget(tenant));
  }

  /**
   * Blocks. Empty if the report is too large. The caller closes it.
   *
   * @throws IOException if archived usage is needed and cannot be read
   */
  public Optional<UsageReport> hourly(HourlyUsage.Query query, Segment.Reader archive)
      throws IOException, InterruptedException {
    return reportMemory.run(query, maxBytes -> {
      for (int i = 0; i < REPORT_ATTEMPTS; i++) {
        Accounting current = loaded();
        long moves = current.ledger.moves();
        Optional<UsageReport> report = new HourlyUsage(query, sources.nowMs.getAsLong(), maxBytes)
            .read(current.ledger, current.firstRetainedDay(), archive);
        if (moves % 2 == 0 && moves == current.ledger.moves() && current.equals(accounting)) {
          return report;
        }
      }
      throw new MetadataException(MetadataException.Kind.UNAVAILABLE, "old usage is being merged");
    });
  }

  private Accounting loaded() {
    Accounting current = accounting;
    if (current == null) {
      throw new MetadataException(MetadataException.Kind.UNAVAILABLE, "usage is being loaded");
    }
    return current;
  }

  /** Does not interrupt, because that would close the embedded store's file. */
  @Override
  public void close() {
    thread.shutdown();
  }
}
