package io.pika.node.storage;

import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.admission.AdmissionController;
import io.pika.node.storage.TableReads.At;
import io.pika.node.storage.TableReads.Direction;
import io.pika.node.storage.TableReads.Limits;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Checkpoints;
import io.pika.node.storage.read.TableReader;
import io.pika.node.storage.read.TailBudget;
import io.pika.node.storage.table.FoldPolicy;
import io.pika.node.storage.table.ManifestCache;
import io.pika.node.storage.table.StoredTable;
import io.pika.node.storage.table.TableUploader;
import java.util.List;

/** One table of a named cluster on a freshly started storage server. Folds and merges run on the test's thread. */
final class RegionServer {
  final BlockStore blocks;
  final StoredTable table;
  final TableUploader uploader;
  private final ModelTable model;

  RegionServer(BlockStore blocks, String cluster, ModelTable model) {
    this.blocks = blocks;
    this.model = model;
    Serverless serverless = new Serverless(1, new Serverless.Storage(1, 1, cluster + "/t" + model.id + "/"),
        0,
        Serverless.Activation.of(Serverless.Phase.ACTIVE, 0));
    table = new StoredTable(
        new StoredTable.Context(cluster, blocks, new ManifestCache(),
            new AdmissionController(System::nanoTime)),
        new Table(model.id, "t" + model.id, ModelTable.SLOTS, TableState.READY, false, "", CrossSlot.REFUSE,
            Acks.NONE,
            List.of(new SlotRange(0, ModelTable.SLOTS - 1, model.epoch, 0, List.of(0))), 0, serverless),
        model.wal());
    uploader = new TableUploader(table, new TableUploader.Executors(Runnable::run, Runnable::run));
  }

  /** Does all that is due for a suspended table: it uploads, folds, merges, and collects the history before the window. */
  void settle(long windowStartMs) throws StorageException {
    table.markSuspended(model.epoch);
    uploader.upload();
    do {
      uploader.maintain(FoldPolicy.SUSPENDED, windowStartMs);
    } while (uploader.needsMaintenance(FoldPolicy.SUSPENDED, windowStartMs));
  }

  void drop() throws StorageException {
    for (boolean done = false; !done;) {
      done = uploader.drop();
    }
  }

  void assertLoadsTheModel() throws StorageException {
    ModelTable.Loaded loaded = new ModelTable.Loaded();
    long end = model.extent().end();
    try (TableReader reader = new TableReader(model.id, () -> table, blocks,
        new TailBudget(ManualServer.CACHE_BYTES))) {
      for (SlotCheckpoint slot : reader.checkpoints(end)) {
        CollectedRows
            .scan(reader, new At(slot.getSlot(), end), CollectedRows.allKeys(Direction.FORWARD), Limits.NONE)
            .forEach(row -> loaded.entry(slot.getSlot(), row.key(), row.value()));
        loaded.end(slot.getSlot(), Checkpoints.decode(slot));
      }
    }
    model.assertEquals(loaded);
  }
}
