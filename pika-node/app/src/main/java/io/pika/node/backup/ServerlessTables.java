package io.pika.node.backup;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.rpc.BackupProto.ScanCheckpoint;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.image.ImageBuilder;
import io.pika.node.storage.image.ImageCursor;
import io.pika.node.storage.image.ImageReader;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.SortedChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Copies between backups and serverless tables. They share no objects, so each outlives damage to the other. Thread-safe. */
final class ServerlessTables {
  /** How much work a failure may undo. */
  static final long CHECKPOINT_BYTES = 1L << 30;
  /** Each part of a restore becomes a layer. */
  private static final int MAX_PARTS = 16;

  private interface PartListener {
    void finished(ScanCheckpoint checkpoint) throws StorageException;
  }

  /** Where a rewritten image goes. The listener hears of every part but the last. */
  private record Target(Table table, Supplier<String> packNames, long partBytes, PartListener listener) {}

  private final BackupStore store;
  private final Catalog catalog;
  private final IntSupplier featureLevel;
  private final long checkpointBytes;

  ServerlessTables(BackupStore store, Catalog catalog, IntSupplier featureLevel, long checkpointBytes) {
    this.store = store;
    this.catalog = catalog;
    this.featureLevel = featureLevel;
    this.checkpointBytes = checkpointBytes;
  }

  /** Returns the key of the backup's manifest. */
  String capture(SeriesCapture.Request request, Progress progress) throws StorageException {
    BackupPrefix prefix = catalog.markPending(request.backup());
    Optional<String> copied = featureLevel.getAsInt() >= FeatureLevel.LARGE_TABLES
        ? new SeriesCapture(store, catalog, request, checkpointBytes, progress).run()
        : Optional.empty();
    if (copied.isPresent()) {
      return copied.get();
    }
    progress.restart("keys");
    Table table = request.table();
    Manifest source = request.manifest();
    try (SortedChanges tail = new BackupStore.Source(store.blocks(), source, BackupStore::isData).tail();
        ResumableScan entries = new ResumableScan(new ImageReader(store.blocks(), source.getImage()), tail)) {
      Image image = rewrite(entries, source, ScanCheckpoint.getDefaultInstance(),
          new Target(table, prefix::newPack, Long.MAX_VALUE, _ -> {}), progress);
      return new BackupImages(store.blocks().encryptingFor(table.id()), catalog).store(image, table.slots(),
          prefix);
    }
  }

  /**
   * Rewrites a backup under a new table's prefix, and returns that table's first manifest.
   *
   * @param scratch the id under which the attempts keep their checkpoints; empty for none
   */
  Manifest load(BackupStore.Source source, Table table, String scratch, Progress progress)
      throws StorageException {
    Serverless.Storage storage = Objects.requireNonNull(table.serverless()).storage();
    Supplier<String> packNames = () -> ObjectName.newPack(storage, 1);
    ScanCheckpoints checkpoints = new ScanCheckpoints(store.blocks().encryptingFor(table.id()), catalog,
        scratch,
        "restore");
    boolean resumes = !scratch.isEmpty() && featureLevel.getAsInt() >= FeatureLevel.LARGE_TABLES;
    ScanCheckpoint from = resumes ? checkpoints.latest() : ScanCheckpoint.getDefaultInstance();
    List<String> tailPacks = new ArrayList<>();
    Image image = withTail(source, table, () -> {
      tailPacks.add(packNames.get());
      return tailPacks.getLast();
    }, progress);
    long partBytes = resumes ? Math.max(checkpointBytes, image.getRawBytes() / MAX_PARTS) : Long.MAX_VALUE;
    Image restored;
    try (ResumableScan entries = new ResumableScan(new ImageReader(source.blocks(), image),
        source.manifest().getSlotsList(), from)) {
      restored = rewrite(entries, source.manifest(), from,
          new Target(table, packNames, partBytes, checkpoints::save), progress);
    }
    store.blocks().deleteAll(tailPacks);
    progress.checkNotCancelled();
    return BackupImages.manifest(restored, table.slots());
  }

  /** Folds the deltas, because only a scan of layers can start within a slot. */
  private static Image withTail(BackupStore.Source source, Table table, Supplier<String> packNames,
      Progress progress) throws StorageException {
    Manifest manifest = source.manifest();
    if (manifest.getDeltasCount() == 0) {
      return manifest.getImage();
    }
    try (SortedChanges tail = source.tail()) {
      return Images
          .fold(source.blocks().encryptingFor(table.id()), manifest, tail, packNames,
              () -> progress.advance(0))
          .applyTo(manifest.getImage());
    }
  }

  /** Writes the entries as layers of consecutive key ranges, after those of the checkpoint. */
  private Image rewrite(ResumableScan entries, Manifest source, ScanCheckpoint from, Target target,
      Progress progress) throws StorageException {
    Set<Integer> slots = BackupImages.bySlot(source.getSlotsList()).keySet();
    Image.Builder image = from.getImage().toBuilder();
    long bytes = from.getBytes();
    progress.expect(Images.keys(source.getSlotsList()));
    progress.advance(from.getKeys());
    for (boolean more = entries.next(); more;) {
      try (ImageBuilder part = new ImageBuilder(store.blocks().encryptingFor(target.table().id()),
          target.packNames())) {
        for (long start = bytes; more && bytes - start < target.partBytes(); more = entries.next()) {
          ImageCursor entry = entries.entry();
          if (!slots.contains(entry.slot())) {
            throw StorageException.broken("the manifest has no checkpoint for slot " + entry.slot());
          }
          progress.copied(entry.key());
          bytes += entries.entryBytes();
          if (BackupStore.isData(entry.key())) {
            part.add(entry.slot(), entry.key(), entry.value());
          }
        }
        Image written = part.finish();
        image.addAllLayers(written.getLayersList()).setRawBytes(image.getRawBytes() + written.getRawBytes())
            .setLiveBytes(image.getLiveBytes() + written.getLiveBytes());
      }
      if (more) {
        target.listener()
            .finished(entries.checkpoint().setBytes(bytes).setKeys(progress.done()).setImage(image).build());
      }
    }
    source.getSlotsList().forEach(slot -> image.addSlots(BackupImages.inFirstEpoch(slot)));
    return image.setTimeMs(source.getTimeMs()).build();
  }
}
