package io.pika.node.storage;

import io.pika.core.model.Serverless;
import io.pika.core.model.TableState;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.admission.AdmissionController;
import io.pika.node.encryption.KeySource;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.TableReads.At;
import io.pika.node.storage.TableReads.Direction;
import io.pika.node.storage.TableReads.Limits;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.format.Checkpoints;
import io.pika.node.storage.history.Manifests;
import io.pika.node.storage.read.TableReader;
import io.pika.node.storage.read.TailBudget;
import io.pika.node.storage.table.FoldPolicy;
import io.pika.node.storage.table.LayerWork;
import io.pika.node.storage.table.ManifestCache;
import io.pika.node.storage.table.StoredTable;
import io.pika.node.storage.table.TableSeeder;
import io.pika.node.storage.table.TableUploader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/** One table on one freshly started storage server, stepped by the test's thread. */
final class ManualServer {
  static final String CLUSTER = "cluster";
  static final long CACHE_BYTES = 4 << 20;

  final Path directory;
  final BlockStore blocks;
  final StoredTable table;
  TableUploader uploader;
  /** The start of the retention window; by default no history is kept. */
  long windowStartMs = Long.MAX_VALUE;

  private final ModelTable model;
  private final Deque<Runnable> folds = new ArrayDeque<>();
  private final Deque<Runnable> merges = new ArrayDeque<>();
  private final Deque<Runnable> collections = new ArrayDeque<>();

  ManualServer(Path parent, ObjectStore store, ModelTable model, long generation) {
    this(parent, store, model, generation, KeySource.NONE);
  }

  ManualServer(Path parent, ObjectStore store, ModelTable model, long generation, KeySource keys) {
    this(parent, model, generation,
        cache -> new BlockStore(store, new DiskCache(cache, CACHE_BYTES)).withKeys(keys));
  }

  /** Gets its block store from a function of the cache directory. */
  ManualServer(Path parent, ModelTable model, long generation, Function<Path, BlockStore> open) {
    this.model = model;
    directory = parent.resolve(UUID.randomUUID().toString());
    blocks = open.apply(directory);
    table = new StoredTable(
        new StoredTable.Context(CLUSTER, blocks, new ManifestCache(),
            new AdmissionController(System::nanoTime)),
        model.table(TableState.READY, Serverless.Phase.ACTIVE, 1, generation), model.wal());
    uploader = new TableUploader(table, new TableUploader.Executors(folds::add, merges::add));

  }

  /** Must precede the uploader's first use. Collections then wait for {@link #runCollection}. */
  ManualServer with(LayerWork work) {
    uploader = new TableUploader(table,
        new TableUploader.Executors(folds::add, merges::add, collections::add), work);
    return this;
  }

  void runFold() {
    if (!folds.isEmpty()) {
      folds.remove().run();
    }
  }

  void runMerge() {
    if (!merges.isEmpty()) {
      merges.removeLast().run();
    }
  }

  boolean isCollecting() { return !collections.isEmpty(); }

  void runCollection() {
    if (isCollecting()) {
      collections.remove().run();
    }
  }

  /** Does all that is due for a suspended table. */
  void settle() throws StorageException {
    table.markSuspended(model.epoch);
    catchUp();
  }

  /** The same while a compute node may still read old offsets. */
  void catchUp() throws StorageException {
    uploader.upload();
    do {
      uploader.maintain(FoldPolicy.SUSPENDED, windowStartMs);
      runFold();
      runMerge();
      runCollection();
    } while (uploader.isFolding() || uploader.needsMaintenance(FoldPolicy.SUSPENDED, windowStartMs));
  }

  /** Makes this server's table a branch of what another table has uploaded. */
  void branchFrom(ManualServer source, long cutMs) throws StorageException {
    TableSeeder seeder = new TableSeeder(table);
    if (seeder.resume().isEmpty()) {
      String prefix = source.table.storage().prefix();
      Manifest head = new Manifests(blocks, prefix).newest()
          .filter(found -> found.getHistoryFromMs() <= cutMs)
          .orElseThrow(() -> StorageException.unavailable("outside the window"));
      seeder.branch(new TableSeeder.Origin(prefix, head, cutMs, cutMs));
    }
  }

  void drop() throws StorageException {
    for (boolean done = false; !done;) {
      done = uploader.drop();
    }
  }

  TableReader newReader(TailBudget budget) {
    return new TableReader(model.id, () -> table, blocks, budget);
  }

  void assertLoadsTheModel() throws StorageException {
    ModelTable.Loaded loaded = new ModelTable.Loaded();
    long end = model.extent().end();
    try (TableReader reader = newReader(new TailBudget(CACHE_BYTES))) {
      for (SlotCheckpoint slot : reader.checkpoints(end)) {
        CollectedRows
            .scan(reader, new At(slot.getSlot(), end), CollectedRows.allKeys(Direction.FORWARD), Limits.NONE)
            .forEach(row -> loaded.entry(slot.getSlot(), row.key(), row.value()));
        loaded.end(slot.getSlot(), Checkpoints.decode(slot));
      }
    }
    model.assertEquals(loaded);
  }

  List<Path> cacheFiles() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }
}
