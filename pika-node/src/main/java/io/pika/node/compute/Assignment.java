package io.pika.node.compute;

import com.google.protobuf.ByteString;
import io.pika.core.model.Serverless;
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
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One table at one epoch on this compute node: attach, serve, release, detach. Runs on a thread of its own. */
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

  /**
   * What the assignments of a process share.
   *
   * @param writerId see {@link Wal.Writer#id}
   * @param isRetired whether the process is about to exit, as of the last {@link #follow}
   */
  record Host(ComputeParts parts, long writerId, ComputeMetrics metrics, BackgroundWork background,
      BooleanSupplier isRetired) {}

  private final Host host;
  private final ComputeParts parts;
  private final Semaphore changes = new Semaphore(0);
  private final Wal.Writer writer;
  private final int walGroup;
  private final Wal wal;
  private final Reports reports;
  /** Null once the topology has taken the table away. */
  private volatile @Nullable Serverless current;
  private volatile boolean failed;
  /** Null until the table is attached. */
  private @Nullable Attached attached;

  private record Attached(AttachedTable table, CommitQueue commits, WalShipper shipper) {}

  Assignment(Host host, Table table) {
    this.host = host;
    this.parts = host.parts;
    this.writer = new Wal.Writer(table.id(), 0, table.slots() - 1, table.range(0).epoch(), host.writerId);
    this.walGroup = Objects.requireNonNull(table.serverless()).walGroup();
    this.wal = parts.wal().apply(walGroup);
    this.reports = new Reports(parts.manager(), writer);
    this.current = table.serverless();
  }

  static boolean isAssigned(Table table, int node) {
    return table.isServerless() && table.state() != TableState.DROPPING && table.range(0).leader() == node;
  }

  long epoch() {
    return writer.epoch();
  }

  /** Whether it serves its table, or still may. Any thread. */
  boolean isLive() {
    return current != null && !failed;
  }

  /** Called after each topology change. */
  void follow() {
    Table table = parts.topology().table(writer.table());
    Serverless next = table != null && isAssigned(table, parts.self())
        && table.range(0).epoch() == writer.epoch() ? table.serverless() : null;
    if (current != null && !Objects.equals(current, next)) {
      current = next;
      changes.release();
    }
  }

  /**
   * Returns when the assignment is over. Replies that still wait then get an error. If the process exits they are never sent, so that
   * gateways retry the reads at the successor.
   */
  void run() throws InterruptedException {
    try {
      long keys = state().activation().keys();
      attached = attach();
      if (attached == null) {
        reportUntilSuspended(Reports.of(ComputeEvent.COMPUTE_RELEASED).setKeys(keys));
      } else {
        run(attached);
      }
    } catch (EndedException ended) {
      LOG.info("table {} is no longer served here: {}", writer.table(), ended.getMessage());
      giveUp(String.valueOf(ended.getMessage()));
    }
    if (attached != null && !host.isRetired.getAsBoolean()) {
      attached.commits.abort();
      host.metrics.detached(attached.table);
      parts.store().dropTable(writer.table());
    }
  }

  private void run(Attached open) throws EndedException, InterruptedException {
    AttachedTable table = open.table;
    // The table is closed before the loader, which ends the reads that the loader waits for.
    try (BackgroundWork.Loader loader = host.background.loader(writer.table(), table);
        table;
        WalShipper shipper = open.shipper) {
      shipper.start();
      parts.admission().open(writer);
      try {
        host.background.expireIfSmall(writer, table);
        reports.send(Reports.of(ComputeEvent.COMPUTE_SERVING));
        loader.start();
        serve(table);
      } finally {
        stopAdmitting();
      }
      drain(open);
      ComputeReport.Builder released = Reports.of(ComputeEvent.COMPUTE_RELEASED)
          .setKeys(parts.store().keys(writer.table(), writer.fromSlot(), writer.toSlot()))
          .setIdleWaits(ByteString.copyFrom(parts.idleWaits().apply(writer.table())));
      release();
      table.saveHotSet();
      reportUntilSuspended(released);
    }
  }

  /** Repeats the report of a failure until the manager has moved the table, or the process has no other table left. */
  private void giveUp(String failure) throws InterruptedException {
    while (current != null && !host.isRetired.getAsBoolean()) {
      reports.send(Reports.of(ComputeEvent.COMPUTE_FAILED).setError(failure));
      awaitChange(TICK);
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
  private @Nullable Attached attach() throws EndedException, InterruptedException {
    long started = System.nanoTime();
    while (state().phase() != Serverless.Phase.SUSPENDING) {
      try {
        Attached open = fenceAndAttach();
        host.metrics.attached(open.table, System.nanoTime() - started);
        return open;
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

  private Attached fenceAndAttach() throws WalException, StorageException, InterruptedException {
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
    parts.admission().assign(writer);
    CommitQueue commits = parts.commits().open(writer.table(), table.frames(),
        parts.topology().config().walGroup(walGroup).map(group -> group.members().size()).orElse(1));
    commits.commit(table.frames().endPosition(), started, fenced.extent());
    return new Attached(table, commits,
        new WalShipper(parts.store().log(), table, wal, writer, commits, host.metrics));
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
      table.trimCache();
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
  private void drain(Attached open) throws EndedException, InterruptedException {
    long stopped = System.nanoTime();
    while (open.commits.mustWait(Long.MAX_VALUE)) {
      pause(Duration.ofMillis(2));
    }
    open.commits.seal();
    open.shipper.close();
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
    parts.admission().close(writer, parts.store().locks());
    parts.executor().recheckWaiting();
  }

  private boolean hasOpenRequests() {
    return parts.store().snapshots().hasOpen(writer.table()) || parts.executor().isFetching(writer.table());
  }

  /** Waits for a topology change or the timeout, then does what is due in every phase. */
  private void pause(Duration timeout) throws EndedException, InterruptedException {
    awaitChange(timeout);
    state();
    LogException disk = parts.store().log().failure();
    String shipping = attached == null ? null : attached.shipper.failure();
    String failure = disk == null ? shipping : disk.getMessage();
    if (failure != null) {
      reports.send(Reports.of(ComputeEvent.COMPUTE_FAILED).setError(failure));
      failed = true;
      throw new EndedException(failure);
    }
  }

  private void awaitChange(Duration timeout) throws InterruptedException {
    if (changes.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
      changes.drainPermits();
    }
    if (attached != null) {
      host.metrics.timedOut(attached.commits.expire());
    }
  }

  private Serverless state() throws EndedException {
    Serverless state = current;
    if (state == null || host.isRetired.getAsBoolean()) {
      throw new EndedException("it was suspended, reassigned or dropped");
    }
    return state;
  }
}
