package io.pika.node.backup;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.history.Deltas;
import io.pika.node.storage.image.ImageBuilder;
import io.pika.node.storage.image.ImageCursor;
import io.pika.node.storage.image.ImageReader;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.SortedChanges;
import io.pika.node.storage.server.HistoryService;
import io.pika.node.storage.table.StoredTable;
import io.pika.node.store.format.Layout;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Copies between backups and the tables that this storage server owns. They share no objects, so each outlives damage to the other. */
final class ServerlessTables {
  private final HistoryService history;
  private final BlockStore blocks;
  private final InstantSource clock;

  ServerlessTables(HistoryService history, BlockStore blocks, InstantSource clock) {
    this.history = history;
    this.blocks = blocks;
    this.clock = clock;
  }

  /** Does not wake the table. */
  Image capture(Table table, BackupPrefix prefix, Progress progress) throws StorageException {
    try (StoredTable.Snapshot snapshot = history.snapshot(table.id());
        SortedChanges tail = new SortedChanges(blocks)) {
      long timeMs = clock.millis();
      Manifest source = snapshot.manifest();
      Deltas.read(blocks, source, source.getImage().getWalEnd(), source.getWalEnd(),
          (_, records) -> tail.add(records));
      try (ImageCursor entries = new ImageReader(blocks, source.getImage()).scanAll(tail)) {
        return copy(table, entries, source.getSlotsList(), prefix::newPack, progress).setTimeMs(timeMs)
            .build();
      }
    }
  }

  void load(Image source, Table table, Progress progress) throws StorageException {
    Serverless.Storage storage = Objects.requireNonNull(table.serverless()).storage();
    try (ImageCursor entries = new ImageReader(blocks, source).scanAll()) {
      Image image = copy(table, entries, source.getSlotsList(), () -> ObjectName.newPack(storage, 1),
          progress)
          .setTimeMs(source.getTimeMs()).build();
      progress.checkNotCancelled();
      history.adopt(table.id(), BackupImages.manifest(image, table.slots()));
    }
  }

  private Image.Builder copy(Table table, ImageCursor entries, List<SlotCheckpoint> slots,
      Supplier<String> packNames,
      Progress progress) throws StorageException {
    progress.expect(Images.keys(slots));
    try (ImageBuilder image = new ImageBuilder(blocks.encryptingFor(table.id()), packNames)) {
      boolean more = entries.next();
      for (SlotCheckpoint slot : slots) {
        for (; more && entries.slot() == slot.getSlot(); more = entries.next()) {
          progress.copied(entries.key());
          if (entries.key().get(0) != Layout.INTERNAL || CommitStep.isRow(entries.key())) {
            image.add(slot.getSlot(), entries.key(), entries.value());
          }
        }
        image.endSlot(BackupImages.inFirstEpoch(slot));
      }
      if (more) {
        throw StorageException.broken("the manifest has no checkpoint for slot " + entries.slot());
      }
      return image.finish().toBuilder();
    }
  }
}
