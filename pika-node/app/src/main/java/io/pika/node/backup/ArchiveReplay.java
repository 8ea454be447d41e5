package io.pika.node.backup;

import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.log.RecordView;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.Access;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.image.ImageCursor;
import io.pika.node.storage.image.ImageReader;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.LayerMerge;
import io.pika.node.storage.image.SortedChanges;
import io.pika.node.storage.table.FoldPolicy;
import io.pika.node.storage.table.RecordChain;
import io.pika.node.store.transaction.TransactionKeys;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Folds archived records into a backup's image, in bounded steps. Each slot stops before its first record after the chosen time, or earlier
 * if {@link ArchiveCut} requires it. That is known only at the end, and then takes a second pass.
 */
final class ArchiveReplay {
  private static final int FOLD_BYTES = 32 << 20;
  /** Each delta may hold a temporary file until its fold. */
  private static final int FOLD_DELTAS = 256;

  private final BlockStore blocks;
  private final Progress progress;
  private final long atMs;
  private final BackupPrefix scratch;
  private final Manifest base;
  private final Manifest.Builder manifest;
  private final RecordChain chain;
  private final BitSet endedSlots = new BitSet();
  /** The first index to leave out, by slot. Empty in the first pass. */
  private final Map<Integer, Long> ends;
  /** Null until a record belongs to a cross-slot transaction. */
  private @Nullable ArchiveCut cut;

  ArchiveReplay(BlockStore blocks, Backup backup, long atMs, BackupPrefix scratch, Progress progress)
      throws StorageException {
    this(blocks, blocks.readManifest(backup.getManifest()), atMs, scratch, progress, Map.of());
  }

  private ArchiveReplay(BlockStore blocks, Manifest base, long atMs, BackupPrefix scratch, Progress progress,
      Map<Integer, Long> ends) {
    this.blocks = blocks;
    this.progress = progress;
    this.atMs = atMs;
    this.scratch = scratch;
    this.base = base;
    this.ends = ends;
    manifest = base.toBuilder().setTimeMs(atMs);
    chain = new RecordChain(manifest.getSlotsList());
  }

  Image run(List<BlockRef> deltas) throws StorageException {
    progress.expect(Archives.bytes(deltas));
    for (Iterator<BlockRef> rest = deltas.iterator(); rest.hasNext();) {
      fold(rest);
      mergeLayers();
    }
    Map<Integer, Long> earlier = cut == null ? Map.of() : cut.finish();
    return earlier.isEmpty()
        ? manifest.getImage().toBuilder().setTimeMs(atMs).build()
        : new ArchiveReplay(blocks, base, atMs, scratch, progress, earlier).run(deltas);
  }

  private void fold(Iterator<BlockRef> deltas) throws StorageException {
    try (SortedChanges changes = new SortedChanges(blocks)) {
      long bytes = 0;
      for (int count = 0; deltas.hasNext() && bytes < FOLD_BYTES && count < FOLD_DELTAS; count++) {
        bytes += add(deltas.next(), changes);
      }
      manifest.setWalEnd(manifest.getWalEnd() + bytes).clearSlots().addAllSlots(chain.checkpoints());
      manifest.setImage(
          Images.fold(blocks, manifest.build(), changes, scratch::newPack, () -> progress.advance(0))
              .applyTo(manifest.getImage()));
    }
  }

  private int add(BlockRef delta, SortedChanges changes) throws StorageException {
    try (Spool all = blocks.newSpool(); Spool wanted = blocks.newSpool()) {
      blocks.read(Block.DELTA, delta, Access.BULK, all);
      for (ByteBuffer records = all.content(); records.hasRemaining();) {
        int offset = records.position();
        RecordView record = new RecordView(records);
        if (record.timeMs() > atMs || record.header().position().index() >= ends
            .getOrDefault(record.header().slot(), Long.MAX_VALUE)) {
          endedSlots.set(record.header().slot());
        } else if (!endedSlots.get(record.header().slot())) {
          wanted.write(records.slice(offset, record.header().bytes()));
          track(record);
        }
      }
      if (cut != null) {
        cut.advance();
      }
      chain.extend(wanted.content(), "object " + delta.getObject());
      changes.add(wanted.content());
      progress.advance(delta.getLength());
      return wanted.size();
    }
  }

  private void track(RecordView record) throws StorageException {
    List<CommitStep> steps = ends.isEmpty() ? CommitStep.in(record) : List.of();
    if (steps.isEmpty()) {
      return;
    }
    if (cut == null) {
      cut = cutAtImage();
    }
    cut.add(new ArchiveCut.LoggedSteps(record.header().slot(), record.header().position().index(),
        record.timeMs(), steps));
  }

  private ArchiveCut cutAtImage() throws StorageException {
    ArchiveCut start = new ArchiveCut(atMs);
    ImageReader image = new ImageReader(blocks, base.getImage());
    for (SlotCheckpoint slot : base.getSlotsList()) {
      progress.checkNotCancelled();
      try (ImageCursor rows = image.scan(slot.getSlot(), TransactionKeys.prepared(), TransactionKeys.end())) {
        while (rows.next()) {
          start.apply(slot.getSlot(), CommitStep.ofRow(rows.keyBytes(), rows.valueBytes()));
        }
      }
    }
    return start;
  }

  private void mergeLayers() throws StorageException {
    while (true) {
      Optional<LayerMerge> merge = FoldPolicy.ACTIVE.nextMerge(manifest.getImage(), List.of());
      if (merge.isEmpty()) {
        return;
      }
      manifest.setImage(merge.get().run(blocks, scratch::newPack, () -> progress.advance(0))
          .applyTo(manifest.getImage()));
    }
  }
}
