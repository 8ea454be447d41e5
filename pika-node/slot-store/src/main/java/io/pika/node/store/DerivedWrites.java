package io.pika.node.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.FeatureLevel;
import io.pika.node.store.api.Entry;
import io.pika.node.store.collection.DocumentIndexer;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotState;
import io.pika.node.store.undo.ChangedKeys;
import java.util.Arrays;
import java.util.List;

/**
 * Adds what follows from a command's writes to its record: index rows, through the {@link DocumentIndexer}, and entries for the change feed.
 * A slot without indexes reads its catalog once per epoch.
 */
record DerivedWrites(Batch batch, SlotView view) {
  /** While a backfill has work left, this name is due in the expiry index. So every later leader resumes it. */
  private static final byte[] BACKFILL = "\0pika:index-backfill".getBytes(UTF_8);

  boolean hasIndexes() {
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
    return usual > DocumentIndexer.DELETES_PER_RECORD && hasIndexes()
        ? DocumentIndexer.DELETES_PER_RECORD
        : usual;
  }

  /** Forgets what is known of the catalog, now and if the change is rolled back. */
  void catalogChanged() {
    Runnable forget = () -> view.state().unindexedAt(SlotState.NEVER);
    forget.run();
    batch.onUndo(forget);
  }

  /** Notes an entry that the command has looked up. */
  void open(byte[] key, byte[] entry) {
    ChangedKeys tracked = entry[0] == Entry.HASH ? view.documentsIfIndexed(entry) : null;
    if (tracked != null) {
      tracked.found(key, entry);
    }
    if (batch.mayMiss()) {
      view.elementWrites.open(key, entry);
    }
  }

  /** At a savepoint, and at the end of a command. */
  void flush() {
    if (view.documents != null) {
      List<Bytes> changedKeys = view.documents.take();
      if (!changedKeys.isEmpty() && hasIndexes()) {
        requireNonNull(batch.store.indexer).update(view, changedKeys);
      }
      view.documents = null;
    }
    List<byte[]> unlogged = view.elementWrites.take();
    if (!unlogged.isEmpty() && batch.featureLevel() >= FeatureLevel.SAFEGUARDS) {
      batch.unlimited(() -> unlogged.forEach(this::logEntry));
    }
  }

  private void logEntry(byte[] key) {
    byte[] entry = view.read(key);
    if (entry != null && Layout.hasSeparateRows(entry)) {
      view.replaceEntry(key, entry.clone());
    }
  }

  /** Notes a write of elements. No client watches index rows. */
  void touch(long collection) {
    if (collection == DocumentIndexer.CATALOG) {
      catalogChanged();
    } else if (view.documents != null) {
      view.documents.changed(collection);
    }
    if (collection >= DocumentIndexer.RESERVED_COLLECTIONS) {
      view.state().touch(collection);
      view.elementWrites.elementWritten(collection);
    }
    if (view.changes != null) {
      view.changes.changed(collection);
    }
    if (view.accesses != null) {
      view.accesses.written();
    }
  }

  static boolean isBackfill(byte[] listing) {
    return Arrays.equals(Layout.userKeyOfExpiry(listing), BACKFILL);
  }

  boolean isBackfillRequested() {
    DocumentIndexer indexer = batch.store.indexer;
    return indexer != null && indexer.isBackfillRequested(view);
  }

  /** Runs one step, and schedules the next if there is one. */
  void backfill() {
    if (hasIndexes() && requireNonNull(batch.store.indexer).backfill(view)) {
      batch.put(view.state(), view.newListing(BACKFILL, view.nowMs()), Cleanups.CLEANUP_ONLY);
    }
  }
}
