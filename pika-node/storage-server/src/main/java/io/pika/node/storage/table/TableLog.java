package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.encryption.WalRecords;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** One table's part of the WAL. */
final class TableLog {
  private final Wal wal;
  private final int table;
  private final BlockStore blocks;

  TableLog(Wal wal, int table, BlockStore blocks) {
    this.blocks = blocks;
    this.wal = wal;
    this.table = table;
  }

  Wal.Extent extent() throws StorageException {
    try {
      return wal.extent(table);
    } catch (WalException e) {
      throw StorageException.of(e);
    }
  }

  void trim(long offset) throws StorageException {
    try {
      wal.trim(table, offset);
    } catch (WalException e) {
      throw StorageException.of(e);
    }
  }

  /** Makes the log of a new table start where its manifest ends. */
  void seed(Manifest manifest) throws StorageException {
    try {
      wal.seed(table, manifest.getWalEnd(), slotEnds(manifest));
    } catch (WalException e) {
      throw e.kind() == WalException.Kind.OUT_OF_ORDER
          ? StorageException.broken(String.valueOf(e.getMessage()))
          : StorageException.of(e);
    }
  }

  Optional<Wal.Extent> awaitingResume() throws StorageException {
    try {
      return wal.awaitingResume(table);
    } catch (WalException e) {
      throw StorageException.of(e);
    }
  }

  void resume(int recovery, Manifest head, long fencedEpoch) throws StorageException {
    try {
      wal.resume(table, new Wal.Resumption(recovery, head.getWalEnd(), slotEnds(head), fencedEpoch));
    } catch (WalException e) {
      throw StorageException.of(e);
    }
  }

  private static List<Wal.SlotEnd> slotEnds(Manifest manifest) {
    return manifest.getSlotsList().stream().filter(slot -> slot.getIndex() > 0)
        .map(slot -> new Wal.SlotEnd(slot.getSlot(), slot.getIndex(), slot.getDigest())).toList();
  }

  /** Both offsets are committed record boundaries. */
  WalRecords read(long from, long to) {
    return new WalRecords(new WalRecords.Source(wal, table, blocks.keys(), blocks::newSpool), from, to,
        ByteBuffer.allocate(0));
  }
}
