package io.pika.node.backup;

import io.pika.core.rpc.BackupProto.ScanCheckpoint;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import java.util.List;
import java.util.Locale;

/**
 * How far the attempts of one scan have come. Checkpoints hold a key, so they are encrypted like the table. Each is complete in itself, so
 * attempts may overlap. They are deleted with their pending backup.
 */
final class ScanCheckpoints {
  private final BlockStore blocks;
  private final Catalog catalog;
  private final String pendingId;
  private final String directory;

  ScanCheckpoints(BlockStore blocks, Catalog catalog, String pendingId, String scan) {
    this.blocks = blocks;
    this.catalog = catalog;
    this.pendingId = pendingId;
    directory = new BackupPrefix(pendingId).image() + scan + "/";
  }

  /** The default instance if there is none. */
  ScanCheckpoint latest() throws StorageException {
    List<String> keys = blocks.listKeys(directory);
    return keys.isEmpty()
        ? ScanCheckpoint.getDefaultInstance()
        : blocks.readMessage(Block.BACKUP, keys.getLast(), ScanCheckpoint.parser());
  }

  void save(ScanCheckpoint checkpoint) throws StorageException {
    catalog.markPending(pendingId);
    blocks.putMessage(Block.BACKUP,
        String.format(Locale.ROOT, "%s%019d.checkpoint", directory, checkpoint.getBytes()), checkpoint);
  }
}
