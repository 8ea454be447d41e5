package io.pika.node.reshard;

import io.pika.node.hash.MurmurHash64;
import io.pika.node.storage.StorageException;
import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Entry;
import io.pika.node.store.collection.DocumentIndexer;
import io.pika.node.store.transfer.StoredRows;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.ToIntFunction;

/**
 * Checksums of a table's keys, types, values, expiry times and index definitions, one for each slot of the target. They are sums, so they do
 * not depend on the slots in which the keys were found, nor on collection ids. For one thread.
 */
final class TableDigest {
  private final Snapshot table;
  private final long[] sums;
  private final Runnable onKey;
  private final Runnable pace;
  private long hash;

  /** The second callback runs for every key and row, and may pause or throw. */
  TableDigest(Snapshot table, int targetSlots, Runnable onKey, Runnable pace) {
    this.table = table;
    this.sums = new long[targetSlots];
    this.onKey = onKey;
    this.pace = pace;
  }

  /** Adds each key of a slot to the checksum that the function chooses. */
  void addKeys(int slot, ToIntFunction<byte[]> targetSlot) throws StorageException {
    for (byte[] next = Snapshot.NO_BOUND; next != null;) {
      next = table.entries(slot, next, (key, entry) -> {
        hash = 0;
        mix(key);
        mixValue(slot, entry);
        sums[targetSlot.applyAsInt(key)] += hash;
        onKey.run();
      });
    }
  }

  /** Adds a slot's index definitions to the checksums from {@code from} up to, but without, {@code to}. */
  void addCatalog(int slot, int from, int to) throws StorageException {
    hash = 0;
    mixRows(slot, DocumentIndexer.CATALOG);
    for (int i = from; i < to; i++) {
      sums[i] += hash;
    }
  }

  /** The first slot whose checksums differ; -1 if there is none. */
  int mismatch(TableDigest other) {
    return Arrays.mismatch(sums, other.sums);
  }

  private void mixValue(int slot, byte[] stored) throws StorageException {
    Entry entry = StoredRows.decode(stored);
    mix(ByteBuffer.allocate(1 + Long.BYTES).put(entry.type()).putLong(entry.expireAtMs()).array());
    if (!entry.isCollection()) {
      mix(entry.value());
      return;
    }
    CollectionHead head = entry.head();
    mix(ByteBuffer.allocate(Long.BYTES).putLong(head.size()).array());
    mix(head.own());
    try (ElementWalk packed = StoredRows.packedElements(stored)) {
      if (packed == null) {
        mixRows(slot, head.id());
      }
      while (packed != null && packed.next()) {
        mix(packed.name());
        mix(packed.value());
      }
    }
    if (head.cleanup() instanceof Cleanup.ExpiringFields fields) {
      mix(new Cleanup.ExpiringFields(fields.dueMs(), fields.latestMs(), fields.count(), 0).encode());
      mixRows(slot, fields.index());
    } else if (head.cleanup() instanceof Cleanup.StaleMembers members) {
      mix(members.encode());
    }
  }

  private void mixRows(int slot, long collection) throws StorageException {
    table.elements(slot, collection, Snapshot.NO_BOUND, Snapshot.NO_BOUND, (name, value) -> {
      mix(name);
      mix(value);
    });
  }

  private void mix(byte[] bytes) {
    pace.run();
    hash = MurmurHash64.of(bytes, hash + 1);
  }
}
