package io.pika.node.compute;

import com.google.protobuf.ByteString;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.node.log.LogException;
import io.pika.node.storage.StorageException;
import io.pika.node.store.transfer.AttachedTable;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One table at one epoch on this compute node: attach, serve, release. Runs on the role's thread. */
final class Assignment {
  private static final Logger LOG = LoggerFactory.getLogger(Assignment.class);
  private static final Duration TICK = Duration.ofMillis(200);
  /** Clients hear of an outage only if it outlasts a raft election or a storage takeover. */
  private static final Duration OUTAGE_GRACE = Duration.ofSeconds(10);
  private static final Duration BROKEN_RETRY = Duration.ofSeconds(1);
  private static final Duration MAX_STREAMING_AT_SUSPEND = Duration.ofSeconds(5);

  /** The node has lost the table, or must give it up. */
  private static final class EndedException extends Exception {
    private static final long serialVersionUID = 1L;

    EndedException(String why) {
      super(why);
    }
  }

  private final ComputeParts parts;
  private final Semaphore changes;
  private final ComputeMetrics metrics;
  private final Wal.Writer writer;
  private final Wal wal;
  private final WalShipper shipper;
  private final Reports reports;

  /** @param changes released whenever the topology changes */
  Assignment(ComputeParts parts, Table table, long writerId, Semaphore changes, ComputeMetrics metrics) {
    this.parts = parts;
    this.changes = changes;
    this.metrics = metrics;
    this.writer = new Wal.Writer(table.id(), 0, table.slots() - 1, table.range(0).epoch(), writerId);
    this.wal = parts.wal().apply(Objects.requireNonNull(table.serverless()).walGroup());
    this.shipper = new WalShipper(parts.store().log(), wal, writer, parts.commits(), metrics);
    this.reports = new Reports(parts.manager(), writer);
  }

  /**
   * Returns when the assignment is over. Replies that still wait then are never sent: the process exits, and gateways retry the reads at
   * the successor.
   */
  void run() throws InterruptedException {
    try (shipper) {
      long keys = state().activation().keys();
      AttachedTable table = attach();
      if (table == null) {
        reportUntilSuspended(Reports.of(ComputeEvent.COMPUTE_RELEASED).setKeys(keys));
      } else {
        run(table);
      }
    } catch (EndedException ended) {
      LOG.info("table {} is no longer served here: {}", writer.table(), ended.getMessage());
    }
  }

  private void run(AttachedTable table) throws EndedException, InterruptedException {
    // The table is closed first, which ends the reads that background work waits for.
    try (BackgroundWork background = new BackgroundWork(parts, table); table) {
      shipper.start(table);
      parts.admission().open(writer);
      try {
        background.expireIfSmall(writer);
        reports.send(Reports.of(ComputeEvent.COMPUTE_SERVING));
        background.start();
        serve(table);
      } finally {
        stopAdmitting();
      }
      drain();
      ComputeReport.Builder released = Reports.of(ComputeEvent.COMPUTE_RELEASED)
          .setKeys(parts.store().keys(writer.table(), writer.fromSlot(), writer.toSlot()))
          .setIdleWaits(ByteString.copyFrom(parts.idleWaits().apply(writer.table())));
      release();
      table.saveHotSet();
      reportUntilSuspended(released);
    }
  }

  private void reportUntilSuspended(ComputeReport.Builder released)
      throws EndedException, InterruptedException {
    while (state().phase() == Serverless.Phase.SUSPENDING) {
      reports.send(released);
      pause(TICK);
    }
  }

  /** Null if the table is being suspended before it could be served. */
  private @Nullable AttachedTable attach() throws EndedException, InterruptedException {
    long started = System.nanoTime();
    while (state().phase() != Serverless.Phase.SUSPENDING) {
      try {
        AttachedTable table = fenceAndAttach();
        metrics.attached(table, System.nanoTime() - started);
        return table;
      } catch (WalException error) {
        retryAfter(error, error.kind() == WalException.Kind.UNAVAILABLE ? OUTAGE_GRACE : Duration.ZERO,
            started);
      } catch (StorageException error) {
        retryAfter(error, error.kind() == StorageException.Kind.UNAVAILABLE ? OUTAGE_GRACE : Duration.ZERO,
            started);
      }
    }
    return null;
  }

  private AttachedTable fenceAndAttach() throws WalException, StorageException, InterruptedException {
    long started = System.nanoTime();
    Wal.Fenced fenced = wal.fence(writer);
    long fencedAt = System.nanoTime();
    AttachedTable table = new AttachedTable(parts.store(), parts.storage(), writer, fenced);
    long attachNanos = System.nanoTime() - fencedAt;
    LOG.info("table {}, epoch {}: fenced in {} ms, attached in {} ms", writer.table(), writer.epoch(),
        TimeUnit.NANOSECONDS.toMillis(fencedAt - started), TimeUnit.NANOSECONDS.toMillis(attachNanos));
    if (!fenced.released()) {
      Thread.sleep(CommitQueue.SUCCESSOR_WAIT.minusNanos(attachNanos));
    }
    parts.commits().commit(parts.store().log().endPosition(), started, fenced.extent());
    return table;
  }

  private void retryAfter(Exception error, Duration grace, long startedNanos)
      throws EndedException, InterruptedException {
    if (System.nanoTime() - startedNanos < grace.toNanos()) {
      pause(TICK);
      return;
    }
    LOG.warn("table {} cannot wake: {}", writer.table(), error.getMessage());
    reports.send(Reports.of(ComputeEvent.COMPUTE_WAKE_ERROR).setError(String.valueOf(error.getMessage())));
    pause(BROKEN_RETRY);
  }

  private void serve(AttachedTable table) throws EndedException, InterruptedException {
    long activity = -1;
    long activeAt = System.nanoTime();
    for (Serverless state = state(); state.phase() != Serverless.Phase.SUSPENDING; state = state()) {
      table.advancePin();
      long count = parts.activity().applyAsLong(writer.table());
      if (state.phase() == Serverless.Phase.WAKING) {
        reports.send(Reports.of(ComputeEvent.COMPUTE_SERVING));
      } else if (count != activity || hasOpenRequests()) {
        activity = count;
        activeAt = System.nanoTime();
      } else if (state.suspendAfterMs() > 0
          && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - activeAt) >= state.suspendAfterMs()) {
        reports.send(Reports.of(ComputeEvent.COMPUTE_IDLE));
      }
      pause(TICK);
    }
  }

  /** Returns when every command that ran here is committed and confirmed by the lease. */
  private void drain() throws EndedException, InterruptedException {
    long stopped = System.nanoTime();
    long end = parts.store().log().endPosition();
    while (parts.commits().mustHave(writer.table(), writer.fromSlot(), end)) {
      pause(Duration.ofMillis(2));
    }
    parts.commits().seal();
    shipper.close();
    while (hasOpenRequests() && System.nanoTime() - stopped < MAX_STREAMING_AT_SUSPEND.toNanos()) {
      pause(TICK);
    }
  }

  private void release() {
    try {
      wal.release(writer);
    } catch (WalException error) {
      LOG.warn("table {} was not released at the WAL, so its next wake waits out the lease: {}",
          writer.table(), error.getMessage());
    }
  }

  private void stopAdmitting() {
    parts.admission().close(parts.store().locks());
    parts.executor().recheckWaiting();
  }

  private boolean hasOpenRequests() {
    return parts.store().snapshots().count() > 0 || parts.executor().isFetching();
  }

  /** Waits for a topology change or the timeout, then does what is due in every phase. */
  private void pause(Duration timeout) throws EndedException, InterruptedException {
    if (changes.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
      changes.drainPermits();
    }
    parts.commits().expire();
    table();
    LogException disk = parts.store().log().failure();
    String failure = disk == null ? shipper.failure() : disk.getMessage();
    if (failure != null) {
      reports.send(Reports.of(ComputeEvent.COMPUTE_FAILED).setError(failure));
      throw new EndedException(failure);
    }
  }

  private Table table() throws EndedException {
    Table table = parts.topology().table(writer.table());
    if (table == null || table.state() == TableState.DROPPING) {
      throw new EndedException("it was dropped");
    }
    SlotRange range = table.range(0);
    if (range.leader() != parts.self() || range.epoch() != writer.epoch() || !parts.manager().isMember()) {
      throw new EndedException("it was suspended or reassigned");
    }
    return table;
  }

  private Serverless state() throws EndedException {
    return Objects.requireNonNull(table().serverless());
  }
}
