package io.pika.node.storage.table;

import io.pika.core.rate.WorkKind;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.admission.Pacer;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.history.ManifestContents;
import io.pika.node.storage.image.Cancellation;
import io.pika.node.storage.image.ImageEdit;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.LayerMerge;
import io.pika.node.storage.image.SortedChanges;
import io.pika.node.storage.tree.PackTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A table's folds and merges. They write their packs on other threads and are published on the uploader's. One thread at a time. */
final class ImageJobs {
  private static final class Job {
    /** The number of the manifest that it started from. */
    final long source;
    /** Null for a fold. */
    final @Nullable LayerMerge merge;
    final Future<ImageEdit> edit;
    /** The image of its last attempt to publish, which may have taken effect although it failed. */
    @Nullable Image attempted;

    Job(long source, @Nullable LayerMerge merge, Future<ImageEdit> edit) {
      this.source = source;
      this.merge = merge;
      this.edit = edit;
    }

    boolean isFold() { return merge == null; }
  }

  private final StoredTable table;
  private final ManifestPublisher publisher;
  private final TableUploader.Executors executors;
  private final LayerWork work;
  private final List<Job> jobs = new ArrayList<>();
  private volatile boolean urgent;
  private @Nullable StorageException foldError;
  private @Nullable StorageException mergeError;

  ImageJobs(StoredTable table, ManifestPublisher publisher, TableUploader.Executors executors,
      LayerWork work) {
    this.work = work;
    this.table = table;
    this.publisher = publisher;
    this.executors = executors;
  }

  boolean isEmpty() { return jobs.isEmpty(); }

  boolean isRunning() { return jobs.stream().anyMatch(job -> !job.edit.isDone()); }

  /** Whether a job waits to be published or retried. */
  boolean needsAttention() {
    return jobs.isEmpty() ? error().isPresent() : jobs.stream().anyMatch(job -> job.edit.isDone());
  }

  Optional<StorageException> error() {
    return Optional.ofNullable(foldError != null ? foldError : mergeError);
  }

  /** The lowest manifest number that a job reads from; the maximum if there is no job. */
  long oldestSource() {
    return jobs.isEmpty() ? Long.MAX_VALUE : jobs.getFirst().source;
  }

  /** Every manifest must carry this, so that no collection takes unpublished packs for garbage. */
  long stagingFrom() {
    return stagingFrom(jobs.stream());
  }

  private static long stagingFrom(Stream<Job> unpublished) {
    return unpublished.mapToLong(job -> job.source + 1).min().orElse(0);
  }

  void startDue(FoldPolicy policy) throws StorageException {
    Manifest current = publisher.current();
    boolean mayFold = jobs.stream().noneMatch(Job::isFold)
        && Images.layers(current.getImage()).size() <= FoldPolicy.MAX_LAYERS;
    if (mayFold && (foldError != null || policy.isDue(current))) {
      start(current, null, names -> fold(current, names));
    }
    List<LayerMerge> running = jobs.stream().flatMap(job -> Stream.ofNullable(job.merge)).toList();
    long roomBytes = table.blocks.storeRoomBytes();
    LayerMerge merge = policy.nextMerge(current.getImage(), running, room(current.getImage(), roomBytes))
        .or(() -> running.isEmpty() && table.blocks.writesSections()
            ? FoldPolicy.conversion(current.getImage(), work.sizes(), roomBytes)
            : Optional.empty())
        .orElse(null);
    if (merge != null) {
      start(current, merge, names -> work.merge(table.blocks, merge, names, paced(WorkKind.MERGE)));

    } else if (running.isEmpty()) {
      mergeError = null;
    }
    urgent = !jobs.isEmpty()
        && (urgent || policy == FoldPolicy.OVER_QUOTA || FoldPolicy.isFallingBehind(current));
  }

  /** Asks the store for references only if they could make a difference. */
  private FoldPolicy.Room room(Image image, long bytes) throws StorageException {
    boolean isTight = bytes < Images.storedBytes(image)
        && image.getLayersList().stream().anyMatch(PackTree::isPartitioned);
    return new FoldPolicy.Room(bytes,
        isTight && (table.history.hasReferences() || image.getLayersList().stream()
            .flatMap(layer -> layer.getOwnersList().stream())
            .anyMatch(owner -> !owner.equals(table.storage.prefix()))));
  }

  private void start(Manifest source, @Nullable LayerMerge merge, Staging<ImageEdit> staging) {
    // The next number may already be taken by a delayed PUT of a manifest that does not know of this job.
    long number = source.getNumber() + 2;
    FutureTask<ImageEdit> edit = new FutureTask<>(
        () -> Staging.run(table.blocks, () -> ObjectName.newPack(table.storage, number), staging));
    (merge == null ? executors.folds() : executors.merges()).execute(edit);
    jobs.add(new Job(source.getNumber(), merge, edit));
  }

  private ImageEdit fold(Manifest source, Supplier<String> names) throws StorageException {
    try (SortedChanges changes = new SortedChanges(table.blocks)) {
      Cancellation paced = paced(WorkKind.FOLD);
      table.readDeltas(source, changes, paced);
      return work.fold(table.blocks, source, changes, names, paced);
    }
  }

  /** For the calling thread. */
  private Cancellation paced(WorkKind kind) {
    Pacer pacer = table.admission.pacer(kind);
    return () -> {
      pacer.checkpoint();
      table.checkNotRetired();
    };
  }

  /** Whether the table's writer will soon be slowed or refused unless its jobs finish. Any thread. */
  boolean areUrgent() {
    return urgent;
  }

  void publishFinished() throws StorageException {
    List<Job> finished = jobs.stream().filter(job -> job.edit.isDone()).toList();
    if (finished.stream().anyMatch(job -> job.edit.state() == Future.State.FAILED)) {
      // Another server may have collected the objects that the job missed.
      publisher.reset();
    }
    Image published = publisher.current().getImage();
    for (Job job : finished) {
      if (published.equals(job.attempted) || publisher.wasInterruptedSince(job.source)) {
        remove(job, null);
      }
    }
    for (Job job : finished) {
      if (jobs.contains(job)) {
        publish(job);
      }
    }
  }

  private void publish(Job job) throws StorageException {
    if (job.edit.state() == Future.State.FAILED) {
      StorageException failure = StorageException.from(job.edit.exceptionNow());
      remove(job, failure);
      throw failure;
    }
    Manifest current = publisher.current();
    Image image = withListFrom(job.edit.resultNow().applyTo(current.getImage()), current);
    long retiredBytes = current.getRetiredBytes() + current.getSerializedSize()
        + (job.isFold() ? foldedBytes(current, image) : job.edit.resultNow().retiredBytes());
    job.attempted = image;
    publisher.archive(current);
    publisher.publish(current.toBuilder().setImage(image).setRetiredBytes(retiredBytes)
        .setStagingFrom(stagingFrom(jobs.stream().filter(other -> !other.equals(job)))).clearDeltas()
        .addAllDeltas(current.getDeltasList().stream()
            .filter(delta -> delta.getWalStart() >= image.getWalEnd()).toList()));
    remove(job, null);
  }

  /** The size of the deltas that the image replaces. */
  private static long foldedBytes(Manifest current, Image image) {
    return current.getDeltasList().stream().filter(delta -> delta.getWalStart() < image.getWalEnd())
        .mapToLong(delta -> delta.getBlock().getLength()).sum();
  }

  private static Image withListFrom(Image image, Manifest replaced) {
    return image.hasRetired()
        ? image.toBuilder()
            .setRetired(image.getRetired().toBuilder().setListFrom(ManifestContents.settledBelow(replaced)))
            .build()
        : image;
  }

  private void remove(Job job, @Nullable StorageException failure) {
    jobs.remove(job);
    urgent = false;
    if (job.isFold()) {
      foldError = failure;
    } else {
      mergeError = failure;
    }
  }
}
