package io.pika.node.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.collection.DocumentIndexer;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotState;
import java.util.Arrays;
import java.util.List;

/** Connects a slot's running command to the {@link DocumentIndexer}. A slot without indexes reads its catalog once per epoch. */
record SlotIndexes(Batch batch, SlotView view) {
  /** While a backfill has work left, this name is due in the expiry index. So every later leader resumes it. */
  private static final byte[] BACKFILL = "\0pika:index-backfill".getBytes(UTF_8);

  boolean exist() {
    SlotState slot = view.state();
    DocumentIndexer indexer = batch.store.indexer;
    if (indexer == null || !slot.mayBeIndexed(batch.epoch)) {
      return false;
    }
    if (indexer.hasIndexes(view)) {
      return true;
    }
    slot.unindexedAt(batch.epoch);
    return false;
  }

  int deletesPerRecord(int usual) {
    return usual > DocumentIndexer.DELETES_PER_RECORD && exist() ? DocumentIndexer.DELETES_PER_RECORD : usual;
  }

  /** Forgets what is known of the catalog, now and if the change is rolled back. */
  void catalogChanged() {
    Runnable forget = () -> view.state().unindexedAt(SlotState.NEVER);
    forget.run();
    batch.onUndo(forget);
  }

  void update(List<Bytes> changedKeys) {
    if (!changedKeys.isEmpty() && exist()) {
      requireNonNull(batch.store.indexer).update(view, changedKeys);
    }
  }

  /** Notes a write of elements. Returns false for index rows, which no client watches or tracks. */
  boolean touch(long collection) {
    if (collection == DocumentIndexer.CATALOG) {
      catalogChanged();
    } else if (view.documents != null) {
      view.documents.changed(collection);
    }
    return collection >= DocumentIndexer.RESERVED_COLLECTIONS;
  }

  static boolean isBackfill(byte[] listing) {
    return Arrays.equals(Layout.userKeyOfExpiry(listing), BACKFILL);
  }

  /** Runs one step, and schedules the next if there is one. */
  void backfill() {
    if (exist() && requireNonNull(batch.store.indexer).backfill(view)) {
      batch.put(view.state(), view.newListing(BACKFILL, view.nowMs()), Cleanups.CLEANUP_ONLY);
    }
  }
}
