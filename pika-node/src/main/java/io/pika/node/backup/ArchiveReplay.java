package io.pika.node.backup;

import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.log.RecordView;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.Access;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.LayerMerge;
import io.pika.node.storage.image.SortedChanges;
import io.pika.node.storage.table.FoldPolicy;
import io.pika.node.storage.table.RecordChain;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Folds archived records into a backup's image, in bounded steps. Each slot stops before its first record after the chosen time. */
final class ArchiveReplay {
  private static final int FOLD_BYTES = 32 << 20;
  /** Each delta may hold a temporary file until its fold. */
  private static final int FOLD_DELTAS = 256;

  private final BlockStore blocks;
  private final Progress progress;
  private final long atMs;
  private final BackupPrefix scratch;
  private final Manifest.Builder manifest;
  private final RecordChain chain;
  private final BitSet endedSlots = new BitSet();

  ArchiveReplay(BlockStore blocks, Backup backup, long atMs, BackupPrefix scratch, Progress progress)
      throws StorageException {
    this.blocks = blocks;
    this.progress = progress;
    this.atMs = atMs;
    this.scratch = scratch;
    manifest = blocks.readManifest(backup.getManifest()).toBuilder().setTimeMs(atMs);
    chain = new RecordChain(manifest.getSlotsList());
  }

  Image run(List<BlockRef> deltas) throws StorageException {
    progress.expect(Archives.bytes(deltas));
    for (Iterator<BlockRef> rest = deltas.iterator(); rest.hasNext();) {
      fold(rest);
      mergeLayers();
    }
    return manifest.getImage().toBuilder().setTimeMs(atMs).build();
  }

  private void fold(Iterator<BlockRef> deltas) throws StorageException {
    try (SortedChanges changes = new SortedChanges(blocks)) {
      long bytes = 0;
      for (int count = 0; deltas.hasNext() && bytes < FOLD_BYTES && count < FOLD_DELTAS; count++) {
        bytes += add(deltas.next(), changes);
      }
      manifest.setWalEnd(manifest.getWalEnd() + bytes).clearSlots().addAllSlots(chain.checkpoints());
      manifest.setImage(
          Images.fold(blocks, manifest.build(), changes, scratch::newPack).applyTo(manifest.getImage()));
    }
  }

  private int add(BlockRef delta, SortedChanges changes) throws StorageException {
    try (Spool all = blocks.newSpool(); Spool wanted = blocks.newSpool()) {
      blocks.read(Block.DELTA, delta, Access.BULK, all);
      for (ByteBuffer records = all.content(); records.hasRemaining();) {
        int offset = records.position();
        RecordView record = new RecordView(records);
        if (record.timeMs() > atMs) {
          endedSlots.set(record.header().slot());
        } else if (!endedSlots.get(record.header().slot())) {
          wanted.write(records.slice(offset, record.header().bytes()));
        }
      }
      chain.extend(wanted.content(), "object " + delta.getObject());
      changes.add(wanted.content());
      progress.advance(delta.getLength());
      return wanted.size();
    }
  }

  private void mergeLayers() throws StorageException {
    while (true) {
      Optional<LayerMerge> merge = FoldPolicy.ACTIVE.nextMerge(manifest.getImage(), List.of());
      if (merge.isEmpty()) {
        return;
      }
      manifest.setImage(merge.get().run(blocks, scratch::newPack, progress::checkNotCancelled)
          .applyTo(manifest.getImage()));
    }
  }
}
