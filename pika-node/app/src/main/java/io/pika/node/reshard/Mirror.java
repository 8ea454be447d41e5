package io.pika.node.reshard;

import static java.util.Objects.requireNonNull;

import io.pika.core.bytes.Bytes;
import io.pika.node.load.LoadStep;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.storage.TableReads.Row;
import io.pika.node.storage.format.ChangeRows;
import io.pika.node.store.collection.DocumentIndexer;
import io.pika.node.store.transfer.StoredRows;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Keeps the target equal to the source up to a {@link Checkpoint}, and advances that in two directions: over more keys, and along the log.
 * Alternating them means that no snapshot is held for long (as in Vitess's VReplication). For one thread.
 */
final class Mirror {
  private static final long MAX_DIRTY_BYTES = 8 << 20;
  /** Keys in one request to a slot with indexes. A new document appends to few posting blocks, but a changed one can rewrite a megabyte. */
  private static final int NEW_DOCUMENTS = 256;
  private static final int CHANGED_DOCUMENTS = 32;

  /** Reads the {@link ChangeRows} of the source, with its elements. */
  interface Log {
    List<Row> read(ChangeRows.Position from, long end) throws StorageException;
  }

  /** The table that is copied. */
  record Source(int slots, ToIntFunction<byte[]> slotOf, TableReads reads, Log log) {}

  private final Source source;
  private final TargetSlots target;
  private volatile Checkpoint checkpoint;
  private boolean indexed;

  Mirror(Source source, TargetSlots target, Checkpoint checkpoint) {
    this.source = source;
    this.target = target;
    this.checkpoint = checkpoint;
  }

  /** Any thread. */
  Checkpoint checkpoint() {
    return checkpoint;
  }

  Snapshot snapshot() {
    return new Snapshot(source.reads, checkpoint.offset());
  }

  boolean hasAllKeys() {
    return checkpoint.slot() == source.slots;
  }

  /** The slot of the empty key decides the index definitions. */
  int catalogSlot() {
    return source.slotOf.applyAsInt(new byte[0]);
  }

  /** Empties the target, and gives it the source's index definitions as of an offset. The store then indexes each key as it arrives. */
  void restart(long offset) throws StorageException {
    target.add(0, LoadStep.CHECKPOINT, new byte[0]);
    target.drain();
    checkpoint = Checkpoint.start(checkpoint.walRecovery(), offset);
    target.addToAll(LoadStep.CLEAR);
    snapshot().elements(catalogSlot(), DocumentIndexer.CATALOG, Snapshot.NO_BOUND, Snapshot.NO_BOUND,
        (name, value) -> target.addToAll(LoadStep.PUT_ROW, LoadStep.Part.CATALOG.encode(), name, value));
    target.drain();
    findIndexes(offset);
  }

  /** The first {@link #catchUp} from a stored checkpoint, whose offset may have left the retention window. */
  boolean resume(long end, Runnable pace) throws StorageException {
    findIndexes(end);
    return catchUp(end, pace);
  }

  private void findIndexes(long offset) throws StorageException {
    indexed = false;
    new Snapshot(source.reads, offset).elements(catalogSlot(), DocumentIndexer.CATALOG, Snapshot.NO_BOUND,
        Snapshot.NO_BOUND,
        (_, _) -> indexed = true);
  }

  /** Copies the next keys, until about this many bytes are sent. */
  void copyKeys(long bytes, Runnable pace) throws StorageException {
    target.limitKeys(indexed ? NEW_DOCUMENTS : TargetSlots.MAX_KEYS);
    KeyCopier copier = new KeyCopier(snapshot(), target, pace);
    long enough = target.sentBytes() + bytes;
    while (!hasAllKeys() && target.sentBytes() < enough) {
      int slot = checkpoint.slot();
      byte[] next = copier.source().entries(slot, checkpoint.nextKey().array(),
          (key, entry) -> copier.copy(slot, key, entry));
      checkpoint = next == null
          ? checkpoint.upTo(slot + 1, Bytes.EMPTY)
          : checkpoint.upTo(slot, Bytes.of(next));
    }
    target.drain();
  }

  /** Applies the log up to a committed end. Returns false if the copy needs a {@link #restart} instead. */
  boolean catchUp(long end, Runnable pace) throws StorageException {
    target.limitKeys(indexed ? CHANGED_DOCUMENTS : TargetSlots.MAX_KEYS);
    KeyCopier copier = new KeyCopier(new Snapshot(source.reads, end), target, pace);
    DirtyKeys dirty = new DirtyKeys();
    ChangeRows.RecordRow record = new ChangeRows.RecordRow(new ChangeRows.Position(checkpoint.offset(), 0), 0,
        0);
    while (record.position().offset() < end) {
      for (Row row : source.log.read(record.position(), end)) {
        pace.run();
        if (row.key()[0] != ChangeRows.RECORD) {
          if (!dirty.add(record.slot(), row)) {
            return false;
          }
          continue;
        }
        record = ChangeRows.RecordRow.decode(row.key());
        // Only a whole record says to which key an element belongs.
        if (dirty.bytes() > MAX_DIRTY_BYTES && record.position().skip() == 0) {
          apply(copier, dirty);
          dirty = new DirtyKeys();
        } else if (dirty.bytes() > 2 * MAX_DIRTY_BYTES) {
          apply(copier, dirty.takeWholeKeys());
        }
      }
    }
    apply(copier, dirty);
    checkpoint = checkpoint.at(end);
    return true;
  }

  private void apply(KeyCopier copier, DirtyKeys dirty) throws StorageException {
    copier.copyChanges(dirty, checkpoint);
    for (byte[] key : target.drain().stream().map(Bytes::of).distinct().map(Bytes::array).toList()) {
      int slot = source.slotOf.applyAsInt(key);
      copier.source().lookUp(slot, List.of(StoredRows.entryKey(key)), Integer.MAX_VALUE,
          (_, entry) -> copier.copy(slot, key, entry));
    }
    target.drain();
  }

  /**
   * Reads both tables in full and at the same time, and throws unless they are equal. The snapshot must include every step that was sent.
   *
   * @param onKey thread-safe
   * @param paces gives the calling thread its own pace
   */
  void verify(Snapshot copy, Runnable onKey, Supplier<Runnable> paces)
      throws StorageException, InterruptedException {
    TableDigest expected;
    TableDigest found;
    AtomicBoolean ended = new AtomicBoolean();
    try (ExecutorService other = Executors
        .newSingleThreadExecutor(Thread.ofPlatform().daemon().name("reshard-verify").factory())) {
      try {
        Future<TableDigest> ofCopy = other.submit(() -> digestOfCopy(copy, onKey, until(ended, paces.get())));
        expected = digestOfSource(onKey, paces.get());
        found = ofCopy.get();
      } finally {
        ended.set(true);
      }
    } catch (ExecutionException failed) {
      switch (requireNonNull(failed.getCause())) {
        case StorageException storage -> throw storage;
        case RuntimeException refusedOrBug -> throw refusedOrBug;
        case Throwable other -> throw new IllegalStateException(other);
      }
    }
    int slot = found.mismatch(expected);
    if (slot >= 0) {
      throw StorageException
          .broken("verification failed: slot " + slot + " of the copy differs from the table");
    }
    checkpoint = checkpoint.asVerified();
  }

  private static Runnable until(AtomicBoolean ended, Runnable pace) {
    return () -> {
      if (ended.get()) {
        throw new CancellationException();
      }
      pace.run();
    };
  }

  private TableDigest digestOfSource(Runnable onKey, Runnable pace) throws StorageException {
    TableDigest digest = new TableDigest(snapshot(), target.count(), onKey, pace);
    digest.addCatalog(catalogSlot(), 0, target.count());
    for (int slot = 0; slot < source.slots; slot++) {
      digest.addKeys(slot, target::slotOf);
    }
    return digest;
  }

  private TableDigest digestOfCopy(Snapshot copy, Runnable onKey, Runnable pace) throws StorageException {
    TableDigest digest = new TableDigest(copy, target.count(), onKey, pace);
    for (int slot = 0; slot < target.count(); slot++) {
      int own = slot;
      digest.addCatalog(slot, slot, slot + 1);
      digest.addKeys(slot, _ -> own);
    }
    return digest;
  }

  /** Lets a later attempt continue from here. */
  void save() {
    target.add(0, LoadStep.CHECKPOINT, checkpoint.encode());
    target.drain();
  }
}
