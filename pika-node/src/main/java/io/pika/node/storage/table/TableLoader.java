package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.LoadReply;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.image.ImageMerge;
import io.pika.node.storage.image.SortedChanges;
import io.pika.node.wal.Wal;
import java.util.List;
import java.util.Optional;

/** Streams a table: its image, merged with its deltas and the WAL after them. A load writes nothing to the object store or the WAL. */
public final class TableLoader {
  /** Takes the replies of a load, and blocks while the client is behind. */
  public interface Replies {
    void send(LoadReply reply) throws StorageException;
  }

  private record Snapshot(Manifest manifest, List<SlotCheckpoint> slots) {}

  private final StoredTable table;

  public TableLoader(StoredTable table) {
    this.table = table;
  }

  public void load(long walOffset, Replies replies) throws StorageException {
    table.snapshots.incrementAndGet();
    try (SortedChanges changes = new SortedChanges(table.blocks)) {
      Snapshot snapshot = readLog(walOffset, changes);
      ReplyEncoder encoder = new ReplyEncoder(table.blocks, snapshot.slots(), replies);
      try {
        new ImageMerge(table.blocks, changes, encoder).run(snapshot.manifest().getImage());
      } catch (StorageException e) {
        throw table.diagnose(e, snapshot.manifest().getNumber());
      }
      encoder.finish();
    } finally {
      table.snapshots.decrementAndGet();
    }
  }

  private Snapshot readLog(long walOffset, SortedChanges changes) throws StorageException {
    table.walReaders.incrementAndGet();
    try {
      Optional<Manifest> cached = table.manifests.get(table.storage);
      Manifest manifest = cached.isPresent() ? cached.get() : table.fetchManifest();
      if (walOffset > 0 && walOffset == manifest.getWalEnd()) {
        return replay(manifest, walOffset, changes);
      }
      Wal.Extent extent = table.log.extent();
      table.checkWalReaches(manifest, extent);
      if (extent.end() < walOffset) {
        throw StorageException.broken("the WAL has lost data: it ends at offset " + extent.end()
            + ", but had committed offset " + walOffset);
      }
      return replay(manifest.getWalEnd() < extent.start() ? table.fetchManifest() : manifest, extent.end(),
          changes);
    } finally {
      table.walReaders.decrementAndGet();
    }
  }

  private Snapshot replay(Manifest manifest, long walEnd, SortedChanges changes) throws StorageException {
    try {
      RecordChain chain = table.readDeltas(manifest, changes);
      for (TableLog.Reader tail = table.log.read(manifest.getWalEnd(), walEnd); tail.hasNext();) {
        try (Spool records = table.blocks.newSpool()) {
          tail.next(records);
          chain.extend(records.content(), "the WAL");
          changes.add(records.content());
        }
      }
      return new Snapshot(manifest, chain.checkpoints());
    } catch (StorageException e) {
      throw table.diagnose(e, manifest.getNumber());
    }
  }
}
