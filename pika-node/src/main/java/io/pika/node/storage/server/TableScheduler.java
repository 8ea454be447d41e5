package io.pika.node.storage.server;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.TableUpload;
import io.pika.node.quota.StorageMeter;
import io.pika.node.storage.table.StoredTable;
import io.pika.node.storage.table.TableUploader;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the topology and the WAL backlog, and gives each table's due work to shared pools. Each WAL group has its own polling thread, so
 * a group without a quorum delays no other.
 */
final class TableScheduler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TableScheduler.class);
  private static final long BUSY_POLL_MS = 250;
  private static final long IDLE_POLL_MS = 3000;
  private static final int UPLOAD_THREADS = 4;
  private static final int FOLD_THREADS = 2;
  private static final int MERGE_THREADS = 3;
  /** Per WAL group. After a start or takeover, each idle table is read once to learn when its history expires. */
  private static final int MAX_INSPECTIONS = 2;
  private static final int MAX_QUEUED_JOBS = 16_384;

  private final StorageServer.Options options;
  private final StoredTable.Context context;
  private final StoreProbe probe;
  private final StorageMeter meter;
  private final Map<Integer, TableWorker> workers = new ConcurrentHashMap<>();
  /** By WAL group: a permit makes its thread poll now. */
  private final Map<Integer, Semaphore> wakeUps = new ConcurrentHashMap<>();
  private final ExecutorService pollers = Executors.newVirtualThreadPerTaskExecutor();
  private final ExecutorService uploads = Pools.create("storage-upload", UPLOAD_THREADS, MAX_QUEUED_JOBS);
  private final ExecutorService folds = Pools.create("storage-fold", FOLD_THREADS, MAX_QUEUED_JOBS);
  private final ExecutorService merges = Pools.create("storage-merge", MERGE_THREADS, MAX_QUEUED_JOBS);

  TableScheduler(StorageServer.Options options, StoredTable.Context context, StoreProbe probe,
      StorageMeter meter) {
    this.meter = meter;
    this.options = options;
    this.context = context;
    this.probe = probe;
  }

  void start() {
    options.topology().listen(change -> tablesChanged(change.tables()));
    tablesChanged(options.topology().tables());
  }

  private synchronized void tablesChanged(Collection<Table> changed) {
    workers.forEach((id, worker) -> {
      Table table = options.topology().table(id);
      if (table == null || !isAssigned(table)
          || !serverless(table).storage().equals(worker.stored().storage())) {
        workers.remove(id);
        worker.stored().retire();
      }
    });
    for (Table table : changed) {
      if (isAssigned(table) && !pollers.isShutdown()) {
        Semaphore wakeUp = wakeUps.computeIfAbsent(serverless(table).walGroup(), this::startPolling);
        // A waking table has nothing new to upload, and its client is waiting for the same WAL servers.
        if (serverless(table).phase() != Serverless.Phase.WAKING) {
          wakeUp.release();
        }
      }
    }
  }

  private boolean isAssigned(Table table) {
    return table.isServerless() && serverless(table).storage().node() == options.self();
  }

  private static Serverless serverless(Table table) {
    return requireNonNull(table.serverless());
  }

  /** Empty unless the table is assigned to this server. Workers are created on first use. */
  synchronized Optional<TableWorker> worker(int id) {
    return Optional.ofNullable(options.topology().table(id)).filter(this::isAssigned)
        .map(table -> workers.computeIfAbsent(id, absent -> newWorker(table)));
  }

  private TableWorker newWorker(Table table) {
    int group = serverless(table).walGroup();
    return new TableWorker(table.id(), new StoredTable(context, table, options.wal().apply(group)),
        new TableUploader.Executors(thenPoll(folds, group), thenPoll(merges, group)),
        options.uploadInterval(), meter);
  }

  /** Schedules a table's due work without waiting for the next poll. */
  void pollNow(int id) {
    Optional.ofNullable(options.topology().table(id)).map(table -> wakeUps.get(serverless(table).walGroup()))
        .ifPresent(Semaphore::release);
  }

  private Executor thenPoll(Executor pool, int group) {
    return task -> pool.execute(() -> {
      task.run();
      requireNonNull(wakeUps.get(group)).release();
    });
  }

  private Semaphore startPolling(int group) {
    Semaphore wakeUp = new Semaphore(0);
    pollers.execute(() -> {
      try {
        while (!pollers.isShutdown()) {
          wakeUp.drainPermits();
          wakeUp.tryAcquire(poll(group), TimeUnit.MILLISECONDS);
        }
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
    });
    return wakeUp;
  }

  /** Returns the milliseconds until the next poll. */
  private long poll(int group) {
    try {
      if (tablesOf(group).findAny().isPresent()) {
        readBacklog(group);
      }
      boolean busy = !probe.passedOnce();
      int inspections = probe.error().isEmpty() ? MAX_INSPECTIONS : 0;
      for (Table table : tablesOf(group).toList()) {
        TableWorker worker = workers.get(table.id());
        boolean uninspected = TableWorker.needsInspection(table) && (worker == null || !worker.isInspected());
        if (table.state() == TableState.DROPPING || (uninspected && inspections-- > 0)) {
          worker = worker(table.id()).orElse(null);
        }
        if (worker != null && probe.passedOnce()) {
          worker.schedule(table, thenPoll(uploads, group));
          busy |= worker.isBusy();
        }
        busy |= serverless(table).phase() != Serverless.Phase.SUSPENDED;
      }
      return busy ? BUSY_POLL_MS : IDLE_POLL_MS;
    } catch (RejectedExecutionException queueFull) {
      return BUSY_POLL_MS;
    } catch (RuntimeException e) {
      LOG.error("Cannot schedule the uploads of WAL group {}", group, e);
      return IDLE_POLL_MS;
    }
  }

  private Stream<Table> tablesOf(int group) {
    return options.topology().tables().stream()
        .filter(table -> isAssigned(table) && serverless(table).walGroup() == group);
  }

  private void readBacklog(int group) {
    try {
      for (Wal.Extent extent : options.wal().apply(group).backlog()) {
        worker(extent.table()).ifPresent(worker -> worker.observe(extent));
      }
    } catch (WalException e) {
      // The WAL role reports its own state, and drops and folds go on without it.
      LOG.debug("Cannot read the backlog of WAL group {}", group, e);
    }
  }

  /** Dropped tables that may still have objects. Read from the topology, so a table is listed as soon as the node knows of the drop. */
  List<TableUpload> dropping() {
    List<TableUpload> pending = new ArrayList<>();
    for (Table table : options.topology().tables()) {
      if (table.state() == TableState.DROPPING && isAssigned(table)) {
        TableWorker worker = workers.get(table.id());
        if (worker == null) {
          pending.add(TableUpload.newBuilder().setTable(table.id()).build());
        } else if (!worker.isDropped()) {
          pending.add(worker.status());
        }
      }
    }
    return pending;
  }

  /** Tables with an error, then those with records to upload, the largest lag first. */
  List<TableUpload> lagging() {
    return workers.values().stream().filter(worker -> !worker.isDropped()).map(TableWorker::status)
        .filter(status -> status.getLagBytes() > 0 || !status.getError().isEmpty())
        .sorted(Comparator.comparing((TableUpload status) -> status.getError().isEmpty())
            .thenComparingLong(status -> -status.getLagBytes()))
        .toList();
  }

  @Override
  public void close() {
    synchronized (this) {
      pollers.shutdownNow();
      workers.values().forEach(worker -> worker.stored().retire());
    }
    List.of(pollers, uploads, folds, merges).forEach(Pools::stop);
  }
}
