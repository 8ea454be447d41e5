package io.pika.node.backup;

import io.pika.core.model.Table;
import io.pika.core.rate.WorkKind;
import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.core.rpc.BackupProto.BackupAnswer.State;
import io.pika.core.rpc.BackupProto.BackupOrder;
import io.pika.core.rpc.BackupProto.Capture;
import io.pika.core.rpc.BackupProto.Cut;
import io.pika.core.rpc.BackupProto.Load;
import io.pika.core.rpc.BackupProto.MarkStore;
import io.pika.core.rpc.BackupProto.Replay;
import io.pika.core.rpc.BackupProto.SlotSet;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.topology.Topology;
import io.pika.node.admission.AdmissionController;
import io.pika.node.encryption.KeySource;
import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.objectstore.GuardedObjectStore;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.keys.KeyObjects;
import io.pika.node.storage.server.HistoryService;
import io.pika.node.storage.table.StoredTable;
import io.pika.node.store.Store;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Carries out the manager's backup operations on a node that has an object store. Thread-safe. */
public final class BackupService implements AutoCloseable {
  /**
   * What the service uses of its node.
   *
   * @param directory for temporary files
   * @param data null without the data role
   * @param history null without the storage role
   */
  public record Options(String clusterId, Topology topology, ObjectStore objects, Path directory,
      InstantSource clock,
      @Nullable Data data, @Nullable HistoryService history, KeySource keys, AdmissionController admission) {}

  public record Data(Store store, Leadership leadership, Followers followers) {}

  private final Topology topology;
  private final AdmissionController admission;
  private final ObjectStore objects;
  private final InstantSource clock;
  private final BackupStore store;
  private final BlockStore blocks;
  private final Catalog catalog;
  private final KeyObjects keyObjects;
  private final BackupImages images;
  private final Archives archives;
  private final @Nullable ClassicTables classic;
  private final @Nullable SnapshotSets snapshots;
  private final @Nullable LogArchiver archiver;
  private final @Nullable HistoryService history;
  private final ServerlessTables serverless;
  private final OperationRunner runner = new OperationRunner(this::run);
  private final ScheduledExecutorService timer = Executors
      .newSingleThreadScheduledExecutor(Thread.ofVirtual().name("backup-timer").factory());

  public BackupService(Options options) {
    topology = options.topology();
    admission = options.admission();
    objects = options.objects();
    clock = options.clock();
    DiskCache spools = new DiskCache(options.directory(), 0);
    IntSupplier featureLevel = () -> options.topology().config().featureLevel();
    store = new BackupStore(options.objects(),
        view -> new BlockStore(view, spools).withKeys(options.keys()).atLevel(featureLevel));
    blocks = store.blocks();
    keyObjects = new KeyObjects(options.objects());
    catalog = new Catalog(blocks, options.clusterId());
    images = new BackupImages(blocks, catalog);
    archives = new Archives(blocks, catalog);
    history = options.history();
    serverless = new ServerlessTables(store, catalog, featureLevel, ServerlessTables.CHECKPOINT_BYTES);
    Data data = options.data();
    if (data == null) {
      classic = null;
      snapshots = null;
      archiver = null;
    } else {
      LeaderReads reads = new LeaderReads(topology, data.leadership(), data.followers(), data.store().log());
      classic = new ClassicTables(data.store(), blocks, reads);
      snapshots = new SnapshotSets(data.store(), reads);
      var _ = timer.scheduleWithFixedDelay(snapshots::releaseAbandoned, 10, 10, TimeUnit.SECONDS);
      archiver = new LogArchiver(data.store(), blocks, reads);
      var _ = timer.scheduleWithFixedDelay(archiver::releaseExpiredHolds, 1, 1, TimeUnit.MINUTES);
    }
    var _ = timer.scheduleWithFixedDelay(runner::cancelAbandoned, 10, 10, TimeUnit.SECONDS);
  }

  /** Blocks for a fraction of a second at most. */
  public BackupAnswer poll(BackupOrder order) throws InterruptedException {
    if (order.getId().isEmpty()) {
      return BackupAnswer.newBuilder().setState(State.DONE).build();
    }
    if (snapshots != null && order.hasCapture()) {
      snapshots.keepAlive(order.getCapture().getCut());
    }
    return runner.poll(order);
  }

  private BackupAnswer.Builder run(BackupOrder order, Progress progress)
      throws StorageException, GapException {
    progress.paceBy(admission.pacer(WorkKind.BACKUP));
    String id = order.getBackup();
    BackupAnswer.Builder answer = BackupAnswer.newBuilder().setState(State.DONE);
    switch (order.getOperationCase()) {
      case CUT -> cut(id, order.getCut());
      case CAPTURE -> answer.setManifest(capture(id, order.getCapture(), progress));
      case COMMIT -> answer
          .addBackups(imagesOf(order.getCommit().getBackup().getTable()).commit(order.getCommit(), progress));
      case LIST -> answer.mergeFrom(catalog.list(order.getList().getBefore()).build());
      case DESCRIBE -> answer.mergeFrom(describe(id, order.getDescribe().getAtMs()));
      case VERIFY -> verify(catalog.require(id), order.getVerifiedBytes(), progress);
      case DELETE -> catalog.delete(id);
      case LIST_PENDING -> answer.addAllPending(catalog.pending());
      case DISCARD -> catalog.discard(id);
      case READ_LOG -> answer.setSegment(role(archiver).upload(order.getReadLog().getSlots(),
          archives.checkpoints(order.getReadLog().getBackup()), new BackupPrefix(id), progress));
      case APPEND -> answer.addBackups(archives.append(id, order.getAppend()));
      case REPLAY -> answer.mergeFrom(replay(catalog.require(id), order.getReplay(), progress));
      case LOAD -> load(order.getLoad(), progress);
      case STORE_KEYRINGS -> {
        for (Keyring keyring : order.getStoreKeyrings().getKeyringsList()) {
          keyObjects.store(keyring);
        }
      }
      case MARK_STORE, FIND_MARKER -> answer.setHasMarker(serveMarker(order));
      case OPERATION_NOT_SET -> throw StorageException.broken("it does not know this operation; upgrade it");
    }
    return answer;
  }

  /** Returns whether the store has the order's marker. */
  private boolean serveMarker(BackupOrder order) throws StorageException {
    if (!(objects instanceof GuardedObjectStore guarded)) {
      throw StorageException.broken("its object store keeps no marker");
    }
    MarkStore mark = order.getMarkStore();
    try {
      if (order.hasFindMarker()) {
        return guarded.hasMarker(order.getFindMarker());
      }
      if (mark.getUnconditional()) {
        guarded.accept(mark.getStoreId());
      } else {
        guarded.mark(mark.getStoreId(), mark.getUsedPrefixesList());
      }
      return true;
    } catch (ObjectStoreException e) {
      throw StorageException.of(e);
    }
  }

  private BackupImages imagesOf(int table) {
    return new BackupImages(blocks.encryptingFor(table), catalog);
  }

  private void cut(String id, Cut cut) throws StorageException {
    if (cut.getHoldLog()) {
      role(archiver).holdLog(new BackupPrefix(id));
    }
    role(snapshots).run(cut);
  }

  private String capture(String id, Capture capture, Progress progress) throws StorageException {
    Table table = table(capture.getSlots());
    if (table.isServerless()) {
      // This does not wake the table.
      try (StoredTable.Snapshot snapshot = role(history).snapshot(table.id())) {
        Manifest manifest = snapshot.manifest().toBuilder().setTimeMs(clock.millis()).build();
        try {
          return serverless.capture(new SeriesCapture.Request(id, table, manifest, capture.getIncremental()),
              progress);
        } catch (StorageException e) {
          snapshot.checkHeld();
          throw e;
        }
      }
    }
    BackupPrefix prefix = new BackupPrefix(id);
    Image image;
    try (SnapshotSet cut = role(snapshots).remove(capture.getCut())) {
      catalog.markPending(id);
      image = role(classic).capture(table.id(), cut, prefix, progress);
    }
    return imagesOf(table.id()).store(image, table.slots(), prefix);
  }

  private BackupAnswer describe(String id, long atMs) throws StorageException {
    Optional<Backup> backup = catalog.find(id);
    return backup.isEmpty()
        ? BackupAnswer.getDefaultInstance()
        : BackupAnswer.newBuilder().addBackups(backup.get())
            .setTableDescriptor(images.descriptor(backup.get(), atMs)).build();
  }

  private void verify(Backup backup, long verifiedBytes, Progress progress) throws StorageException {
    progress.expect(backup.getArchive().getBytes());
    images.verify(backup, verifiedBytes, progress);
    if (backup.getSeries().isEmpty()) {
      archives.verify(backup, progress);
    }
  }

  private BackupAnswer replay(Backup backup, Replay replay, Progress progress) throws StorageException {
    BackupPrefix scratch = catalog.markPending(replay.getScratch());
    Image image = new ArchiveReplay(blocks.encryptingFor(replay.getTable()), backup, replay.getAtMs(),
        scratch, progress)
        .run(archives.deltasUntil(backup, replay.getAtMs(), progress));
    return BackupAnswer.newBuilder()
        .setManifest(imagesOf(replay.getTable()).store(image, backup.getSlotCount(), scratch))
        .setKeys(Images.keys(image.getSlotsList())).build();
  }

  private void load(Load load, Progress progress) throws StorageException {
    Table table = table(load.getSlots());
    BackupStore.Source source = store.open(load.getManifest());
    if (table.isServerless()) {
      role(history).adopt(table.id(), serverless.load(source, table, load.getScratch(), progress));
    } else {
      role(classic).load(source, load.getSlots(), progress);
    }
  }

  private Table table(SlotSet slots) throws StorageException {
    Table table = topology.table(slots.getTable());
    if (table == null) {
      throw StorageException.unavailable("it does not know table " + slots.getTable());
    }
    return table;
  }

  private static <T> T role(@Nullable T part) throws StorageException {
    if (part == null) {
      throw StorageException.unavailable("it lacks the role for this table");
    }
    return part;
  }

  @Override
  public void close() {
    timer.shutdownNow();
    runner.close();
  }
}
