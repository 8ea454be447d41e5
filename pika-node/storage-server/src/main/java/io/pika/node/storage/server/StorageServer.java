package io.pika.node.storage.server;

import io.grpc.BindableService;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.pika.core.disk.FreeSpace;
import io.pika.core.model.RegionRole;
import io.pika.core.model.Table;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.StorageStatus;
import io.pika.core.rpc.TableUpload;
import io.pika.core.rpc.TieringStatus;
import io.pika.core.topology.Topology;
import io.pika.node.admission.AdmissionController;
import io.pika.node.encryption.KeySource;
import io.pika.node.objectstore.GuardedObjectStore;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.objectstore.StoreHealth;
import io.pika.node.service.Role;
import io.pika.node.storage.LocalStorage;
import io.pika.node.storage.StorageMeter;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.file.OpenFiles;
import io.pika.node.storage.table.HistoryLimit;
import io.pika.node.storage.table.ManifestCache;
import io.pika.node.storage.table.StoredTable;
import io.pika.node.wal.Wal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The storage role: moves the committed log of its tables into the object store, and serves the reads of compute nodes. It keeps
 * nothing durable, so any other storage server can take over.
 */
public final class StorageServer implements Role {
  private static final int MAX_REPORTED_TABLES = 100;
  private static final int MAX_PROBLEMS = 10;
  private static final int PREFETCH_THREADS = 128;

  /**
   * The settings and dependencies of a storage server.
   *
   * @param self this node's id
   * @param directory for the cache and temporary files; may be deleted at any time
   * @param wal the client of a WAL group; must not block
   * @param objects closed with the server
   * @param storeDirectory the store's directory if its files are to be read in place; null if reads go through the disk cache
   */
  public record Options(int self, String clusterId, Path directory, Topology topology, IntFunction<Wal> wal,
      ObjectStore objects,
      UploadIntervals uploadIntervals, long cacheBytes, KeySource keys, HistoryLimit historyLimit,
      DiskCache.Placement placement, @Nullable Path storeDirectory) {
    /** With a store on another disk. */
    public Options(int self, String clusterId, Path directory, Topology topology, IntFunction<Wal> wal,
        ObjectStore objects, UploadIntervals uploadIntervals, long cacheBytes, KeySource keys,
        HistoryLimit historyLimit) {
      this(self, clusterId, directory, topology, wal, objects, uploadIntervals, cacheBytes, keys,
          historyLimit,
          DiskCache.Placement.APART, null);
    }

    /** With one interval for all sizes. */
    public Options(int self, String clusterId, Path directory, Topology topology, IntFunction<Wal> wal,
        ObjectStore objects, Duration uploadInterval, long cacheBytes, KeySource keys,
        HistoryLimit historyLimit) {
      this(self, clusterId, directory, topology, wal, objects,
          new UploadIntervals(uploadInterval, uploadInterval),
          cacheBytes, keys, historyLimit);
    }

    /** Without a history limit. */
    public Options(int self, String clusterId, Path directory, Topology topology, IntFunction<Wal> wal,
        ObjectStore objects, Duration uploadInterval, long cacheBytes, KeySource keys) {
      this(self, clusterId, directory, topology, wal, objects, uploadInterval, cacheBytes, keys,
          HistoryLimit.NONE);
    }

    private Options within(HistorySpace space) {
      return new Options(self, clusterId, directory, topology, wal, objects, uploadIntervals, cacheBytes,
          keys, historyLimit.within(space::capBytes), placement, storeDirectory);
    }
  }

  private final Topology topology;
  private final MeteredObjectStore objects;
  private final OpenFiles cacheFiles;
  private final @Nullable OpenFiles storeFiles;
  private final DiskCache cache;
  private final ExecutorService recovering = Pools.create("storage-cache", 1, 1);
  private final StoreProbe probe;
  private final ExecutorService probing = Pools.create("storage-probe", 1, 1);
  private final TableScheduler tables;
  private final ExecutorService prefetch = Pools.elastic("storage-prefetch", PREFETCH_THREADS);
  private final ReadService reads;
  private final TieringReport tiering;
  private final StoreDiskMonitor storeDisk;
  private final HistoryService history;
  private final ManagerObjectService managerObjects;

  private StorageServer(Options options, StorageMeter meter, AdmissionController admission) {
    topology = options.topology();
    Semaphore failures = new Semaphore(0);
    String probePrefix = "probe-" + options.clusterId() + "-" + options.self() + "/";
    OrderedListings listings = new OrderedListings(options.objects(), probePrefix);
    objects = new MeteredObjectStore(listings, failures::release);
    if (options.objects() instanceof GuardedObjectStore guarded) {
      guarded.observe(objects);
    }
    probe = new StoreProbe(objects, listings, probePrefix, failures,
        options.objects() instanceof GuardedObjectStore shared ? shared.health() : new StoreHealth());
    cacheFiles = OpenFiles.in(options.directory());
    storeFiles = options.storeDirectory() == null ? null : OpenFiles.in(options.storeDirectory());
    // A store that is read in place has no use for earlier copies.
    String source = storeFiles == null ? options.clusterId() + " " + objects.location() : "";
    cache = new DiskCache(cacheFiles, options.cacheBytes(), options.placement(),
        () -> FreeSpace.of(options.directory()), new DiskCache.Recovery(source, recovering));
    var context = new StoredTable.Context(options.clusterId(),
        new BlockStore(objects, cache, Math.min(options.cacheBytes(), Runtime.getRuntime().maxMemory() / 5),
            Pools.sharedFairly(prefetch, PREFETCH_THREADS), storeFiles).withKeys(options.keys())
            .atLevel(() -> options.topology().config().featureLevel())
            .replicaWhile(() -> options.topology().config().role().kind() == RegionRole.Kind.STANDBY),
        new ManifestCache(), admission);
    HistorySpace space = new HistorySpace();
    tables = new TableScheduler(options.within(space), context, probe, meter);
    history = new HistoryService(options, context, tables);
    managerObjects = new ManagerObjectService(objects, options.clusterId());
    reads = new ReadService(options, context, tables);
    tiering = new TieringReport(options, context, meter, space);
    storeDisk = new StoreDiskMonitor(options, space, tiering, tables);
  }

  /** Waits for neither the object store nor the WAL. */
  public static StorageServer start(Options options) {
    return start(options, new StorageMeter.None(), new AdmissionController(System::nanoTime));
  }

  public static StorageServer start(Options options, StorageMeter meter, AdmissionController admission) {
    Path directory = options.storeDirectory();
    return start(options, meter, admission, directory == null ? null : () -> FreeSpace.of(directory));
  }

  /** The supplier gives the free space of the store's disk, and is null if the store has none. */
  public static StorageServer start(Options options, StorageMeter meter, AdmissionController admission,
      @Nullable LongSupplier storeSpace) {
    StorageServer server = new StorageServer(options, meter, admission);
    server.probing.execute(server::probeOnceJoined);
    server.tables.start();
    server.reads.start();
    if (storeSpace != null) {
      server.storeDisk.start(storeSpace);
    }
    return server;
  }

  /** The topology says which store is the right one. Waiting for it is no error of the store. */
  private void probeOnceJoined() {
    CountDownLatch changed = new CountDownLatch(1);
    topology.listen(_ -> changed.countDown());
    try {
      if (topology.completeVersion() == 0) {
        changed.await();
      }
      probe.run();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public List<BindableService> services() {
    return List.of(reads, history, managerObjects);
  }

  /** Reads of compute nodes since the start. */
  public long readCount() {
    return reads.count();
  }

  /** For a compute node in this process. */
  public LocalStorage direct() {
    return reads.direct();
  }

  /** Whether a table is suspended, and has no upload, fold or merge left. */
  public boolean isAtRest(int table) {
    return tables.isAtRest(table);
  }

  public HistoryService history() {
    return history;
  }

  @Override
  public void report(HeartbeatRequest.Builder heartbeat) {
    // The manager takes a status without an error for a working store, and would create tables on it.
    if (!probe.hasResult()) {
      return;
    }
    // The limit never cuts off a dropping table: the manager takes its absence to mean that its objects are deleted.
    Map<Integer, TableUpload> reported = new LinkedHashMap<>();
    for (TableUpload table : tables.dropping()) {
      reported.put(table.getTable(),
          reported.size() < MAX_REPORTED_TABLES ? table : table.toBuilder().clearError().build());
    }
    for (TableUpload table : tables.lagging()) {
      if (reported.size() < MAX_REPORTED_TABLES) {
        reported.putIfAbsent(table.getTable(), table);
      }
    }
    TieringStatus.Builder usage = TieringStatus.newBuilder().setCacheBytes(cache.usedBytes());
    objects.addTo(usage);
    tiering.addTo(usage, tables.polled());
    storeDisk.addTo(usage);
    heartbeat.setStorage(StorageStatus.newBuilder().setTiering(usage).setObjectStore(objects.location())
        .setError(probe.error()).setWarning(probe.warning())
        .addAllTables(reported.values()));
  }

  @Override
  public List<String> problems() {
    String storeError = probe.error();
    if (!storeError.isEmpty()) {
      return List.of(storeError);
    }
    return failingTables().limit(MAX_PROBLEMS).map(status -> {
      Table table = topology.table(status.getTable());
      return "table " + (table == null ? status.getTable() : "'" + table.name() + "'") + ": "
          + status.getError();
    }).toList();
  }

  private Stream<TableUpload> failingTables() {
    return tables.lagging().stream().filter(status -> !status.getError().isEmpty());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    objects.bindTo(registry);
    reads.bindTo(registry);
    Gauge.builder("pika_object_store_up", () -> probe.passedOnce() && probe.error().isEmpty() ? 1 : 0)
        .description("1 if the last probe of the object store succeeded").register(registry);
    Gauge
        .builder("pika_storage_upload_lag_bytes",
            () -> tables.lagging().stream().mapToLong(TableUpload::getLagBytes).sum())
        .description("Committed bytes that wait for upload").register(registry);
    Gauge
        .builder("pika_storage_upload_lag_seconds",
            () -> tables.lagging().stream().mapToLong(TableUpload::getLagMs).max().orElse(0) / 1000.0)
        .description("Longest time that a table has been waiting for upload").register(registry);
    Gauge.builder("pika_storage_failing_tables", () -> failingTables().count())
        .description("Tables with an upload or read error").register(registry);
    Gauge.builder("pika_storage_polled_tables", () -> tables.polled().count())
        .description("Tables that are active or have work; the others cost nothing").register(registry);
    Gauge.builder("pika_storage_cache_bytes", cache::usedBytes).description("Space charged to the disk cache")
        .register(registry);
    FunctionCounter.builder("pika_storage_cache_hits", cache, DiskCache::hits)
        .description("Reads served by the disk cache").register(registry);
    FunctionCounter.builder("pika_storage_cache_misses", cache, DiskCache::misses)
        .description("Reads that went to the object store").register(registry);
    FunctionCounter
        .builder("pika_storage_file_read_bytes", this,
            server -> server.files().mapToLong(OpenFiles::readBytes).sum())
        .description("Bytes read from the disk cache, and in place from a directory store")
        .register(registry);
    Gauge.builder("pika_storage_open_files", () -> files().mapToInt(OpenFiles::count).sum())
        .description("Files of the disk cache and of a directory store that are kept open")
        .register(registry);
  }

  private Stream<OpenFiles> files() {
    return Stream.concat(Stream.of(cacheFiles), Stream.ofNullable(storeFiles));
  }

  @Override
  public void close() {
    Pools.stop(probing);
    Pools.stop(recovering);
    storeDisk.close();
    reads.close();
    Pools.stop(prefetch);
    tables.close();
    files().forEach(OpenFiles::close);
    objects.close();
  }
}
