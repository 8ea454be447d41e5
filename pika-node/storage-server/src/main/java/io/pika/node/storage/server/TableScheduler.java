package io.pika.node.storage.server;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.core.rate.WorkKind;
import io.pika.core.rpc.TableUpload;
import io.pika.core.topology.TopologyChange;
import io.pika.node.fairness.FairExecutor;
import io.pika.node.fairness.Share;
import io.pika.node.storage.StorageMeter;
import io.pika.node.storage.table.StoredTable;
import io.pika.node.storage.table.TableUploader;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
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
 * a group without a quorum delays no other. Polls and reports visit only the tables that are active or have work.
 */
final class TableScheduler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TableScheduler.class);
  private static final long BUSY_POLL_MS = 250;
  /** While the tables of shared nodes are awake, but have no work. */
  private static final long SHARED_POLL_MS = 1000;
  /** From this many busy tables on, a group rests a millisecond for each between polls. */
  private static final int MANY_TABLES = 32;
  private static final long IDLE_POLL_MS = 3000;
  /** How long an active table of a shared node is left out of the polls while it has no work. */
  private static final long SHARED_REST_MS = 10_000;
  private static final int UPLOAD_THREADS = 4;
  /** These mostly wait: at 100 ms for each request, 500 tables with an upload every 10 s keep 25 busy. One tenant gets half. */
  private static final int SMALL_UPLOAD_THREADS = 96;
  private static final int FOLD_THREADS = 2;
  private static final int MERGE_THREADS = 3;
  private static final int COLLECTION_THREADS = 8;
  /** Per WAL group. After a start or takeover, each idle table is read once to learn when its history expires. */
  private static final int MAX_INSPECTIONS = 2;
  /** Tables that have waited this long without a reason are reported before those with larger backlogs. */
  private static final long OVERDUE_MS = 100_000;
  private static final int URGENT_QUEUED_JOBS = 16;
  private static final int MAX_QUEUED_JOBS = 16_384;

  private final StorageServer.Options options;
  private final StoredTable.Context context;
  private final StoreProbe probe;
  private final StorageMeter meter;
  private final RetentionRules rules;
  private final UploadPace pace;
  private final Map<Integer, TableWorker> workers = new ConcurrentHashMap<>();
  private final Map<Integer, Group> groups = new ConcurrentHashMap<>();
  private final ExecutorService pollers = Executors.newVirtualThreadPerTaskExecutor();
  private final ExecutorService uploadThreads = Pools.elastic("storage-upload", Integer.MAX_VALUE);
  private final ExecutorService foldThreads = Pools.elastic("storage-fold", Integer.MAX_VALUE);
  private final ExecutorService mergeThreads = Pools.elastic("storage-merge", Integer.MAX_VALUE);
  private final ExecutorService collectionThreads = Pools.elastic("storage-collect", Integer.MAX_VALUE);
  private final FairExecutor collections = new FairExecutor(collectionThreads, COLLECTION_THREADS,
      MAX_QUEUED_JOBS);
  private final FairExecutor uploads = new FairExecutor(uploadThreads, UPLOAD_THREADS, MAX_QUEUED_JOBS);
  private final FairExecutor smallUploads = new FairExecutor(uploadThreads, SMALL_UPLOAD_THREADS,
      MAX_QUEUED_JOBS);
  private final FairExecutor folds = new FairExecutor(foldThreads, FOLD_THREADS, MAX_QUEUED_JOBS);
  private final FairExecutor merges = new FairExecutor(mergeThreads, MERGE_THREADS, MAX_QUEUED_JOBS);
  /** Of all WAL groups, as of the last topology change. */
  private int walRecoveries;
  private int featureLevel;

  /**
   * The tables of one WAL group.
   *
   * @param wakeUp a permit makes the group's thread poll now
   * @param uninspected parked tables that wait for their inspection; used by that thread only
   */
  private record Group(int id, Semaphore wakeUp, PollSet tables, NavigableSet<Integer> uninspected) {}

  TableScheduler(StorageServer.Options options, StoredTable.Context context, StoreProbe probe,
      StorageMeter meter) {
    this.meter = meter;
    this.options = options;
    this.context = context;
    this.probe = probe;
    this.pace = new UploadPace(options.uploadIntervals(), options.topology(), UploadPace.Time.SYSTEM);
    this.rules = new RetentionRules(options.topology(), options.historyLimit());
    context.admission().urgentWhile(WorkKind.FOLD, () -> isUrgent(folds));
    context.admission().urgentWhile(WorkKind.MERGE, () -> isUrgent(merges));
  }

  /** Tables share the threads, so an urgent job may be queued behind any other. */
  private boolean isUrgent(FairExecutor jobs) {
    return jobs.queued() > URGENT_QUEUED_JOBS
        || workers.values().stream().anyMatch(TableWorker::hasUrgentJobs);
  }

  void start() {
    featureLevel = options.topology().config().featureLevel();
    options.topology().listen(this::topologyChanged);
    options.topology().tables().forEach(this::tableChanged);
  }

  private synchronized void topologyChanged(TopologyChange change) {
    (change.snapshot() ? workers.keySet() : change.removedTables()).forEach(this::retireIfMoved);
    int recoveries = options.topology().config().walGroups().stream()
        .mapToInt(group -> group.recovery().number()).sum();
    int level = options.topology().config().featureLevel();
    (recoveries == walRecoveries && level == featureLevel ? change.tables() : options.topology().tables())
        .forEach(this::tableChanged);
    featureLevel = level;
    walRecoveries = recoveries;
  }

  private synchronized void tableChanged(Table table) {
    retireIfMoved(table.id());
    if (isAssigned(table) && !pollers.isShutdown()) {
      Group group = groups.computeIfAbsent(serverless(table).walGroup(), this::startPolling);
      group.tables.touch(table.id());
      // A waking table has nothing new to upload, and its client is waiting for the same WAL servers.
      // The next poll is soon enough for one that has just woken on a shared node.
      if (serverless(table).phase() != Serverless.Phase.WAKING && !isServedByShared(table)) {
        group.wakeUp.release();
      }
    }
  }

  /** Whether a suspended table has no upload, fold or merge left. */
  synchronized boolean isAtRest(int id) {
    Table table = assigned(id).orElse(null);
    if (table == null || serverless(table).phase() != Serverless.Phase.SUSPENDED) {
      return false;
    }
    TableWorker worker = workers.get(id);
    return groups.values().stream().noneMatch(group -> group.tables.isDue(id))
        && (worker == null || worker.isIdle(table));
  }

  private boolean isServedByShared(Table table) {
    return table.state() == TableState.READY && serverless(table).phase() == Serverless.Phase.ACTIVE
        && pace.isShared(table.id());
  }

  private void retireIfMoved(int id) {
    if (assigned(id).filter(table -> options.topology().isShared(table.ranges().getFirst().leader()))
        .isPresent()) {
      pace.share(id);
    } else {
      pace.unshare(id);
    }
    TableWorker worker = workers.get(id);
    if (worker != null && assigned(id)
        .filter(table -> serverless(table).storage().equals(worker.stored().storage())
            && recovery(table).number() == worker.walRecovery())
        .isEmpty()) {
      workers.remove(id);
      worker.stored().retire();
    }
  }

  private Optional<Table> assigned(int id) {
    return Optional.ofNullable(options.topology().table(id)).filter(this::isAssigned);
  }

  private boolean isAssigned(Table table) {
    return table.isServerless() && serverless(table).storage().node() == options.self();
  }

  private WalGroup.Recovery recovery(Table table) {
    return WalGroup.Recovery.of(options.topology().config(), table);
  }

  private static Serverless serverless(Table table) {
    return requireNonNull(table.serverless());
  }

  /** Empty unless the table is assigned to this server. Workers are created on first use. */
  synchronized Optional<TableWorker> worker(int id) {
    return assigned(id).map(table -> workers.computeIfAbsent(id, absent -> newWorker(table)));
  }

  private TableWorker newWorker(Table table) {
    int group = serverless(table).walGroup();
    return new TableWorker(table.id(), new StoredTable(context, table, options.wal().apply(group)),
        new TableUploader.Executors(thenPoll(folds, table), thenPoll(merges, table),
            thenPoll(collections, table)),
        pace, meter, rules, recovery(table));
  }

  /** Schedules a table's due work without waiting for the next poll. */
  void pollNow(int id) {
    assigned(id).map(table -> groups.get(serverless(table).walGroup())).ifPresent(group -> {
      group.tables.touch(id);
      group.wakeUp.release();
    });
  }

  private Executor thenPoll(FairExecutor pool, Table table) {
    int id = table.id();
    Share share = Share.of(table);
    return task -> {
      boolean queued = pool.offer(share, () -> {
        task.run();
        pollNow(id);
      });
      if (!queued) {
        throw new RejectedExecutionException("too many storage jobs are queued");
      }
    };
  }

  private Group startPolling(int id) {
    Group group = new Group(id, new Semaphore(0), new PollSet(), new TreeSet<>());
    pollers.execute(() -> {
      try {
        for (long pauseMs = BUSY_POLL_MS; !pollers.isShutdown();) {
          boolean _ = group.wakeUp.tryAcquire(pauseMs, TimeUnit.MILLISECONDS);
          group.wakeUp.drainPermits();
          pauseMs = poll(group);
          // Each finished job asks for a poll, which visits all busy tables. Many of them therefore share one.
          long tables = polled(group).count();
          long restMs = tables < MANY_TABLES ? 0 : Math.min(BUSY_POLL_MS, tables);
          Thread.sleep(restMs);
          pauseMs = Math.max(0, pauseMs - restMs);
        }
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
    });
    return group;
  }

  /** Returns the milliseconds until the next poll. */
  private long poll(Group group) {
    try {
      readBacklog(group);
      if (!probe.passedOnce() && !probe.refusesWrites()) {
        return BUSY_POLL_MS;
      }
      boolean busy = false;
      for (PollSet.Due due : group.tables.due(System.currentTimeMillis())) {
        busy |= visit(group, due);
      }
      if (!group.uninspected.isEmpty() && (probe.error().isEmpty() || probe.refusesWrites())) {
        startInspections(group);
      }
      long quietMs = pace.hasShared() ? SHARED_POLL_MS : IDLE_POLL_MS;
      return busy ? BUSY_POLL_MS : quietMs;
    } catch (RuntimeException e) {
      LOG.error("Cannot schedule the uploads of WAL group {}", group.id, e);
      return IDLE_POLL_MS;
    }
  }

  /** Schedules a table's work, or parks the table. Returns whether it needs frequent polls. */
  private boolean visit(Group group, PollSet.Due due) {
    Table table = assigned(due.table()).orElse(null);
    if (table == null) {
      group.tables.park(due, PollSet.NEVER);
      return false;
    }
    boolean active = serverless(table).phase() != Serverless.Phase.SUSPENDED;
    boolean mayPark = !active && table.state() != TableState.DROPPING;
    TableWorker worker = mayPark ? workers.get(table.id()) : worker(table.id()).orElse(null);
    if (worker == null) {
      if (TableWorker.needsInspection(table) || table.id() < recovery(table).firstNewTable()) {
        group.uninspected.add(table.id());
      }
      group.tables.park(due, PollSet.NEVER);
      return false;
    }
    try {
      if (probe.passedOnce()) {
        worker.schedule(table, thenPoll(worker.hasSmallBacklog() ? smallUploads : uploads, table));
      } else {
        // A server that starts on a full store has to make room for its own probe.
        worker.scheduleDeletes(table, thenPoll(uploads, table));
      }
    } catch (RejectedExecutionException queueFull) {
      return true;
    }
    if (mayPark && worker.isIdle(table)) {
      group.tables.park(due, worker.nextCollectionMs(serverless(table).retentionMs()));
    }
    // New WAL records and changes of the table end this rest early.
    if (active && table.state() == TableState.READY && pace.isShared(table.id()) && worker.isIdle(table)) {
      group.tables.park(due, System.currentTimeMillis() + SHARED_REST_MS);
      return false;
    }
    return active || worker.isBusy();
  }

  /** A table is inspected at its first visit with a worker. */
  private void startInspections(Group group) {
    long running = workersOf(polled(group)).filter(worker -> worker.isBusy() && !worker.isInspected())
        .count();
    while (running < MAX_INSPECTIONS && !group.uninspected.isEmpty()) {
      int id = group.uninspected.removeFirst();
      if (worker(id).isPresent()) {
        pollNow(id);
        running++;
      }
    }
  }

  private void readBacklog(Group group) {
    try {
      for (Wal.Extent extent : options.wal().apply(group.id).backlog()) {
        worker(extent.table()).ifPresent(worker -> {
          // A table that is being created has no clients: a reshard writes to it.
          if (extent.end() > worker.knownEnd()
              && assigned(extent.table()).filter(table -> table.state() != TableState.CREATING).isPresent()) {
            context.admission().servedClients(Duration.ofMillis(2 * BUSY_POLL_MS));
          }
          worker.observe(extent);
          group.tables.touch(extent.table());
        });
      }
    } catch (WalException e) {
      // The WAL role reports its own state, and drops and folds go on without it.
      LOG.debug("Cannot read the backlog of WAL group {}", group.id, e);
    }
  }

  /** Ids of the tables that are not parked. */
  Stream<Integer> polled() {
    return groups.values().stream().flatMap(TableScheduler::polled);
  }

  private static Stream<Integer> polled(Group group) {
    return group.tables.due(System.currentTimeMillis()).stream().map(PollSet.Due::table);
  }

  private Stream<TableWorker> workersOf(Stream<Integer> tables) {
    return tables.flatMap(id -> Stream.ofNullable(workers.get(id)));
  }

  /** Dropped tables that may still have objects. A table is listed before the node reports the topology version of its drop. */
  List<TableUpload> dropping() {
    List<TableUpload> pending = new ArrayList<>();
    for (Table table : polled().flatMap(id -> assigned(id).stream()).toList()) {
      if (table.state() == TableState.DROPPING) {
        TableWorker worker = workers.get(table.id());
        if (worker == null) {
          pending.add(withProbeError(TableUpload.newBuilder().setTable(table.id()).build()));
        } else if (!worker.isDropped()) {
          pending.add(withProbeError(worker.status()));
        }
      }
    }
    return pending;
  }

  /** Tables that wait for the manager, then those with an error, then those with records to upload, the largest lag first. */
  List<TableUpload> lagging() {
    return workersOf(polled()).filter(worker -> !worker.isDropped()).map(TableWorker::status)
        .filter(status -> status.getLagBytes() > 0 || !status.getError().isEmpty()
            || status.getHistoryFromMs() > 0)
        .map(this::withProbeError)
        .sorted(Comparator.comparing((TableUpload status) -> status.getHistoryFromMs() == 0)
            .thenComparing(status -> status.getError().isEmpty())
            .thenComparing(status -> status.getLagMs() - status.getDeferredMs() < OVERDUE_MS)
            .thenComparingLong(status -> -status.getLagBytes()))
        .toList();
  }

  /** Nothing is uploaded until the probe has passed, so a table that waits for that has no error of its own. */
  private TableUpload withProbeError(TableUpload waiting) {
    return probe.passedOnce() || !waiting.getError().isEmpty()
        ? waiting
        : waiting.toBuilder().setError(probe.error()).build();
  }

  @Override
  public void close() {
    synchronized (this) {
      pollers.shutdownNow();
      workers.values().forEach(worker -> worker.stored().retire());
    }
    List.of(uploads, smallUploads, folds, merges, collections).forEach(FairExecutor::stop);
    List.of(pollers, uploadThreads, foldThreads, mergeThreads, collectionThreads).forEach(Pools::stop);
  }
}
