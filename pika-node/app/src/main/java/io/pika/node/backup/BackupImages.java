package io.pika.node.backup;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.Commit;
import io.pika.core.rpc.BackupProto.Contents;
import io.pika.core.rpc.BackupProto.DescriptorRef;
import io.pika.core.rpc.BackupProto.SeriesManifest;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.log.position.History;
import io.pika.node.log.position.Position;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.Access;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Checkpoints;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.image.Images;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Stores, combines and verifies the images of backups. Thread-safe. */
final class BackupImages {
  private final BlockStore blocks;
  private final Catalog catalog;

  BackupImages(BlockStore blocks, Catalog catalog) {
    this.blocks = blocks;
    this.catalog = catalog;
  }

  static Manifest manifest(Image image, int slotCount) {
    return Manifest.newBuilder().setNumber(1).setSlotCount(slotCount).setTimeMs(image.getTimeMs())
        .addAllSlots(image.getSlotsList())
        .setImage(image).build();
  }

  /** Returns the key of the image's new manifest. */
  String store(Image image, int slotCount, BackupPrefix prefix) throws StorageException {
    String key = prefix.newImageObject("manifest");
    blocks.putManifest(key, manifest(image, slotCount));
    return key;
  }

  /** Publishes a backup, unless an earlier attempt did, and deletes what other attempts have uploaded. */
  Backup commit(Commit commit, Progress progress) throws StorageException {
    BackupPrefix prefix = catalog.markPending(commit.getBackup().getId());
    Backup backup = catalog.find(prefix.id()).orElse(null);
    if (backup == null) {
      Backup combined = commit.getManifests(0).endsWith(BackupStore.SERIES_MANIFEST)
          ? checkCopies(commit, prefix)
          : combine(commit, prefix);
      progress.checkNotCancelled();
      backup = catalog.publish(combined);
    }
    Set<String> unused = new HashSet<>(blocks.listKeys(prefix.image()));
    Contents contents = BackupStore.seriesManifest(blocks, backup.getManifest())
        .map(SeriesManifest::getContents)
        .orElse(null);
    Series.leaveAll(blocks, prefix.id(), contents);
    if (contents == null) {
      unused.removeAll(Images.objects(blocks, blocks.readManifest(backup.getManifest()).getImage()).keySet());
    } else {
      unused.removeIf(key -> key.startsWith(ContentsPages.stem(contents)));
    }
    unused.remove(backup.getManifest());
    unused.remove(backup.getDescriptors(0).getBlock().getObject());
    for (String key : unused) {
      blocks.delete(key);
    }
    catalog.discard(prefix.id());
    return backup;
  }

  private Backup checkCopies(Commit commit, BackupPrefix prefix) throws StorageException {
    String key = commit.getManifests(0);
    SeriesManifest copied = blocks.findMessage(Block.BACKUP, key, SeriesManifest.parser())
        .orElseThrow(() -> missing(key));
    Contents contents = copied.getContents();
    new Series(blocks, contents.getSeries()).checkComplete(contents);
    return entry(commit, prefix).setFinishedMs(copied.getManifest().getTimeMs())
        .setKeys(Images.keys(copied.getManifest().getSlotsList())).setBytes(contents.getBytes())
        .setSharedBytes(contents.getSharedBytes()).setSeries(contents.getSeries()).setManifest(key).build();
  }

  /** Uploads the descriptor. */
  private Backup.Builder entry(Commit commit, BackupPrefix prefix) throws StorageException {
    BlockRef descriptor = upload(blocks, Block.BACKUP, commit.getTableDescriptor().asReadOnlyByteBuffer(),
        prefix.newImageObject("descriptor"));
    return commit.getBackup().toBuilder().setVersion(1)
        .addDescriptors(DescriptorRef.newBuilder().setBlock(descriptor));
  }

  private Backup combine(Commit commit, BackupPrefix prefix) throws StorageException {
    List<Image> parts = new ArrayList<>();
    for (String key : commit.getManifestsList()) {
      parts.add(blocks.findMessage(Block.MANIFEST, key, Manifest.parser()).orElseThrow(() -> missing(key))
          .getImage());
    }
    long timeMs = parts.stream().mapToLong(Image::getTimeMs).max().orElseThrow();
    Image image = Images.combine(blocks, parts, prefix::newPack).toBuilder().setTimeMs(timeMs).build();
    Set<String> stored = Set.copyOf(blocks.listKeys(prefix.image()));
    for (String key : Images.objects(blocks, image).keySet()) {
      if (!stored.contains(key)) {
        throw missing(key);
      }
    }
    return entry(commit, prefix).setFinishedMs(timeMs)
        .setKeys(Images.keys(image.getSlotsList()))
        .setBytes(Images.storedBytes(image))
        .setManifest(store(image, commit.getBackup().getSlotCount(), prefix)).build();
  }

  private StorageException missing(String key) {
    return StorageException.broken("object " + key + " is missing from object store " + blocks.location()
        + "; all nodes must use the same object store");
  }

  /** The newest table descriptor up to a time. */
  ByteString descriptor(Backup backup, long atMs) throws StorageException {
    return read(
        backup.getDescriptorsList().stream().filter(each -> each.getTimeMs() <= atMs).toList().getLast());
  }

  private ByteString read(DescriptorRef descriptor) throws StorageException {
    try (Spool content = blocks.newSpool()) {
      blocks.read(Block.BACKUP, descriptor.getBlock(), Access.VERIFY, content);
      return ByteString.copyFrom(content.content());
    }
  }

  /** A backup of a series skips the bytes that an earlier attempt has verified. */
  void verify(Backup backup, long verifiedBytes, Progress progress) throws StorageException {
    for (DescriptorRef descriptor : backup.getDescriptorsList()) {
      read(descriptor);
    }
    Optional<SeriesManifest> copied = BackupStore.seriesManifest(blocks, backup.getManifest());
    if (copied.isPresent()) {
      new Series(blocks, backup.getSeries()).verify(copied.get().getContents(), verifiedBytes, progress);
      return;
    }
    Image image = blocks.readManifest(backup.getManifest()).getImage();
    progress.expect(image.getRawBytes());
    Images.verify(blocks, image, progress::advance);
  }

  /** Uploads an object of one block. */
  static BlockRef upload(BlockStore blocks, Block type, ByteBuffer content, String key)
      throws StorageException {
    try (Spool stored = blocks.newSpool()) {
      BlockRef block = blocks.encode(type, content, key, stored);
      blocks.upload(key, stored.content());
      return block;
    }
  }

  /** A new table's epochs start again. The index must continue, because collection ids derive from it. */
  static SlotCheckpoint inFirstEpoch(SlotCheckpoint slot) {
    Position position = new Position(1, slot.getIndex());
    return Checkpoints.encode(slot.getSlot(),
        new SlotSummary(position, slot.getDigest(), History.since(position), slot.getKeys()));
  }

  static Map<Integer, SlotCheckpoint> bySlot(List<SlotCheckpoint> slots) {
    Map<Integer, SlotCheckpoint> bySlot = new TreeMap<>();
    slots.forEach(slot -> bySlot.put(slot.getSlot(), slot));
    return bySlot;
  }
}
