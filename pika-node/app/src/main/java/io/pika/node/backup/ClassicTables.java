package io.pika.node.backup;

import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.BackupProto.SlotSet;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Checkpoints;
import io.pika.node.storage.image.ImageBuilder;
import io.pika.node.storage.image.ImageCursor;
import io.pika.node.storage.image.ImageReader;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.SortedChanges;
import io.pika.node.store.SlotImage;
import io.pika.node.store.Store;
import io.pika.node.store.api.SlotEntry;
import io.pika.node.store.transfer.SlotRebuild;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Copies slots between a data node's store and images. */
final class ClassicTables {
  private static final int BATCH_BYTES = 256 << 10;

  private final Store store;
  private final BlockStore blocks;
  private final LeaderReads reads;

  ClassicTables(Store store, BlockStore blocks, LeaderReads reads) {
    this.store = store;
    this.blocks = blocks;
    this.reads = reads;
  }

  Image capture(int table, SnapshotSet snapshots, BackupPrefix prefix, Progress progress)
      throws StorageException {
    snapshots.images().values().forEach(snapshot -> progress.expect(snapshot.summary().keys()));
    try (ImageBuilder image = new ImageBuilder(blocks.encryptingFor(table), prefix::newPack)) {
      for (Map.Entry<Integer, SlotImage> slot : snapshots.images().entrySet()) {
        progress.checkNotCancelled();
        copy(slot.getValue(), slot.getKey(), image, progress);
      }
      reads.sync();
      return image.finish().toBuilder().setTimeMs(snapshots.timeMs()).build();
    }
  }

  /** Reads in batches, so that no RocksDB iterator stays open during an upload. */
  private static void copy(SlotImage snapshot, int slot, ImageBuilder image, Progress progress)
      throws StorageException {
    byte[] after = null;
    boolean complete = false;
    while (!complete) {
      EntryBatch batch = new EntryBatch();
      complete = snapshot.read(after, batch::add);
      for (SlotEntry entry : batch.entries) {
        progress.copied(ByteBuffer.wrap(entry.key()));
        image.add(slot, ByteBuffer.wrap(entry.key()), ByteBuffer.wrap(entry.value()));
        after = entry.key();
      }
    }
    image.endSlot(Checkpoints.encode(slot, snapshot.summary()));
  }

  /** Each slot is durable when it is complete, and a later attempt skips it. */
  void load(BackupStore.Source source, SlotSet share, Progress progress) throws StorageException {
    Set<Integer> wanted = Set.copyOf(share.getSlotsList());
    List<SlotCheckpoint> slots = source.manifest().getSlotsList().stream()
        .filter(slot -> wanted.contains(slot.getSlot())).toList();
    progress.expect(Images.keys(slots));
    try (SortedChanges tail = source.tail()) {
      for (SlotCheckpoint slot : slots) {
        progress.checkNotCancelled();
        // Only empty and incomplete slots have epoch 0.
        SlotRebuild rebuild = SlotRebuild.begin(store, share.getTable(), slot.getSlot(),
            epoch -> epoch == 0 && isCreating(share));
        if (!isCreating(share)) {
          throw StorageException.unavailable("the table is not being restored");
        }
        if (rebuild == null) {
          progress.advance(slot.getKeys());
        } else {
          fill(rebuild, source, tail, slot, progress);
        }
      }
    }
  }

  private boolean isCreating(SlotSet share) {
    Table table = reads.topology().table(share.getTable());
    return table != null && table.state() == TableState.CREATING;
  }

  private static void fill(SlotRebuild rebuild, BackupStore.Source source, SortedChanges tail,
      SlotCheckpoint slot, Progress progress) throws StorageException {
    EntryBatch batch = new EntryBatch();
    ImageReader reader = new ImageReader(source.blocks(), source.manifest().getImage());
    try (ImageCursor cursor = reader.scanSlot(slot.getSlot(), tail)) {
      while (cursor.next()) {
        progress.copied(cursor.key());
        if (source.restores().test(cursor.key()) && !batch.add(cursor.keyBytes(), cursor.valueBytes())) {
          rebuild.write(batch.entries);
          batch = new EntryBatch();
        }
      }
    }
    progress.checkNotCancelled();
    rebuild.write(batch.entries);
    rebuild.finish(Checkpoints.decode(BackupImages.inFirstEpoch(slot)));
  }

  private static final class EntryBatch {
    private final List<SlotEntry> entries = new ArrayList<>();
    private long bytes;

    /** Returns whether there is room for more. */
    boolean add(byte[] key, byte[] value) {
      entries.add(new SlotEntry(key, value));
      bytes += (long) key.length + value.length;
      return bytes < BATCH_BYTES;
    }
  }
}
