package io.pika.node.store;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.FeatureLevel;
import io.pika.node.admission.AdmissionController;
import io.pika.node.log.DamagedLogException;
import io.pika.node.log.LogException;
import io.pika.node.log.LogReport;
import io.pika.node.log.LogStats;
import io.pika.node.log.NodeLog;
import io.pika.node.log.RecordBuffer;
import io.pika.node.log.SpareBuffers;
import io.pika.node.log.disk.Disk;
import io.pika.node.log.disk.RealDisk;
import io.pika.node.store.api.ChangeListener;
import io.pika.node.store.api.KeyAccesses;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.stats.RemoteStats;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.StoreException.Kind;
import io.pika.node.store.api.StoreIdentity;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.api.stats.StoreStats;
import io.pika.node.store.api.WriteTotals;
import io.pika.node.store.collection.DocumentIndexer;
import io.pika.node.store.compaction.Compactor;
import io.pika.node.store.compaction.SpaceReclaimer;
import io.pika.node.store.engine.EngineMaintenance;
import io.pika.node.store.engine.EngineRange;
import io.pika.node.store.engine.StorageEngine;
import io.pika.node.store.flush.Flusher;
import io.pika.node.store.flush.WriteStallController;
import io.pika.node.store.format.Layout;
import io.pika.node.store.format.StoreDirectory;
import io.pika.node.store.remote.RemoteEngine;
import io.pika.node.store.rocksdb.RocksEngine;
import io.pika.node.store.slot.DueSlots;
import io.pika.node.store.slot.HeavyKeys;
import io.pika.node.store.slot.SlotRegistry;
import io.pika.node.store.slot.SlotState;
import io.pika.node.store.slot.SlotWalk;
import io.pika.node.store.slot.Snapshots;
import io.pika.node.store.slot.StripedLocks;
import io.pika.node.store.slot.WatchLogs;
import io.pika.node.store.transaction.TransactionGate;
import io.pika.node.store.transaction.TransactionSlots;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All slots of this node: the node log, a bounded memory tier of effects, and RocksDB below it.
 *
 * <p>Why each slot is some prefix of its history after a crash at any instant, with everything that was safe:
 * <ol>
 * <li>A batch changes slots under their locks, and appends its records under the same locks. So for each slot the
 * order in the log is the order in memory, and nobody sees an effect whose record is not in the log.
 * <li>The flusher takes a slot's layer and its header (epoch, index, keys) together, under the slot's lock: the
 * layer ends exactly at the record that the header names. It syncs the log before it writes, so RocksDB never has
 * what the log could lose. It writes both in one write batch, which RocksDB has on its disk wholly or not at all,
 * and batches are there in the order of writing. So in RocksDB a slot always is what its header says.
 * <li>The position from which recovery reads is taken before the first slot is asked for its layer, and a slot is
 * marked dirty before its append. So every record below that position was in the tier of a slot that was asked,
 * and the position is written after all of them. The log is trimmed only below a position that a finished RocksDB
 * flush covers.
 * <li>Recovery reads from that position, syncs what it reads, and skips records that a slot's header covers; what
 * is left continues the header's index without a hole. Effects are absolute. What the log says is safe is in the
 * log, so it is found.
 * </ol>
 * What the log has of a table that was dropped since is never applied again, see {@link TableDrops}; nor of a slot that was copied from another node, see
 * {@code SlotRebuild}.
 */
public final class Store implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Store.class);

  private final Map<Integer, KeyAccesses> accesses = new ConcurrentHashMap<>();
  private final StoreDirectory directory;
  private final StorageEngine engine;
  private final SlotRegistry slots;
  private final SpareBuffers spares = new SpareBuffers();
  private final StripedLocks locks = new StripedLocks();
  private final Compactor compactor;
  private final SpaceReclaimer reclaimer;
  private final Flusher flusher;
  private final InstantSource clock;
  private final TableDrops drops = new TableDrops(this);
  private final WatchLogs watchLogs = new WatchLogs();
  private final HeavyKeys heavyKeys = new HeavyKeys();
  private final Snapshots snapshots;
  private final SlotImages images;
  private final TransactionGate transactionGate;
  private final AdmissionController admission = new AdmissionController(System::nanoTime);
  private volatile boolean tellsExpired;
  volatile IntSupplier featureLevel = () -> FeatureLevel.MIN;
  volatile @Nullable DocumentIndexer indexer;
  volatile IntFunction<@Nullable ChangeListener> changeListeners = _ -> null;
  private final NodeLog log;
  private final LogReport report;

  /**
   * Opens the directory, which is made if it is not there, and recovers.
   *
   * @throws StoreException with a message for the operator
   */
  public static Store open(Path directory, StoreOptions options, InstantSource clock) {
    Store store = open(directory, options, clock, new RealDisk(), path -> new RocksEngine(path, options));
    store.log.start();
    store.flusher.start(store.log);
    store.compactor.schedule(store.reclaimer, options.flushInterval());
    store.compactor.start(store::flush);
    return store;
  }

  /**
   * Opens a compute node's store in an empty directory, which gets only the node log. See {@code AttachedTable}.
   *
   * @param options from {@link StoreOptions#forCompute}
   */
  public static Store openRemote(Path directory, StoreOptions options, InstantSource clock) {
    Store store = open(directory, options, clock, new RealDisk(),
        _ -> new RemoteEngine(options.blockCacheBytes()));
    store.log.start();
    store.flusher.start(store.log);
    store.compactor.start(store::flush);
    return store;
  }

  /** Without threads: nothing is synced or flushed but by {@link #flush} and {@link NodeLog#sync}. */
  static Store open(Path root, StoreOptions options, InstantSource clock, Disk disk,
      Function<Path, StorageEngine> openEngine) {
    StoreDirectory directory = null;
    StorageEngine engine = null;
    try {
      directory = StoreDirectory.open(root, UUID.randomUUID());
      engine = openEngine.apply(directory.base());
      return new Store(directory, engine, options, clock, disk);
    } catch (IOException e) {
      closeQuietly(engine, directory);
      throw new StoreException(Kind.DISK, "directory " + root + " cannot be opened: " + e.getMessage(), e);
    } catch (DamagedLogException e) {
      closeQuietly(engine, directory);
      throw new StoreException(Kind.DAMAGED, "start refused: " + e.getMessage(), e);
    } catch (LogException e) {
      closeQuietly(engine, directory);
      throw new StoreException(Kind.FOREIGN, "start refused: " + e.getMessage(), e);
    } catch (RuntimeException e) {
      closeQuietly(engine, directory);
      throw e;
    }
  }

  private static void closeQuietly(@Nullable StorageEngine engine, @Nullable StoreDirectory directory) {
    if (engine != null) {
      engine.close();
    }
    try {
      if (directory != null) {
        directory.close();
      }
    } catch (IOException e) {
      LOG.debug("The lock file could not be closed", e);
    }
  }

  private Store(StoreDirectory directory, StorageEngine engine, StoreOptions options, InstantSource clock,
      Disk disk)
      throws IOException, DamagedLogException, LogException {
    this.directory = directory;
    this.engine = engine;
    this.slots = new SlotRegistry(engine, options, clock.millis(),
        table -> drops.isUnderWay(table) || !engine.serves(table));
    this.snapshots = new Snapshots(engine, options.tierBytes(), System::nanoTime);
    this.images = new SlotImages(this);
    this.clock = clock;
    this.transactionGate = new TransactionGate(clock);
    long from = Replay.applied(engine);
    compactor = new Compactor(engine.maintenance(), options.deadBytes());
    compactor.submitTo(admission);
    engine.submitTo(admission);
    reclaimer = new SpaceReclaimer(
        new SpaceReclaimer.Checkpoints(() -> log().endPosition(), this::diskBytes, this::flush), compactor,
        engine.maintenance(), options);
    flusher = new Flusher(engine, compactor, reclaimer, locks, options, admission, from, drops::finish);
    NodeLog.Opened opened = Replay.recover(this, options.log().acceptDamage(),
        (position, replay) -> NodeLog.open(disk, directory.log(),
            directory.identity().storeId(), options.log(), position, replay));
    log = opened.log();
    report = opened.report();
    tellReport();
    log.trim(from);
  }

  private void tellReport() {
    if (report.cutBytes() > 0) {
      LOG.warn(
          "Truncated an incomplete frame of {} bytes at the end of the log. It had not been acknowledged as"
              + " durable.",
          report.cutBytes());
    }
    if (!report.moved().isEmpty()) {
      LOG.warn(
          "Part of the log is damaged: the node continues without the later records, which were moved to {}",
          report.moved());
    }
    LOG.info("Records recovered from the log: {}", report.records());
  }

  /** What recovery found when the store was opened. */
  public LogReport recovered() {
    return report;
  }

  public StoreIdentity identity() {
    return directory.identity();
  }

  /**
   * Writes down, for good, which node of which cluster the directory belongs to. Does nothing if it says so
   * already.
   *
   * @throws StoreException of kind OTHER_OWNER: it belongs to another
   */
  public void bind(String clusterId, int nodeId) {
    try {
      directory.bind(clusterId, nodeId);
    } catch (IOException e) {
      throw new StoreException(Kind.DISK, "store.json cannot be written: " + e.getMessage(), e);
    }
  }

  public long nowMs() {
    return clock.millis();
  }

  /** Paces all background work of the store's node. */
  public AdmissionController admission() {
    return admission;
  }

  public StripedLocks locks() {
    return locks;
  }

  /** Whether batches have events of keys that are deleted because they have expired. */
  public void tellExpired(boolean on) {
    tellsExpired = on;
  }

  public void followFeatureLevel(IntSupplier level) {
    featureLevel = level;
  }

  /** @param byTable asked once per batch and slot; returns null if nobody listens */
  public void reportChanges(IntFunction<@Nullable ChangeListener> byTable) {
    changeListeners = byTable;
  }

  /** Set before the first write. */
  public void indexWith(DocumentIndexer documents) {
    indexer = documents;
  }

  /** See {@link DocumentIndexer#storedBytes}. Under the slot's lock; it may miss the cache. */
  public long indexBytes(KeySpace slot, SequencedMap<Bytes, Long> documents) {
    DocumentIndexer known = indexer;
    return known == null || documents.isEmpty() ? 0 : known.storedBytes(slot, documents);
  }

  boolean tellsExpired() {
    return tellsExpired;
  }

  /** Begins a group of commands on slots whose locks the caller holds. */
  public Batch batch() {
    return new Batch(this, clock, spares);
  }

  public int featureLevel() {
    return featureLevel.getAsInt();
  }

  /** Room for more effects: whoever writes asks for it, before taking locks. */
  public WriteStallController room() {
    return flusher.room();
  }

  /** Why the newest flush to RocksDB failed; null: it did not. */
  public @Nullable String trouble() {
    return flusher.trouble();
  }

  public long writeBufferCapacity() {
    return flusher.room().capacityBytes();
  }

  public long flushRounds() {
    return flusher.flushes();
  }

  public NodeLog log() {
    return log;
  }

  /** In which slots keys expire, and when the first may. */
  public DueSlots due() {
    return slots.dueSlots();
  }

  public TransactionSlots transactionSlots() {
    return slots.transactionSlots();
  }

  /** What is read outside of the slots' locks. */
  public Snapshots snapshots() {
    return snapshots;
  }

  /** Contents of slots as they were, to be copied. */
  public SlotImages images() {
    return images;
  }

  public TransactionGate transactionGate() {
    return transactionGate;
  }

  /** For the store's own packages, as are the flusher, the compactor and the engine. */
  public SlotRegistry slots() {
    return slots;
  }

  public Flusher flusher() {
    return flusher;
  }

  TableDrops drops() {
    return drops;
  }

  public Compactor compactor() {
    return compactor;
  }

  SpaceReclaimer reclaimer() {
    return reclaimer;
  }

  public HeavyKeys heavyKeys() {
    return heavyKeys;
  }

  WatchLogs watchLogs() {
    return watchLogs;
  }

  /** Only for a store from {@link #openRemote}. */
  public PageCaches pageCaches() {
    return new RemotePageCaches((RemoteEngine) engine());
  }

  public StorageEngine engine() {
    return engine;
  }

  /** Whether one look for a key that is not in memory takes so long that others should not wait for it. */
  public boolean isDiskSlow() {
    return ColdKeys.isSlow(engine);
  }

  /** Any thread, without the slot's lock. */
  public WriteTotals made(int table, int slot) {
    SlotState known = slots.loaded(table, slot);
    return known == null ? WriteTotals.NOTHING : known.made();
  }

  public void markDirty(SlotState slot) {
    flusher.markDirty(slot, log::endPosition);
  }

  /** The slots of a part of a table that may have keys. @param to inclusive */
  public SlotWalk walk(int table, int from, int to) {
    return slots.walk(table, from, to);
  }

  /** Count of keys in a part of a table, with those that have expired and are not deleted. @param to inclusive */
  public long keys(int table, int from, int to) {
    return sum(table, from, to, slot -> keys(table, slot));
  }

  /** The same for who must not wait for any command, of whose changes some may be in it. */
  public long keysAbout(int table, int from, int to) {
    return sum(table, from, to, slot -> slots.peek(table, slot).keys());
  }

  private long sum(int table, int from, int to, IntToLongFunction ofSlot) {
    long sum = 0;
    try (SlotWalk walk = walk(table, from, to)) {
      for (int slot = walk.next(); slot >= 0; slot = walk.next()) {
        sum += ofSlot.applyAsLong(slot);
      }
    }
    return sum;
  }

  /** About how much the files have of a part of a table, deleted or not; not what is only in memory yet. @param to inclusive */
  public long fileBytes(int table, int from, int to) {
    return engine.maintenance()
        .fileBytes(new EngineRange(Layout.prefix(table, from), Layout.prefix(table, to + 1)));
  }

  /** Does not make the slot if it is not in memory: counting must not cost memory for good. */
  private long keys(int table, int slot) {
    int[] stripe = {locks.stripe(table, slot)};
    locks.lock(stripe);
    try {
      return slots.peek(table, slot).keys();
    } finally {
      locks.unlock(stripe);
    }
  }

  /** Ids of the tables of which there is data here, also of such as the cluster no longer knows. */
  public Set<Integer> tables() {
    Set<Integer> found = slots.tablesWithData();
    found.addAll(drops.underWay());
    return found;
  }

  /**
   * Deletes all that is here of a table; returns when it cannot come back after any crash. Idempotent; after a
   * failure call it again. Waits for a running flush. Requests for the table meanwhile get
   * {@code TableGoneException}; the id may be used for another table afterwards.
   */
  public void dropTable(int table) {
    flusher.lockRounds();
    try {
      if (!slots.hasLoaded(table) && !tables().contains(table)) {
        return;
      }
      drops.drop(table);
    } catch (LogException e) {
      throw new StoreException(Kind.DISK, "table " + table + " cannot be dropped: " + e.getMessage(), e);
    } finally {
      flusher.unlockRounds();
    }
  }

  /** Lets go of what is in memory. Under the locks of all slots, or before anybody else has the store. */
  void forgetTable(int table) {
    slots.removeTable(table, flusher::forget);
    heavyKeys.forgetTable(table);
  }

  /** Has all files of a table rewritten without what is deleted, in the background. */
  public void compact(int table) {
    compactor.want(new EngineRange(Layout.tableFrom(table), Layout.tableFrom(table + 1)));
  }

  /** The same for a part of a table's slots. False: too many wait already. @param to inclusive */
  public boolean compact(int table, int from, int to) {
    return compactor.want(new EngineRange(Layout.prefix(table, from), Layout.prefix(table, to + 1)));
  }

  /** Whether a compaction that was asked for, or one for deleted data, is under way. */
  public boolean isCompacting() {
    return compactor.isBusy();
  }

  /** Looks in RocksDB for slots with keys that expire, and puts them among the {@link #due} ones. */
  public void findDue() {
    tables().forEach(this::findDue);
    transactionSlots().markComplete();
  }

  public void findDue(int table) {
    findDue(table, 0, RecordBuffer.WHOLE_TABLE - 1);
  }

  public void findDue(int table, int from, int to) {
    try (SlotWalk walk = walk(table, from, to)) {
      for (int slot = walk.next(); slot >= 0; slot = walk.next()) {
        slots.findDue(table, slot);
      }
    } catch (StoreException e) {
      LOG.warn("Expired keys of table {} may be deleted late: {}", table, e.getMessage());
      scheduleLoaded(table);
    }
  }

  private void scheduleLoaded(int table) {
    for (int slot = 0; slot < RecordBuffer.WHOLE_TABLE; slot++) {
      if (slots.loaded(table, slot) != null) {
        due().offer(table, slot, nowMs());
        transactionSlots().add(table, slot);
      }
    }
  }

  /** What the flusher's thread does when there is reason to: a round, and not with all slots. */
  public void flushOldest() throws LogException, IOException {
    flusher.goOn(log);
  }

  /** Takes the tier down to RocksDB now, and makes that durable. */
  public void flush() {
    try {
      flusher.flush(log);
      flusher.makeDurable(log);
    } catch (LogException | IOException e) {
      throw new StoreException(Kind.DISK, "flushing failed: " + e.getMessage(), e);
    }
  }

  /** Of RocksDB's files and the log. */
  public long diskBytes() {
    LogStats logged = log.stats();
    return engine.maintenance().fileBytes() + logged.endPosition() - logged.startPosition();
  }

  public StoreStats stats() {
    EngineMaintenance sizes = engine.maintenance();
    return new StoreStats(slots.loadedTables(), slots.loadedSlots(), flusher.room().bytes(),
        flusher.flushes(), flusher.failedFlushes(),
        sizes.fileBytes(), sizes.memtableBytes(), sizes.blockCacheBytes(),
        slots.rowCache().stats(), slots.rangeCache().bytes(), slots.rangeCache().read(),
        slots.filterBytes(), log.stats());
  }

  /** Flushes, so that the next start has nothing to replay, and closes. Nobody may use the store any more. */
  @Override
  public void close() {
    flusher.stop();
    try {
      flush();
    } catch (StoreException e) {
      LOG.warn("The store closed without a final flush; the log has the missing writes: {}", e.getMessage());
    }
    closeFiles(false);
  }

  /** Closes as a crash would: nothing is synced or flushed any more. */
  public void abandon() {
    flusher.stop();
    closeFiles(true);
  }

  private void closeFiles(boolean asCrash) {
    compactor.stop();
    snapshots.closeAll();
    images.closeAll();
    try (StoreDirectory lock = directory; StorageEngine stored = engine; SlotRegistry cached = slots) {
      if (asCrash) {
        log.abandon();
      } else {
        log.close();
      }
    } catch (IOException e) {
      throw new StoreException(Kind.DISK, "the store cannot be closed: " + e.getMessage(), e);
    }
  }

  /** Has the commands of a table report their keys, or with null no longer. */
  public void reportAccesses(int table, @Nullable KeyAccesses listener) {
    accesses.compute(table, (_, _) -> listener);
  }

  @Nullable
  KeyAccesses accesses(int table) {
    return accesses.isEmpty() ? null : accesses.get(table);
  }

  /** Keeps the engine out of the store's API. */
  private record RemotePageCaches(RemoteEngine engine) implements PageCaches {
    @Override
    public void limit(int table, long bytes) {
      engine.limitCache(table, bytes);
    }

    @Override
    public RemoteStats stats(int table) {
      return engine.stats(table);
    }
  }
}
