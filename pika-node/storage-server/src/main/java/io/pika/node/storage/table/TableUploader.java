package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Delta;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.ManifestOrBuilder;
import io.pika.node.encryption.WalRecords;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.history.GarbageCollector;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.tree.Partitioning;
import io.pika.node.wal.Wal;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Everything that changes a table's objects or trims its WAL. One thread at a time; any call may be repeated after a failure. */
public final class TableUploader {
  /** Bounds one call, so that tables take turns. */
  private static final int MAX_DELTAS_PER_CALL = 4;

  /** Separate, so that neither a merge nor a collection delays a fold or an upload. */
  public record Executors(Executor folds, Executor merges, Executor collections) {
    /** Collects on the uploader's thread. */
    public Executors(Executor folds, Executor merges) {
      this(folds, merges, Runnable::run);
    }
  }

  private final StoredTable table;
  private final ManifestPublisher publisher;
  private final ImageJobs jobs;
  private final Retention retention;
  private boolean stalled;
  /** Whether the table would fold or merge if it were resting. */
  private boolean mergesAtRest;
  /** Whether it has a layer to partition once the feature level allows that. */
  private boolean convertsLater;
  private final Partitioning sizes;
  private long liveBytes;
  private long foldedBytes;
  private long unfoldedEnd;

  public TableUploader(StoredTable table, Executors executors) {
    this(table, executors, new LayerWork(Partitioning.DEFAULT));
  }

  public TableUploader(StoredTable table, Executors executors, LayerWork work) {
    this.table = table;
    this.sizes = work.sizes();
    this.publisher = new ManifestPublisher(table);
    this.jobs = new ImageJobs(table, publisher, executors, work);
    this.retention = new Retention(table, publisher, jobs, executors.collections());
  }

  /**
   * Lets the table's log continue after a recovery of its WAL group, if it still waits for that. Must precede all other work.
   *
   * @param fencedEpoch see {@link Wal.Resumption}
   */
  public void resume(int recovery, long fencedEpoch) throws StorageException {
    Optional<Wal.Extent> waiting = table.log.awaitingResume();
    if (waiting.isEmpty()) {
      return;
    }
    Manifest head = table.readHeadReaching(waiting.get());
    boolean hadWriter = fencedEpoch > 1;
    if (hadWriter) {
      // Takes the next manifest number from an upload that read the lost log and is still in flight.
      ManifestPublisher fence = new ManifestPublisher(table);
      fence.checkGeneration(head);
      fence.publish(head.toBuilder());
    }
    table.log.resume(recovery, head, fencedEpoch);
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
    if (jobs.error().filter(error -> error.kind() == StorageException.Kind.BROKEN).isPresent()) {
      return extent.start();
    }
    if (base.getWalEnd() < extent.end() && !isTailFull(base)) {
      Manifest source = base;
      publisher
          .publish(Staging.run(table.blocks, () -> ObjectName.newDelta(table.storage, source.getNumber() + 1),
              names -> uploadDeltas(source, extent.end(), names)));
    }
    long uploaded = publisher.current().getWalEnd();
    if (uploaded == extent.start()) {
      return extent.start();
    }
    table.log.trim(uploaded);
    return uploaded;
  }

  private Manifest.Builder uploadDeltas(Manifest base, long walEnd, Supplier<String> names)
      throws StorageException {
    Manifest.Builder draft = base.toBuilder().setStagingFrom(jobs.stagingFrom());
    RecordChain chain = new RecordChain(base.getSlotsList());
    WalRecords reader = table.log.read(base.getWalEnd(), walEnd);
    for (int i = 0; i < MAX_DELTAS_PER_CALL && reader.hasNext() && !isTailFull(draft); i++) {
      try (Spool records = table.blocks.newSpool(); Spool object = table.blocks.newSpool()) {
        reader.next(records);
        chain.extend(records.content(), "the WAL");
        BlockRef block = table.blocks.encode(Block.DELTA, records.content(), names.get(), object);
        table.checkNotRetired();
        table.blocks.upload(block.getObject(), object.content());
        // Times never decrease along the log, even if a clock does.
        draft.setTimeMs(Math.max(draft.getTimeMs(), chain.timeMs()));
        draft.addDeltas(Delta.newBuilder().setBlock(block).setWalStart(draft.getWalEnd())
            .setWalEnd(reader.offset()).setTimeMs(draft.getTimeMs()));
        draft.setWalEnd(reader.offset());
      }
    }
    return draft.clearSlots().addAllSlots(chain.checkpoints());
  }

  private static boolean isTailFull(ManifestOrBuilder manifest) {
    return manifest.getWalEnd() - manifest.getImage().getWalEnd() >= FoldPolicy.MAX_TAIL_BYTES;
  }

  /** Whether uploads wait for a fold or merge. The WAL then grows until its limit slows the writer. */
  public boolean isStalled() {
    return stalled && !jobs.isEmpty();
  }

  /** Whether {@link #maintain} has work although nothing new was uploaded. Makes no request. */
  public boolean needsMaintenance(FoldPolicy policy, long windowStartMs) {
    return jobs.needsAttention() || retention.isDue(windowStartMs)
        || (policy == FoldPolicy.RESTING && mergesAtRest) || (convertsLater && table.blocks.writesSections())
        || (policy == FoldPolicy.SUSPENDED && jobs.isEmpty() && !retention.isCollecting()
            && publisher.isOpen());
  }

  /** As of the last {@link #maintain}: the live data of the image and all deltas, before compression. */
  public long liveBytes() {
    return liveBytes;
  }

  /** The part of {@link #liveBytes} that is not log. */
  public long foldedBytes() {
    return foldedBytes;
  }

  /** As of the last {@link #maintain}: the WAL offset at which the deltas end; 0 if there are none. */
  public long unfoldedEnd() {
    return unfoldedEnd;
  }

  /** The time of the history that expires next, as far as {@link #maintain} has read it. Makes no request. */
  public OptionalLong oldestHistoryMs() {
    return retention.oldestTimeMs();
  }

  /** Whether its folds and merges must not yield to clients. Any thread. */
  public boolean hasUrgentJobs() {
    return jobs.areUrgent();
  }

  /** Whether a fold, a merge or a collection is running on another thread. */
  public boolean isFolding() {
    return jobs.isRunning() || retention.isCollecting();
  }

  /** Why the last fold or merge failed, until one succeeds. If it found damage, uploads and trims pause. */
  public Optional<StorageException> foldError() {
    return jobs.error();
  }

  /** Publishes finished folds and merges, starts those that are due, and collects the history before the retention window. */
  public void maintain(FoldPolicy policy, long windowStartMs) throws StorageException {
    stalled = false;
    jobs.publishFinished();
    Manifest head = publisher.current();
    if (head.getNumber() > 0 && head.getGeneration() < table.storage.generation()) {
      // Fences the previous server, even if the table is never written again.
      publisher.publish(head.toBuilder().setStagingFrom(jobs.stagingFrom()));
    }
    convertsLater = !table.blocks.writesSections()
        && FoldPolicy.conversion(head.getImage(), sizes, Long.MAX_VALUE).isPresent();
    // A branch takes no space until it is written.
    if (head.getNumber() > 1 || head.getOriginPrefix().isEmpty() || isTailFull(head)) {
      jobs.startDue(policy);
    }
    stalled = isTailFull(head);
    mergesAtRest = policy != FoldPolicy.RESTING
        && (FoldPolicy.RESTING.hasTooMuchGarbage(head.getImage())
            || FoldPolicy.RESTING.hasUnfoldedDeletes(head));
    foldedBytes = Images.dataBytes(head.getImage());
    liveBytes = foldedBytes + head.getWalEnd() - head.getImage().getWalEnd();
    unfoldedEnd = head.getDeltasCount() == 0 ? 0 : head.getWalEnd();
    retention.observe(head);
    retention.advance(windowStartMs);
    if (policy == FoldPolicy.SUSPENDED && jobs.isEmpty() && !retention.isDue(windowStartMs)) {
      publisher.reset();
    }
  }

  /** Applies from the next call on. At first there is no limit. */
  public void limitHistory(HistoryLimit limit) {
    retention.limit(limit);
  }

  /** Whether history waits to be expired or collected, as far as earlier calls have read it. Makes no request. */
  public boolean hasExpiredHistory(long windowStartMs) {
    return retention.isDue(windowStartMs);
  }

  /** Only the collection of {@link #maintain}, for when uploads or folds fail. Returns whether another call has work. */
  public boolean collect(long windowStartMs) throws StorageException {
    retention.observe(publisher.current());
    retention.advance(windowStartMs);
    return retention.isDue(windowStartMs);
  }

  /**
   * Like {@link #collect}, but only reads and deletes, and only before the table's {@code historyFromMs} in the topology. Every server
   * must be at feature level 3.
   */
  public boolean collectWithoutWrites(long windowStartMs, long historyFromMs) throws StorageException {
    // Reading the head again stops a stale generation, as publishing would.
    publisher.reset();
    retention.observe(publisher.current());
    return retention.advanceWithoutWrites(windowStartMs, historyFromMs);
  }

  /** The {@code historyFromMs} with which {@link #collectWithoutWrites} could delete more; 0 if there is none. Thread-safe. */
  public long requestedHistoryFromMs() {
    return retention.requestedFromMs();
  }

  /** Deletes some objects of a dropped table, and returns true when only shared ones are left. No fold or merge may be running. */
  public boolean drop() throws StorageException {
    return new GarbageCollector(table.blocks).drop(table.storage.prefix());
  }
}
