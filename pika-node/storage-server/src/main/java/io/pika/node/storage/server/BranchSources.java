package io.pika.node.storage.server;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pika.core.rpc.HistoryProto.BranchRequest;
import io.pika.core.rpc.HistoryProto.Uploaded;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.history.ManifestContents;
import io.pika.node.storage.table.StoredTable;
import io.pika.node.wal.Wal;
import java.time.Duration;
import java.util.Optional;

/** Brings the objects of this server's tables up to date for a branch or a backup. Thread-safe. */
final class BranchSources {
  /** Below the deadline of the manager's call. */
  private static final Duration BRANCH_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(5);
  private static final int MAX_REMEMBERED_REQUESTS = 1024;

  /** The snapshot has every write that was acknowledged before the time of the request. */
  record Source(StoredTable.Snapshot snapshot, long requestedAtMs) implements AutoCloseable {
    @Override
    public void close() {
      snapshot.close();
    }
  }

  private record FirstAttempt(long timeMs, long walEnd) {}

  private final TableScheduler tables;
  /** By target prefix, so that retries chase neither the end of a growing WAL nor a moving window. */
  private final Cache<String, FirstAttempt> attempts = Caffeine.newBuilder().executor(Runnable::run)
      .maximumSize(MAX_REMEMBERED_REQUESTS).build();

  BranchSources(TableScheduler tables) {
    this.tables = tables;
  }

  Source open(BranchRequest request) throws StorageException {
    int table = request.getSourceTable();
    TableWorker worker = worker(table);
    FirstAttempt first = attempts.getIfPresent(request.getTargetPrefix());
    if (first == null) {
      first = new FirstAttempt(System.currentTimeMillis(), worker.committedEnd());
      attempts.put(request.getTargetPrefix(), first);
    }
    // An earlier time needs no upload, so it can be restored even while damage blocks uploads.
    if (request.getAtMs() == 0 || head(table).getTimeMs() <= request.getAtMs()) {
      worker.awaitUpload(first.walEnd(), BRANCH_TIMEOUT, () -> tables.pollNow(table));
    }
    return new Source(worker.stored().snapshot(), first.timeMs());
  }

  StoredTable.Snapshot latest(int table) throws StorageException {
    TableWorker worker = worker(table);
    worker.awaitUpload(worker.committedEnd(), BACKUP_TIMEOUT, () -> tables.pollNow(table));
    return worker.stored().snapshot();
  }

  /** Starts no upload. */
  Uploaded.Builder uploaded(int table) throws StorageException {
    StoredTable stored = worker(table).stored();
    Wal.Extent extent = stored.extent();
    Manifest cached = head(table);
    Manifest head = cached.getWalEnd() < extent.start() ? stored.fetchManifest() : cached;
    return Uploaded.newBuilder().setState(ManifestContents.summarize(head))
        .setComplete(head.getWalEnd() >= extent.end());
  }

  Manifest head(int table) throws StorageException {
    StoredTable stored = worker(table).stored();
    Optional<Manifest> cached = stored.cachedManifest();
    return cached.isPresent() ? cached.get() : stored.fetchManifest();
  }

  private TableWorker worker(int table) throws StorageException {
    return tables.worker(table)
        .orElseThrow(() -> StorageException.unavailable("the table is not assigned to this storage server"));
  }
}
