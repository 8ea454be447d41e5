package io.pika.node.storage.server;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.ReadsProto.PinRequest;
import io.pika.core.rpc.TableUpload;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.StorageMeter;
import io.pika.node.storage.table.FoldPolicy;
import io.pika.node.storage.table.StoredTable;
import io.pika.node.storage.table.TableUploader;
import io.pika.node.wal.Wal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when a table's uploader runs, and keeps its lag and errors. It has no thread or timer; the monitor is never held over I/O. */
final class TableWorker {
  private static final Logger LOG = LoggerFactory.getLogger(TableWorker.class);
  private static final long UPLOAD_AT_BYTES = 8 << 20;
  /** The retention window moves in steps, so that one collection covers many manifests. */
  private static final int COLLECTIONS_PER_WINDOW = 24;
  private static final long MIN_COLLECTION_INTERVAL_MS = 1000;
  private static final long MAX_COLLECTION_INTERVAL_MS = 300_000;
  private static final Duration FILLING_INTERVAL = Duration.ofMillis(500);
  private static final Duration REST_AFTER = Duration.ofMinutes(1);

  private interface Job {
    /** Returns false if it made no progress and should not be repeated at once. */
    boolean run() throws StorageException;
  }

  private interface Planner {
    /** Null if no job is due. */
    @Nullable
    Job next(Table table);
  }

  private final int id;
  private final StoredTable stored;
  private final TableUploader uploader;
  private final UploadPace pace;
  private final StorageMeter meter;
  private final RetentionRules rules;
  private final WalGroup.Recovery recovery;
  private final NodePins pins = new NodePins();
  /** Failed jobs since the last success. */
  private int retries;
  private long walStart;
  private long walEnd;
  /** A branch or backup waits for the upload up to this offset. */
  private long urgentEnd;
  private long uploadAtBytes = UPLOAD_AT_BYTES;
  /** The end of the deltas that were last folded because of the storage quota. */
  private long quotaFoldEnd;
  private long laggingSinceNanos;
  private long writtenAtNanos;
  /** How long the backlog has waited only because it is small. */
  private Duration deferred = Duration.ZERO;
  /** The backlog that the meter has been told of. */
  private long meteredEnd;
  private long retryAtNanos;
  private boolean running;
  private boolean failed;
  private boolean inspected;
  /** Whether the last job was limited to deleting, so that folds and the fence of the previous server are still owed. */
  private boolean maintenanceOwed;
  private String error = "";
  private volatile String readError = "";
  private volatile boolean dropped;
  /** Whether a reshard was still filling the table at the last upload. */
  private volatile boolean wasFilling;
  /** The table's log is known not to wait for a resume. */
  private volatile boolean resumed;

  TableWorker(int id, StoredTable stored, TableUploader.Executors executors, UploadPace pace,
      StorageMeter meter, RetentionRules rules, WalGroup.Recovery recovery) {
    this.recovery = recovery;
    this.resumed = id >= recovery.firstNewTable();
    this.rules = rules;
    this.meter = meter;
    this.id = id;
    this.stored = stored;
    this.uploader = new TableUploader(stored, executors);
    this.pace = pace;
    this.retryAtNanos = pace.nanos();
    this.writtenAtNanos = pace.nanos();
  }

  StoredTable stored() {
    return stored;
  }

  /** A later recovery of the table's WAL group makes the offsets that this worker has seen void. */
  int walRecovery() {
    return recovery.number();
  }

  void pin(Table table, PinRequest request) {
    int node = request.getNode() == 0 ? table.range(0).leader() : request.getNode();
    pins.update(node, request.getWalOffset(), table.computeNodes(), System.nanoTime()).ifPresent(stored::pin);
  }

  boolean hasUrgentJobs() {
    return uploader.hasUrgentJobs();
  }

  boolean isDropped() { return dropped; }

  void readSucceeded() {
    readError = "";
  }

  /** Damage stays in the table's status until a read succeeds. */
  void readFailed(StorageException failure) {
    if (failure.kind() == StorageException.Kind.BROKEN && !readError.equals(failure.getMessage())) {
      readError = String.valueOf(failure.getMessage());
      LOG.error("Cannot read table {}: {}", id, readError);
    }
  }

  /** The offset after every write that was acknowledged before this call. */
  long committedEnd() throws StorageException {
    Wal.Extent extent = stored.extent();
    observe(extent);
    return extent.end();
  }

  /** Has the log uploaded up to a committed offset without waiting for the upload interval. */
  synchronized void awaitUpload(long offset, Duration timeout, Runnable wakeScheduler)
      throws StorageException {
    urgentEnd = Math.max(urgentEnd, offset);
    wakeScheduler.run();
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (walStart < offset) {
        stored.checkNotRetired();
        long leftNanos = deadline - System.nanoTime();
        if (leftNanos <= 0 || failed) {
          throw StorageException
              .unavailable(
                  "the table's newest writes are not uploaded yet" + (error.isEmpty() ? "" : ": " + error));
        }
        TimeUnit.NANOSECONDS.timedWait(this, Math.min(leftNanos, TimeUnit.SECONDS.toNanos(1)));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StorageException.unavailable("the wait for an upload was interrupted");
    }
  }

  /** The extent may be stale. */
  synchronized void observe(Wal.Extent extent) {
    if (lagBytes() == 0) {
      laggingSinceNanos = pace.nanos();
      deferred = Duration.ZERO;
    }
    if (extent.end() > walEnd) {
      writtenAtNanos = pace.nanos();
    }
    walStart = Math.max(walStart, extent.start());
    walEnd = Math.max(walEnd, extent.end());
    uploadAtBytes = Math.min(UPLOAD_AT_BYTES, extent.limitBytes() / 4);
  }

  private long lagBytes() {
    return Math.max(0, walEnd - walStart);
  }

  private Duration lag() {
    return lagBytes() == 0 ? Duration.ZERO : Duration.ofNanos(pace.nanos() - laggingSinceNanos);
  }

  synchronized boolean isBusy() { return !dropped && (running || failed || lagBytes() > 0); }

  synchronized TableUpload status() {
    return TableUpload.newBuilder().setTable(id).setLagBytes(lagBytes()).setLagMs(lag().toMillis())
        .setDeferredMs(lagBytes() == 0 ? 0 : deferred.toMillis())
        .setError(error.isEmpty() ? readError : error).setHistoryFromMs(uploader.requestedHistoryFromMs())
        .build();
  }

  /** Whether a job has run, which picks up what a previous server or process left unfinished. */
  synchronized boolean isInspected() {
    return inspected;
  }

  /** Submits the job that is due, if any. At most one is queued or running. */
  synchronized void schedule(Table table, Executor uploads) {
    submit(table, uploads, this::nextJob,
        () -> table.state() == TableState.READY && freeSpace(table));
  }

  /** Like {@link #schedule}, but only for jobs that free space and publish no manifest. */
  synchronized void scheduleDeletes(Table table, Executor uploads) {
    submit(table, uploads, this::nextDeletes, () -> false);
  }

  private void submit(Table table, Executor uploads, Planner planner,
      BooleanSupplier afterFailure) {
    if (table.state() == TableState.DROPPING) {
      stored.retire();
    }
    Job job = running || dropped || pace.nanos() - retryAtNanos < 0 ? null : planner.next(table);
    if (job != null) {
      uploads.execute(() -> run(job, afterFailure));
      running = true;
    }
  }

  /** After {@link #schedule}: whether a suspended table has nothing to do or report until {@link #nextCollectionMs}. */
  synchronized boolean isIdle(Table table) {
    return !isBusy() && error.isEmpty() && readError.isEmpty() && !uploader.isFolding()
        && nextJob(table) == null;
  }

  /** The wall-clock time at which the retention window passes the oldest history of an idle table. */
  synchronized long nextCollectionMs(long retentionMs) {
    long stepMs = stepMs(retentionMs);
    return uploader.oldestHistoryMs().stream()
        .map(oldestMs -> Math.ceilDiv(oldestMs, stepMs) * stepMs + retentionMs).findFirst()
        .orElse(PollSet.NEVER);
  }

  private @Nullable Job nextJob(Table table) {
    if (table.state() == TableState.DROPPING) {
      return uploader.isFolding() ? null : this::drop;
    }
    if (table.state() == TableState.CREATING && !table.isFilling()) {
      return null;
    }
    follow(table);
    FoldPolicy policy = policyOf(table);
    long windowStartMs = windowStartMs(table);
    if (!resumed) {
      return () -> {
        uploader.resume(recovery.number(), lastEndedEpoch(table));
        resumed = true;
        return table.maxEpoch() == 1 || maintain(policy, windowStartMs);
      };
    }
    if (lagBytes() > 0 && !uploader.isStalled() && isUploadDue(table)) {
      return () -> {
        wasFilling = table.isFilling();
        return upload(policy, windowStartMs);
      };
    }
    boolean due = failed || maintenanceOwed || (!inspected && needsInspection(table))
        || uploader.needsMaintenance(policy, windowStartMs);
    if (!due && uploader.unfoldedEnd() > quotaFoldEnd && !uploader.isFolding()
        && (meter.isOverQuota(table) || looksOverBudget())) {
      return () -> {
        quotaFoldEnd = uploader.unfoldedEnd();
        return maintain(FoldPolicy.OVER_QUOTA, windowStartMs);
      };
    }
    return due ? () -> maintain(policy, windowStartMs) : null;
  }

  private FoldPolicy policyOf(Table table) {
    if (isSuspended(table)) {
      return FoldPolicy.SUSPENDED;
    }
    if (stored.isStoreNearlyFull()) {
      return FoldPolicy.LOW_DISK;
    }
    return pace.nanos() - writtenAtNanos < REST_AFTER.toNanos() ? FoldPolicy.ACTIVE : FoldPolicy.RESTING;
  }

  private boolean isUploadDue(Table table) {
    if (isSuspended(table) || walStart < urgentEnd || lagBytes() >= uploadAtBytes) {
      return true;
    }
    // A reshard waits for the upload of its copy, and a recovery from the bucket needs its last round.
    if ((table.isFilling() || wasFilling) && lag().compareTo(FILLING_INTERVAL) >= 0) {
      return true;
    }
    Duration late = lag().minus(pace.intervalOf(id));
    if (late.isNegative()) {
      return false;
    }
    // Deletes and evictions lower the metered size only after their upload.
    long budget = meter.evictAtBytes(id);
    boolean mayWait = inspected && !failed && !meter.isOverQuota(table)
        && (budget == 0 || uploader.liveBytes() + lagBytes() <= budget);
    if (!mayWait || late.compareTo(pace.deferralOf(table, lagBytes())) >= 0) {
      return true;
    }
    deferred = late;
    if (walEnd > meteredEnd) {
      meteredEnd = walEnd;
      meter.stored(id, uploader.liveBytes() + lagBytes());
    }
    return false;
  }

  /** Whether its next job is probably a matter of requests, and not of CPU time. */
  synchronized boolean hasSmallBacklog() {
    return lagBytes() < UploadPace.SMALL_BYTES;
  }

  private @Nullable Job nextDeletes(Table table) {
    if (table.state() == TableState.DROPPING) {
      // The drop counts as finished only in a store that has passed the probe.
      return uploader.isFolding() ? null : () -> !uploader.drop();
    }
    if (table.state() == TableState.CREATING) {
      return null;
    }
    follow(table);
    long windowStartMs = windowStartMs(table);
    boolean due = failed || (!inspected && (lagBytes() > 0 || needsInspection(table)))
        || uploader.hasExpiredHistory(windowStartMs);
    if (!due || !rules.mayExpireWithoutWrites()) {
      return null;
    }
    return () -> {
      maintenanceOwed = true;
      return collectWithoutWrites(table, windowStartMs);
    };
  }

  private boolean collectWithoutWrites(Table table, long windowStartMs) throws StorageException {
    return uploader.collectWithoutWrites(windowStartMs, requireNonNull(table.serverless()).historyFromMs());
  }

  /** Passes on what the topology says about the table's history. */
  private void follow(Table table) {
    uploader.limitHistory(rules.limitOf(table));
    if (isSuspended(table)) {
      stored.markSuspended(table.maxEpoch());
    }
  }

  private static boolean isSuspended(Table table) {
    return requireNonNull(table.serverless()).phase() == Serverless.Phase.SUSPENDED;
  }

  /** The manager ends all assignments before a recovery, so a current writer came after it. */
  private static long lastEndedEpoch(Table table) {
    return isSuspended(table)
        ? table.maxEpoch()
        : table.ranges().stream().mapToLong(SlotRange::epoch).min().orElseThrow() - 1;
  }

  /** A table in its first epoch has never been written, and a waking one has a client waiting. */
  static boolean needsInspection(Table table) {
    return table.state() == TableState.READY && table.maxEpoch() > 1
        && requireNonNull(table.serverless()).phase() != Serverless.Phase.WAKING;
  }

  private static long stepMs(long retentionMs) {
    return Math.clamp(retentionMs / COLLECTIONS_PER_WINDOW, MIN_COLLECTION_INTERVAL_MS,
        MAX_COLLECTION_INTERVAL_MS);
  }

  private long windowStartMs(Table table) {
    long retentionMs = requireNonNull(table.serverless()).retentionMs();
    long stepMs = stepMs(retentionMs);
    return rules.keepsAll() ? 0 : (pace.wallClockMs() - retentionMs) / stepMs * stepMs;
  }

  private boolean upload(FoldPolicy policy, long windowStartMs) throws StorageException {
    long startedNanos = pace.nanos();
    long wanted = knownEnd();
    long trimmed = uploader.upload();
    boolean progressed;
    synchronized (this) {
      progressed = trimmed > walStart || trimmed >= wanted;
      walStart = Math.max(walStart, trimmed);
      notifyAll();
      if (trimmed >= wanted) {
        laggingSinceNanos = startedNanos;
        deferred = Duration.ZERO;
      }
    }
    maintain(policy, windowStartMs);
    return progressed;
  }

  synchronized long knownEnd() {
    return walEnd;
  }

  private boolean maintain(FoldPolicy policy, long windowStartMs) throws StorageException {
    uploader.maintain(
        (policy == FoldPolicy.ACTIVE || policy == FoldPolicy.RESTING) && stored.isStoreNearlyFull()
            ? FoldPolicy.LOW_DISK
            : policy,
        windowStartMs);
    maintenanceOwed = false;
    // The log of a cache is mostly keys that it has evicted since, so only a fold can show that it is too large.
    meter.stored(id,
        looksOverBudget() ? Math.max(uploader.foldedBytes(), meter.evictAtBytes(id)) : uploader.liveBytes());
    return true;
  }

  private boolean looksOverBudget() {
    long budget = meter.evictAtBytes(id);
    return budget > 0 && uploader.liveBytes() > budget;
  }

  private boolean drop() throws StorageException {
    dropped = uploader.drop();
    return true;
  }

  /** @param afterFailure returns true if the job should be repeated without a delay */
  private void run(Job job, BooleanSupplier afterFailure) {
    try {
      if (!job.run()) {
        delay();
      } else if (uploader.foldError().isEmpty()) {
        retries = 0;
      }
      finish(null);
    } catch (StorageException | RuntimeException e) {
      if (!afterFailure.getAsBoolean()) {
        delay();
      }
      finish(StorageException.from(e));
    }
  }

  /** The job may have failed because the store is full, so history must still expire. Returns whether more can be deleted at once. */
  private boolean freeSpace(Table table) {
    long windowStartMs = windowStartMs(table);
    return attempt(() -> uploader.collect(windowStartMs))
        .or(() -> attempt(() -> rules.mayExpireWithoutWrites() && uploader.hasExpiredHistory(windowStartMs)
            && collectWithoutWrites(table, windowStartMs)))
        .orElse(false);
  }

  /** Empty if the job failed. The table's status has the error that came first. */
  private Optional<Boolean> attempt(Job job) {
    try {
      return Optional.of(job.run());
    } catch (StorageException | RuntimeException e) {
      LOG.debug("Cannot collect the history of table {}", id, e);
      return Optional.empty();
    }
  }

  private synchronized void delay() {
    retryAtNanos = pace.nanos() + StoreProbe.retryDelay(retries++).toNanos();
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
    inspected = true;
    running = false;
  }
}
