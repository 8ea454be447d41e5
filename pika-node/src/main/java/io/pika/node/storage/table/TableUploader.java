package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Delta;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.LayerMerge;
import io.pika.node.storage.image.SortedChanges;
import io.pika.node.wal.Wal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything that changes a table's objects or trims its WAL. One thread at a time; any call may be repeated after a failure. A fold
 * writes its packs on another thread, so that uploads continue meanwhile, and is published here.
 */
public final class TableUploader {
  /** These two bound one call, so that tables take turns. */
  private static final int MAX_DELTAS_PER_CALL = 8;
  private static final int MAX_DELETES_PER_CALL = 64;

  private record Fold(Manifest source, Future<Image> image) {}

  private interface Staging<T> {
    T upload(Supplier<String> names) throws StorageException;
  }

  private final StoredTable table;
  private final ManifestPublisher publisher;
  private final Executor folds;
  private Deque<ObjectName> garbage = new ArrayDeque<>(0);
  private @Nullable Fold fold;
  private @Nullable StorageException foldError;

  public TableUploader(StoredTable table, Executor folds) {
    this.table = table;
    this.publisher = new ManifestPublisher(table);
    this.folds = folds;
  }

  /** Uploads committed records, publishes them and trims the WAL. Returns the offset at which the WAL now starts. */
  public long upload() throws StorageException {
    Manifest base = publisher.current();
    Wal.Extent extent = table.log.extent();
    table.checkWalReaches(base, extent);
    if (base.getWalEnd() < extent.start()) {
      publisher.reset();
      base = publisher.current();
    }
    if (foldError != null && foldError.kind() == StorageException.Kind.BROKEN) {
      return extent.start();
    }
    if (base.getWalEnd() < extent.end()) {
      Manifest source = base;
      publish(stage(() -> ObjectName.newDelta(table.storage, source.getNumber() + 1),
          names -> uploadDeltas(source, extent.end(), names)));
    }
    long uploaded = publisher.current().getWalEnd();
    if (uploaded == extent.start() || table.walReaders.get() > 0) {
      return extent.start();
    }
    table.log.trim(uploaded);
    return uploaded;
  }

  private Manifest.Builder uploadDeltas(Manifest base, long walEnd, Supplier<String> names)
      throws StorageException {
    Manifest.Builder draft = base.toBuilder();
    RecordChain chain = new RecordChain(base.getTable(), base.getSlotsList());
    TableLog.Reader reader = table.log.read(base.getWalEnd(), walEnd);
    for (int i = 0; i < MAX_DELTAS_PER_CALL && reader.hasNext(); i++) {
      try (Spool records = table.blocks.newSpool(); Spool object = table.blocks.newSpool()) {
        reader.next(records);
        chain.extend(records.content(), "the WAL");
        BlockRef block = Block.DELTA.encode(records.content(), names.get(), object);
        table.checkNotRetired();
        table.blocks.upload(block.getObject(), object.content());
        draft.addDeltas(Delta.newBuilder().setBlock(block).setWalStart(draft.getWalEnd())
            .setWalEnd(reader.offset()).setTimeMs(chain.timeMs()));
        draft.setWalEnd(reader.offset());
      }
    }
    return draft.setTimeMs(chain.timeMs()).clearSlots().addAllSlots(chain.checkpoints());
  }

  /** Uploads objects for a later manifest. Deletes them if that fails, so that endless retries do not fill the store. */
  private <T> T stage(Supplier<String> newName, Staging<T> staging) throws StorageException {
    List<String> names = new ArrayList<>();
    try {
      return staging.upload(() -> {
        names.add(newName.get());
        return names.getLast();
      });
    } catch (StorageException | RuntimeException failure) {
      try {
        for (String name : names) {
          table.blocks.delete(name);
        }
      } catch (StorageException e) {
        failure.addSuppressed(e);
      }
      throw failure;
    }
  }

  private void publish(Manifest.Builder draft) throws StorageException {
    garbage = new ArrayDeque<>(publisher.publish(draft));
    if (fold != null) {
      long foldedFrom = fold.source().getNumber();
      garbage.removeIf(name -> !name.isManifest() && name.number() > foldedFrom);
    }
  }

  /** Whether {@link #maintain} has work although nothing new was uploaded. */
  public boolean needsMaintenance(FoldPolicy policy) {
    if (!garbage.isEmpty() && table.loads.get() == 0) {
      return true;
    }
    return fold != null
        ? fold.image().isDone()
        : foldError != null || (policy == FoldPolicy.SUSPENDED && publisher.isOpen());
  }

  public boolean isFolding() { return fold != null && !fold.image().isDone(); }

  /** Why the last fold failed, until one succeeds. If it found damage, uploads and trims pause. */
  public Optional<StorageException> foldError() {
    return Optional.ofNullable(foldError);
  }

  /** Publishes a finished fold, starts the next one if it is due, and deletes superseded objects. */
  public void maintain(FoldPolicy policy) throws StorageException {
    if (fold != null && fold.image().isDone()) {
      finishFold(fold);
    }
    Manifest current = publisher.current();
    if (fold == null && (foldError != null || policy.isDue(current))) {
      FutureTask<Image> image = new FutureTask<>(
          () -> stage(() -> ObjectName.newPack(table.storage, current.getNumber() + 1),
              names -> writeImage(current, names)));
      folds.execute(image);
      fold = new Fold(current, image);
    }
    if (table.loads.get() == 0) {
      deleteGarbage();
    }
    if (policy == FoldPolicy.SUSPENDED && fold == null) {
      publisher.reset();
    }
  }

  private Image writeImage(Manifest source, Supplier<String> names) throws StorageException {
    Image image;
    try (SortedChanges changes = new SortedChanges(table.blocks)) {
      table.readDeltas(source, changes);
      image = Images.fold(table.blocks, source, changes, names).applyTo(source.getImage());
    }
    Optional<LayerMerge> merge;
    while ((merge = FoldPolicy.SUSPENDED.nextMerge(image, List.of())).isPresent()) {
      image = merge.get().run(table.blocks, names, table::checkNotRetired).applyTo(image);
    }
    return image;
  }

  private void finishFold(Fold finished) throws StorageException {
    boolean failed = finished.image().state() == Future.State.FAILED;
    if (failed) {
      // Another server may have superseded the objects that the fold missed.
      publisher.reset();
    }
    Manifest current = publisher.current();
    fold = null;
    foldError = null;
    if (publisher.wasInterruptedSince(finished.source())) {
      return;
    }
    if (failed) {
      foldError = StorageException.from(finished.image().exceptionNow());
      throw foldError;
    }
    Image image = finished.image().resultNow();
    publish(current.toBuilder().setImage(image).clearDeltas()
        .addAllDeltas(current.getDeltasList().stream()
            .filter(delta -> delta.getWalStart() >= image.getWalEnd()).toList()));
  }

  private void deleteGarbage() throws StorageException {
    for (int i = 0; i < MAX_DELETES_PER_CALL && !garbage.isEmpty(); i++) {
      table.blocks.delete(garbage.element().key());
      garbage.remove();
    }
  }

  /** Deletes some objects of a dropped table, and returns true when none is left. No fold may be running. */
  public boolean drop() throws StorageException {
    if (garbage.isEmpty()) {
      garbage.addAll(table.list());
    }
    boolean empty = garbage.isEmpty();
    deleteGarbage();
    return empty;
  }
}
