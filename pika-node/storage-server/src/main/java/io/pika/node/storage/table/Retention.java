package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.history.ArchivedManifest;
import io.pika.node.storage.history.GarbageCollector;
import io.pika.node.storage.image.Images;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Expires a table's archived manifests by age and by the size of the history, and collects their objects. It remembers the oldest one, so
 * waiting for it to expire costs no request. One thread at a time.
 */
final class Retention {
  /** Each costs a GET, and the table's uploads wait meanwhile. */
  private static final int MAX_EARLY_EXPIRIES_PER_CALL = 16;

  /** What the history limit needs of a manifest. */
  private record Sizes(long retiredBytes, long tableBytes) {
    static Sizes of(Manifest manifest) {
      return new Sizes(manifest.getRetiredBytes(), Images.dataBytes(manifest.getImage()));
    }
  }

  /**
   * Manifests to give up, oldest first, and the manifest that publishes the decision.
   *
   * @param followsGap whether earlier ones are gone without a published decision, and with them their lists of retired objects
   */
  private record Expiry(List<ArchivedManifest> manifests, Manifest.Builder draft, boolean followsGap) {}

  private final StoredTable table;
  private final ManifestPublisher publisher;
  private final ImageJobs jobs;
  private final Executor collections;
  private HistoryLimit limit = HistoryLimit.NONE;
  private @Nullable ArchivedManifest oldest;
  private Sizes oldestSizes = new Sizes(0, 0);
  private Sizes headSizes = new Sizes(0, 0);
  /** The publisher's archive version when {@link #oldest} was read. */
  private long archiveVersion;
  /** Whether a collection is owed or running. */
  private boolean collecting;
  /** Whether the next collection, or the last one, is of a gap. */
  private boolean sweepsGap;
  private @Nullable Future<Boolean> collection;
  /** Whether archived manifests were deleted that the head still counts as retained. */
  private boolean unpublished;
  private volatile long requestedFromMs;

  Retention(StoredTable table, ManifestPublisher publisher, ImageJobs jobs, Executor collections) {
    this.collections = collections;
    this.table = table;
    this.publisher = publisher;
    this.jobs = jobs;
  }

  void limit(HistoryLimit changed) {
    limit = changed;
  }

  /** Must precede the other calls whenever the head may have changed. */
  void observe(Manifest head) {
    table.pinIfSuspended(head);
    headSizes = Sizes.of(head);
  }

  boolean isCollecting() { return collection != null && !collection.isDone(); }

  boolean isDue(long windowStartMs) {
    if (collection != null) {
      return collection.isDone();
    }
    if (oldest == null) {
      return collecting || archiveVersion != publisher.archiveVersion();
    }
    return collecting || isExpired(oldest, windowStartMs) || (isUnused(oldest) && exceedsLimit(oldestSizes));
  }

  /** The start of the retention window from which the next manifest can expire; empty if none is archived. */
  OptionalLong oldestTimeMs() {
    return oldest == null ? OptionalLong.empty() : OptionalLong.of(oldest.timeMs());
  }

  private boolean isExpired(ArchivedManifest archived, long windowStartMs) {
    return archived.timeMs() <= windowStartMs && isUnused(archived);
  }

  /** Every time and offset from an archived manifest's end on can be read from its successors. */
  private boolean isUnused(ArchivedManifest archived) {
    return archived.walEnd() <= table.pinnedOffset() && table.snapshots.get() == 0
        && archived.number() < jobs.oldestSource();
  }

  /** The table's earlier size counts too, or a FLUSHALL would expire the history that is needed to undo it. */
  private boolean exceedsLimit(Sizes from) {
    return limit.isExceeded(headSizes.retiredBytes() - from.retiredBytes(),
        Math.max(from.tableBytes(), headSizes.tableBytes()));
  }

  /** Publishes the expiry that is due, and has its objects collected on another thread. */
  void advance(long windowStartMs) throws StorageException {
    finishCollection();
    Expiry expiry = !collecting && isDue(windowStartMs) ? plan(windowStartMs).orElse(null) : null;
    if (expiry != null) {
      // A gap is swept first, because publishing hides it.
      sweepsGap = expiry.followsGap() && !sweepsGap;
      if (!sweepsGap) {
        // Only the current generation can publish this, and concurrent branches look for it.
        publisher.publish(expiry.draft());
        unpublished = false;
      }
      collecting = true;
    }
    if (collecting && collection == null) {
      Manifest head = publisher.current();
      boolean everything = sweepsGap;
      FutureTask<Boolean> task = new FutureTask<>(() -> collect(head, everything));
      collections.execute(task);
      collection = task;
      finishCollection();
    }
    requestedFromMs = 0;
  }

  private void finishCollection() throws StorageException {
    Future<Boolean> finished = collection;
    if (finished != null && finished.isDone()) {
      collection = null;
      if (finished.state() == Future.State.FAILED) {
        throw StorageException.from(finished.exceptionNow());
      }
      collecting = !finished.resultNow();
    }
  }

  /** The start of the history that {@link #advanceWithoutWrites} waits for the manager to record; 0 if it does not wait. Thread-safe. */
  long requestedFromMs() {
    return requestedFromMs;
  }

  /**
   * Like {@link #advance}, for a store that refuses writes. The manager records the decision instead, because a delayed PUT could recreate
   * a deleted manifest and offer it to a branch. Returns whether another call can delete more.
   *
   * @param grantedFromMs the start of the history in a topology that assigns the table to this server
   */
  boolean advanceWithoutWrites(long windowStartMs, long grantedFromMs) throws StorageException {
    if (collecting) {
      advance(windowStartMs);
      return !isCollecting();
    }
    Expiry expiry = isDue(windowStartMs) ? plan(windowStartMs).orElse(null) : null;
    if (expiry == null) {
      requestedFromMs = 0;
      return false;
    }
    List<ArchivedManifest> granted = expiry.manifests().stream()
        .takeWhile(archived -> archived.timeMs() <= grantedFromMs).toList();
    requestedFromMs = granted.equals(expiry.manifests()) ? 0 : expiry.manifests().getLast().timeMs();
    unpublished = true;
    sweepsGap = false;
    for (ArchivedManifest archived : granted) {
      table.checkNotRetired();
      table.history.delete(archived);
    }
    return !collect(publisher.current(), true) || !granted.isEmpty();
  }

  /** Any thread. */
  private boolean collect(Manifest head, boolean everything) throws StorageException {
    GarbageCollector collector = new GarbageCollector(table.blocks, table::checkNotRetired);
    return everything
        ? collector.sweep(table.storage.prefix(), head)
        : collector.collect(table.storage.prefix(), head);
  }

  /** Empty if there is nothing to publish. Otherwise the work stays due. */
  private Optional<Expiry> plan(long windowStartMs) throws StorageException {
    Manifest head = publisher.current();
    observe(head);
    List<ArchivedManifest> archive = table.history.oldestArchived().stream()
        .filter(archived -> archived.number() < head.getNumber()).toList();
    int count = (int) archive.stream()
        .takeWhile(
            archived -> archived.number() < head.getHistoryFrom() || isExpired(archived, windowStartMs))
        .count();
    int maxCount = Math.min(archive.size(), count + MAX_EARLY_EXPIRIES_PER_CALL);
    Manifest kept = firstKept(head, archive, count);
    while (count < maxCount && isUnused(archive.get(count)) && exceedsLimit(Sizes.of(kept))) {
      count++;
      kept = firstKept(head, archive, count);
    }
    // The counters differ if a previous process deleted manifests without publishing that.
    if (count == 0 && !unpublished && kept.getRetiredBytes() <= head.getExpiredBytes()) {
      oldest = archive.isEmpty() ? null : archive.getFirst();
      oldestSizes = Sizes.of(kept);
      archiveVersion = publisher.archiveVersion();
      return Optional.empty();
    }
    oldest = null;
    archiveVersion = -1;
    List<ArchivedManifest> expired = archive.subList(0, count);
    long from = expired.isEmpty() ? kept.getNumber() : expired.getLast().number() + 1;
    long fromMs = expired.isEmpty() ? kept.getImage().getTimeMs() : expired.getLast().timeMs();
    Manifest.Builder draft = head.toBuilder().setStagingFrom(jobs.stagingFrom())
        .setHistoryFrom(Math.max(head.getHistoryFrom(), from)).setExpiredBytes(kept.getRetiredBytes());
    if (fromMs > head.getHistoryFromMs()) {
      draft.setHistoryFromMs(fromMs).setHistoryLimited(fromMs > windowStartMs);
    }
    int published = (int) expired.stream().filter(archived -> archived.number() < head.getHistoryFrom())
        .count();
    Manifest first = published == count ? kept : firstKept(head, archive, published);
    return Optional
        .of(new Expiry(expired, draft, unpublished || first.getRetiredBytes() > head.getExpiredBytes()));
  }

  /** The oldest manifest that stays if the first {@code count} of this page of the archive expire. */
  private Manifest firstKept(Manifest head, List<ArchivedManifest> archive, int count)
      throws StorageException {
    try {
      if (count < archive.size()) {
        return table.history.read(archive.get(count));
      }
      return archive.isEmpty() ? head : table.history.firstAfter(head, archive.getLast());
    } catch (StorageException e) {
      if (e.kind() != StorageException.Kind.BROKEN) {
        throw e;
      }
      // Damaged history must not stop uploads. It is reported to the branch or the collection that needs it.
      return Manifest.newBuilder().setRetiredBytes(head.getExpiredBytes()).build();
    }
  }
}
