package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.history.ArchivedManifest;
import io.pika.node.storage.history.GarbageCollector;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Expires a table's archived manifests and collects their objects. It remembers the oldest one, so waiting for it to expire costs no
 * request. One thread at a time.
 */
final class Retention {
  private final StoredTable table;
  private final ManifestPublisher publisher;
  private final ImageJobs jobs;
  private @Nullable ArchivedManifest oldest;
  /** The publisher's archive version when {@link #oldest} was read. */
  private long archiveVersion;
  private boolean collecting;

  Retention(StoredTable table, ManifestPublisher publisher, ImageJobs jobs) {
    this.table = table;
    this.publisher = publisher;
    this.jobs = jobs;
  }

  boolean isDue(long windowStartMs) {
    return collecting
        || (oldest == null ? archiveVersion != publisher.archiveVersion() : isExpired(oldest, windowStartMs));
  }

  /** The start of the retention window from which the next manifest can expire; empty if none is archived. */
  OptionalLong oldestTimeMs() {
    return oldest == null ? OptionalLong.empty() : OptionalLong.of(oldest.timeMs());
  }

  /** Every time and offset from an archived manifest's end on can be read from its successors. */
  private boolean isExpired(ArchivedManifest archived, long windowStartMs) {
    return archived.timeMs() <= windowStartMs && archived.walEnd() <= table.pinnedOffset()
        && table.snapshots.get() == 0 && archived.number() < jobs.oldestSource();
  }

  /** Does a bounded part of what is due. */
  void advance(long windowStartMs) throws StorageException {
    if (!collecting && isDue(windowStartMs)) {
      expire(windowStartMs);
    }
    if (collecting) {
      table.checkNotRetired();
      collecting = !new GarbageCollector(table.blocks).collect(table.storage.prefix(), publisher.current());
    }
  }

  private void expire(long windowStartMs) throws StorageException {
    Manifest head = publisher.current();
    List<ArchivedManifest> archive = table.history.oldestArchived().stream()
        .filter(archived -> archived.number() < head.getNumber()).toList();
    List<ArchivedManifest> expired = archive.stream()
        .takeWhile(
            archived -> archived.number() < head.getHistoryFrom() || isExpired(archived, windowStartMs))
        .toList();
    if (expired.isEmpty()) {
      oldest = archive.isEmpty() ? null : archive.getFirst();
      archiveVersion = publisher.archiveVersion();
      return;
    }
    oldest = null;
    archiveVersion = -1;
    // Only the current generation can publish this, and concurrent branches look for it.
    publisher.publish(head.toBuilder().setStagingFrom(jobs.stagingFrom())
        .setHistoryFrom(Math.max(head.getHistoryFrom(), expired.getLast().number() + 1))
        .setHistoryFromMs(Math.max(head.getHistoryFromMs(), expired.getLast().timeMs())));
    collecting = true;
  }
}
