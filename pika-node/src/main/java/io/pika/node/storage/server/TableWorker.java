package io.pika.node.storage.server;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.TableUpload;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.table.FoldPolicy;
import io.pika.node.storage.table.StoredTable;
import io.pika.node.storage.table.TableLoader;
import io.pika.node.storage.table.TableUploader;
import io.pika.node.wal.Wal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when a table's uploader runs, and keeps its lag and errors. It has no thread or timer; the monitor is never held over I/O. */
final class TableWorker {
  private static final Logger LOG = LoggerFactory.getLogger(TableWorker.class);
  private static final long UPLOAD_AT_BYTES = 8 << 20;

  private interface Job {
    /** Returns false if it made no progress and should not be repeated at once. */
    boolean run() throws StorageException;
  }

  private final int id;
  private final StoredTable stored;
  private final TableUploader uploader;
  private final Duration uploadInterval;
  private final Backoff backoff = new Backoff();
  private long walStart;
  private long walEnd;
  private long uploadAtBytes = UPLOAD_AT_BYTES;
  private long laggingSinceNanos;
  private long retryAtNanos = System.nanoTime();
  private boolean running;
  private boolean failed;
  private String error = "";
  private volatile String loadError = "";
  private volatile boolean dropped;

  TableWorker(int id, StoredTable stored, Executor folds, Duration uploadInterval) {
    this.id = id;
    this.stored = stored;
    this.uploader = new TableUploader(stored, folds);
    this.uploadInterval = uploadInterval;
  }

  StoredTable stored() {
    return stored;
  }

  boolean isDropped() { return dropped; }

  void load(long walOffset, TableLoader.Replies replies) throws StorageException {
    try {
      new TableLoader(stored).load(walOffset, replies);
      loadError = "";
    } catch (StorageException e) {
      if (e.kind() == StorageException.Kind.BROKEN && !loadError.equals(e.getMessage())) {
        loadError = String.valueOf(e.getMessage());
        LOG.error("Cannot load table {}: {}", id, loadError);
      }
      throw e;
    }
  }

  /** The extent may be stale. */
  synchronized void observe(Wal.Extent extent) {
    if (lagBytes() == 0) {
      laggingSinceNanos = System.nanoTime();
    }
    walStart = Math.max(walStart, extent.start());
    walEnd = Math.max(walEnd, extent.end());
    uploadAtBytes = Math.min(UPLOAD_AT_BYTES, extent.limitBytes() / 4);
  }

  private long lagBytes() {
    return Math.max(0, walEnd - walStart);
  }

  private Duration lag() {
    return lagBytes() == 0 ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - laggingSinceNanos);
  }

  synchronized boolean isBusy() { return !dropped && (running || failed || lagBytes() > 0); }

  synchronized TableUpload status() {
    return TableUpload.newBuilder().setTable(id).setLagBytes(lagBytes()).setLagMs(lag().toMillis())
        .setError(error.isEmpty() ? loadError : error).build();
  }

  /** Submits the job that is due, if any. At most one is queued or running. */
  synchronized void schedule(Table table, Executor uploads) {
    if (table.state() == TableState.DROPPING) {
      stored.retire();
    }
    Job job = running || dropped || System.nanoTime() - retryAtNanos < 0 ? null : nextJob(table);
    if (job != null) {
      uploads.execute(() -> run(job));
      running = true;
    }
  }

  private @Nullable Job nextJob(Table table) {
    if (table.state() == TableState.DROPPING) {
      return uploader.isFolding() ? null : this::drop;
    }
    boolean suspended = requireNonNull(table.serverless()).phase() == Serverless.Phase.SUSPENDED;
    FoldPolicy policy = suspended ? FoldPolicy.SUSPENDED : FoldPolicy.ACTIVE;
    if (lagBytes() > 0
        && (suspended || lagBytes() >= uploadAtBytes || lag().compareTo(uploadInterval) >= 0)) {
      return () -> upload(policy);
    }
    return failed || uploader.needsMaintenance(policy) ? () -> maintain(policy) : null;
  }

  private boolean upload(FoldPolicy policy) throws StorageException {
    long startedNanos = System.nanoTime();
    long wanted = knownEnd();
    long trimmed = uploader.upload();
    boolean progressed;
    synchronized (this) {
      progressed = trimmed > walStart || trimmed >= wanted;
      walStart = Math.max(walStart, trimmed);
      if (trimmed >= wanted) {
        laggingSinceNanos = startedNanos;
      }
    }
    uploader.maintain(policy);
    return progressed;
  }

  private synchronized long knownEnd() {
    return walEnd;
  }

  private boolean maintain(FoldPolicy policy) throws StorageException {
    uploader.maintain(policy);
    return true;
  }

  private boolean drop() throws StorageException {
    dropped = uploader.drop();
    return true;
  }

  private void run(Job job) {
    try {
      if (!job.run()) {
        delay();
      } else if (uploader.foldError().isEmpty()) {
        backoff.reset();
      }
      finish(null);
    } catch (StorageException | RuntimeException e) {
      delay();
      finish(StorageException.from(e));
    }
  }

  private synchronized void delay() {
    retryAtNanos = System.nanoTime() + backoff.next().toNanos();
  }

  private synchronized void finish(@Nullable StorageException failure) {
    String current = Optional.ofNullable(failure).or(uploader::foldError).map(StorageException::getMessage)
        .orElse("");
    if (failure != null && error.isEmpty()) {
      LOG.warn("Cannot update the objects of table {}, retrying: {}", id, current, failure.getCause());
    } else if (current.isEmpty() && !error.isEmpty()) {
      LOG.info("Uploads of table {} have resumed", id);
    }
    error = current;
    failed = failure != null;
    running = false;
  }
}
