package io.pika.node.store;

import io.pika.node.log.LogException;
import io.pika.node.log.RecordBuffer;
import io.pika.node.store.engine.EngineBatch;
import io.pika.node.store.engine.EngineRange;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.StripedLocks;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Deletes tables. A drop is a record of the log, with which the table's effects in memory go. RocksDB keeps the position of that record in the same batch as the
 * range delete: records of the id from before it are never applied again, and those after it start from nothing.
 */
final class TableDrops {
  /** Blob files matter to a drop when they exceed one in so many bytes of the store. */
  private static final int BLOB_SHARE = 10;

  private final Store store;
  /** Tables whose drop is in the log, up to that position, and not yet done below. Changed under the lock of rounds. */
  private final Map<Integer, Long> underWay = new ConcurrentHashMap<>();

  TableDrops(Store store) {
    this.store = store;
  }

  /** Then nobody may look. Any thread. */
  boolean isUnderWay(int table) {
    return !underWay.isEmpty() && underWay.containsKey(table);
  }

  Set<Integer> underWay() {
    return underWay.keySet();
  }

  /** Under the lock of rounds. */
  void drop(int table) throws LogException {
    if (!isUnderWay(table)) {
      log(table);
    }
    finish();
  }

  private void log(int table) throws LogException {
    RecordBuffer record = new RecordBuffer();
    record.dropTable(table, store.nowMs());
    int[] stripes = WorkingSet.isNeeded(store) ? attachedStripes(table) : StripedLocks.stripesOf(table);
    store.locks().lockAll(stripes);
    try {
      underWay.put(table, store.log().append(record));
      store.forgetTable(table);
    } finally {
      store.locks().unlock(stripes);
    }
  }

  /** A remote store refuses the slots that it has not loaded. Their locks may be those of another tenant's long command. */
  private int[] attachedStripes(int table) {
    return store.slots().loadedSlots(table).map(slot -> store.locks().stripe(table, slot)).distinct().sorted()
        .toArray();
  }

  /** Under the lock of rounds, and before each round: recovery must not be told to begin behind effects that went with a drop which then failed. */
  void finish() throws LogException {
    for (Map.Entry<Integer, Long> drop : underWay.entrySet()) {
      int table = drop.getKey();
      store.snapshots().closeOf(table);
      store.images().closeOf(table);
      store.log().sync();
      erase(table, drop.getValue());
      underWay.remove(table);
    }
  }

  /**
   * Deletes a table's range, and writes down which of the log's records that ends. That is durable before any file goes:
   * after a crash between them the log's records would continue slots which RocksDB no longer has.
   */
  void erase(int table, long position) {
    EngineRange range = new EngineRange(Layout.tableFrom(table), Layout.tableFrom(table + 1));
    mark(table, range, position);
    store.reclaimer().forget(table);
    long bytes = store.engine().maintenance().fileBytes(range);
    if (store.engine().maintenance().blobBytes() > store.engine().maintenance().fileBytes() / BLOB_SHARE) {
      // Only a compaction tells RocksDB which blobs are garbage. Deleting the files would leak them.
      store.reclaimer().droppedWithBlobs(table, bytes);
    } else if (bytes > 0) {
      store.engine().maintenance().deleteFiles(range.from(), range.to());
      // A compaction may have moved the mark into one of these, and files at the table's ends stay.
      mark(table, range, position);
    }
    store.compactor().offer(List.of(range));
  }

  private void mark(int table, EngineRange range, long position) {
    try (EngineBatch batch = store.engine().newBatch()) {
      batch.deleteRange(range.from(), range.to());
      batch.put(Layout.dropped(table), Layout.position(position));
      Replay.name(store.engine(), batch, position);
      batch.commit();
    }
    store.engine().flush();
  }
}
