package io.pika.node.backup;

import io.pika.core.rpc.BackupProto.Append;
import io.pika.core.rpc.BackupProto.Archive;
import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.Segment;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.Access;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.table.RecordChain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The log records after a backup's image: a chain of segments, whose head is in the catalog entry. Thread-safe. */
final class Archives {
  private final BlockStore blocks;
  private final Catalog catalog;

  Archives(BlockStore blocks, Catalog catalog) {
    this.blocks = blocks;
    this.catalog = catalog;
  }

  /** Where each slot's archive ends. */
  List<SlotCheckpoint> checkpoints(Backup backup) throws StorageException {
    String newest = backup.getArchive().getNewestSegment();
    return newest.isEmpty()
        ? blocks.readManifest(backup.getManifest()).getSlotsList()
        : segment(newest).getSlotsList();
  }

  private Segment segment(String key) throws StorageException {
    return blocks.readMessage(Block.BACKUP, key, Segment.parser());
  }

  /** Returns the current entry. Nothing is added if it has changed since the records were read. */
  Backup append(String id, Append append) throws StorageException {
    Backup backup = catalog.require(id);
    if (backup.getVersion() != append.getVersion()) {
      return backup;
    }
    BackupPrefix prefix = new BackupPrefix(id);
    BlockStore encrypting = blocks.encryptingFor(backup.getTable());
    Segment added = append.getSegment();
    Backup.Builder next = backup.toBuilder().setVersion(backup.getVersion() + 1)
        .setTableName(append.getTableName());
    Archive.Builder archive = next.getArchiveBuilder();
    archive.setUntilMs(Math.max(archive.getUntilMs(), added.getUntilMs()));
    if (added.getDeltasCount() > 0) {
      Map<Integer, SlotCheckpoint> slots = BackupImages.bySlot(checkpoints(backup));
      slots.putAll(BackupImages.bySlot(added.getSlotsList()));
      String key = prefix.newArchiveObject("segment");
      encrypting.putMessage(Block.BACKUP, key, added.toBuilder().setPrevious(archive.getNewestSegment())
          .clearSlots().addAllSlots(slots.values()).build());
      archive.setNewestSegment(key).setSegments(archive.getSegments() + 1)
          .setBytes(archive.getBytes() + bytes(added.getDeltasList()));
    }
    if (!append.getTableDescriptor().isEmpty()) {
      next.addDescriptorsBuilder().setTimeMs(added.getUntilMs())
          .setBlock(BackupImages.upload(encrypting, Block.BACKUP,
              append.getTableDescriptor().asReadOnlyByteBuffer(), prefix.newArchiveObject("descriptor")));
    }
    return catalog.publish(next.build());
  }

  /** Downloads every delta, and checks that the records lead from the image to the archive's end. */
  void verify(Backup backup, Progress progress) throws StorageException {
    RecordChain chain = new RecordChain(
        blocks.readManifest(backup.getManifest()).getSlotsList());
    for (BlockRef delta : deltasUntil(backup, Long.MAX_VALUE, progress)) {
      try (Spool records = blocks.newSpool()) {
        blocks.read(Block.DELTA, delta, Access.VERIFY, records);
        chain.extend(records.content(), "object " + delta.getObject());
      }
      progress.advance(delta.getLength());
    }
    if (!digests(chain.checkpoints()).equals(digests(checkpoints(backup)))) {
      throw Block.damaged(backup.getArchive().getNewestSegment(),
          "its digests do not match the archived records");
    }
  }

  private static List<Long> digests(List<SlotCheckpoint> slots) {
    return slots.stream().map(SlotCheckpoint::getDigest).toList();
  }

  /** The deltas that may have records up to a time, oldest first. */
  List<BlockRef> deltasUntil(Backup backup, long atMs, Progress progress) throws StorageException {
    List<BlockRef> newestFirst = new ArrayList<>();
    String key = backup.getArchive().getNewestSegment();
    while (!key.isEmpty()) {
      progress.checkNotCancelled();
      Segment segment = segment(key);
      if (segment.getUntilMs() >= atMs) {
        newestFirst.clear();
      }
      newestFirst.addAll(segment.getDeltasList().reversed());
      key = segment.getPrevious();
    }
    return newestFirst.reversed();
  }

  static long bytes(List<BlockRef> deltas) {
    return deltas.stream().mapToLong(BlockRef::getLength).sum();
  }
}
