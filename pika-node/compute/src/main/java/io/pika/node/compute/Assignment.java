package io.pika.node.compute;

import com.google.protobuf.ByteString;
import io.pika.core.grpc.ComputeCaller;
import io.pika.core.model.ComputeLayout;
import io.pika.core.model.Handover;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.node.log.LogException;
import io.pika.node.storage.StorageException;
import io.pika.node.store.WatchHandover;
import io.pika.node.store.transfer.AttachedTable;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The writer of one slot range at one epoch: fence, attach, serve, drain, release, detach. While it only serves, it has no thread. */
final class Assignment implements TableRole {
  private static final Logger LOG = LoggerFactory.getLogger(Assignment.class);
  static final Duration TICK = Duration.ofMillis(200);
  /** A shared node can have thousands of idle tables, so these are checked less often. */
  private static final long RESTING_AFTER_MS = 10_000;
  private static final int TICKS_PER_CHECK_AT_REST = 5;
  /** Clients hear of an outage only if it outlasts a raft election or a storage takeover. */
  private static final Duration OUTAGE_GRACE = Duration.ofSeconds(10);
  private static final Duration BROKEN_RETRY = Duration.ofSeconds(1);
  private static final Duration MAX_STREAMING_AT_SUSPEND = Duration.ofSeconds(5);
  /** Below the time for which the manager keeps a departing writer. */
  private static final Duration MAX_STREAMING_AT_HANDOVER = Duration.ofMinutes(4);
  /** A source that is stuck in a command or cut off from the WAL is fenced after this. */
  private static final Duration MAX_RELEASE_WAIT = Duration.ofSeconds(3);
  /** How long a release waits for notifications, so that the successor's do not overtake them. */
  private static final Duration MAX_PUBLISH_WAIT = Duration.ofMillis(500);
  /** An idle writer learns of other writers' records only by an append, and its pin holds them back until then. */
  private static final Duration PIN_REFRESH = Duration.ofSeconds(10);
  private static final Duration MIN_BACKOFF = Duration.ofNanos(200_000);

  enum Start {
    /** A wake or a failover: no previous writer is waited for. */
    WAKE,
    /** The previous writers are about to release the range. */
    HANDOVER
  }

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
   * @param shippers by WAL group
   * @param onFailure told when a table cannot wake or is given up. It may block
   */
  record Host(ComputeParts parts, long writerId, ComputeMetrics metrics, BackgroundWork background,
      BooleanSupplier isRetired, IntFunction<Shippers> shippers, Runnable onFailure) {}

  private final Host host;
  private final ComputeParts parts;
  private final Semaphore changes = new Semaphore(0);
  private final Wal.Writer writer;
  private final Start start;
  private final boolean sharesTable;
  private final int walGroup;
  private final Wal wal;
  private final Reports reports;
  private final IdleTimer idle = new IdleTimer();
  /** Null once the topology has taken the table away. */
  private volatile @Nullable Serverless current;
  private volatile boolean failed;
  /** Null until the table is attached. */
  private @Nullable Attached attached;

  /** The id of the last handover for which the hot set was saved. */
  private long preparedHandover = -1;
  private long ticksAtRest;
  private long pinRefreshedNanos = System.nanoTime();

  private record Attached(AttachedTable table, CommitQueue commits, WalShipper shipper,
      BackgroundWork.Loader loader) {}

  Assignment(Host host, Table table, SlotRange range, Start start) {
    this.host = host;
    this.parts = host.parts;
    this.writer = new Wal.Writer(table.id(), range.from(), range.to(), range.epoch(), host.writerId);
    this.start = start;
    this.sharesTable = range.slots() < table.slots();
    this.walGroup = Objects.requireNonNull(table.serverless()).walGroup();
    this.wal = parts.wal().apply(walGroup);
    this.reports = new Reports(parts.manager(), table.id(), range.epoch());
    this.current = table.serverless();
  }

  /** The range of a current or departing writer. */
  static Optional<SlotRange> rangeOf(Table table, int node) {
    return table.rangeOf(node).or(() -> table.layout().departing(node));
  }

  @Override
  public boolean isLive() { return current != null; }

  @Override
  public boolean hasFailed() {
    return failed;
  }

  @Override
  public long idleMs() {
    return idle.idleMs();
  }

  @Override
  public void follow() {
    Table table = parts.topology().table(writer.table());
    Serverless next = table != null && table.state() != TableState.DROPPING
        && rangeOf(table, parts.self()).filter(range -> range.epoch() == writer.epoch()).isPresent()
            ? table.serverless()
            : null;
    if (current != null && !Objects.equals(current, next)) {
      current = next;
      changes.release();
    }
  }

  /**
   * When the assignment is over, replies that still wait get an error. If the process exits they are never sent, so that
   * gateways retry the reads at the successor.
   */
  @Override
  public Outcome run() throws InterruptedException {
    try {
      boolean isFirst = attached == null;
      long keys = isFirst && !sharesTable ? state().activation().keys() : 0;
      attached = isFirst ? attach() : attached;
      if (attached == null) {
        reportUntilEnded(Reports.of(ComputeEvent.COMPUTE_RELEASED).setKeys(keys)
            .setNextExpiryMs(Serverless.Activation.UNKNOWN_EXPIRY));
      } else if (run(attached, isFirst ? this::open : _ -> {}) == Outcome.PARKED) {
        return Outcome.PARKED;
      }
    } catch (EndedException ended) {
      LOG.atLevel(logLevel()).log("table {} is no longer served here: {}", writer.table(),
          ended.getMessage());
      giveUp(String.valueOf(ended.getMessage()));
    }
    if (attached != null && !host.isRetired.getAsBoolean()) {
      attached.commits.abort();
      host.metrics.detached(attached.table);
      parts.store().dropTable(writer.table());
    }
    return Outcome.ENDED;
  }

  /** A rehearsal wakes its sample table many times. */
  private Level logLevel() {
    return writer.table() == ComputeCaller.WARM_UP_TABLE ? Level.DEBUG : Level.INFO;
  }

  private Outcome run(Attached open, Consumer<Attached> first) throws EndedException, InterruptedException {
    boolean parked = false;
    try {
      try {
        first.accept(open);
        parked = serve(open);
      } finally {
        if (!parked) {
          stopAdmitting();
        }
      }
      if (!parked) {
        reportUntilEnded(isDeparting() ? handOver(open) : suspend(open));
      }
      return parked ? Outcome.PARKED : Outcome.ENDED;
    } finally {
      if (!parked) {
        open.shipper.close();
        // Before the loader, because it ends the reads that the loader waits for.
        open.table.close();
        open.loader.close();
      }
    }
  }

  private void open(Attached open) {
    open.shipper.start();
    if (start == Start.HANDOVER) {
      WatchHandover.load(parts.store(), writer.table(), writer.fromSlot(), writer.toSlot(), writer.epoch());
    } else {
      WatchHandover.loadAtWake(parts.store(), writer.table(), writer.fromSlot(), writer.toSlot(),
          writer.epoch());
    }
    parts.admission().open(writer);
    if (start == Start.WAKE) {
      host.background.expireIfSmall(writer, open.table);
    }
    reports.send(Reports.of(ComputeEvent.COMPUTE_SERVING));
    open.loader.start();
    idle.reset();
  }

  /** Clients wait until the release. Long replies continue after it, from their snapshots. */
  private ComputeReport.Builder handOver(Attached open) throws EndedException, InterruptedException {
    long started = System.nanoTime();
    WatchHandover.save(parts.store(), writer.table(), writer.fromSlot(), writer.toSlot(), writer.epoch());
    drain(open);
    pauseWhile(this::isPublishing, MAX_PUBLISH_WAIT);
    release();
    LOG.info("table {}, epoch {}: drained and released in {} ms", writer.table(), writer.epoch(),
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started));
    // The report can end this process and start another, which must not compete with the target's first requests.
    pauseWhile(() -> Stream.ofNullable(current).anyMatch(state -> !state.layout().pending().isEmpty()),
        MAX_RELEASE_WAIT);
    pause(TICK);
    pauseWhile(() -> hasOpenRequests() || isPublishing(), MAX_STREAMING_AT_HANDOVER);
    return Reports.of(ComputeEvent.COMPUTE_RELEASED);
  }

  private ComputeReport.Builder suspend(Attached open) throws EndedException, InterruptedException {
    if (!sharesTable) {
      WatchHandover.saveAtSuspend(parts.store(), writer.table(), writer.toSlot(), writer.epoch());
    }
    drain(open);
    pauseWhile(this::hasOpenRequests, MAX_STREAMING_AT_SUSPEND);
    ComputeReport.Builder released = Reports.of(ComputeEvent.COMPUTE_RELEASED)
        .setKeys(parts.store().keys(writer.table(), writer.fromSlot(), writer.toSlot()));
    released.setNextExpiryMs(host.background.nextExpiryMs(writer));
    if (!sharesTable) {
      released.setIdleWaits(ByteString.copyFrom(parts.idleWaits().apply(writer.table())));
    }
    release();
    open.table.saveHotSet();
    return released;
  }

  /** Repeats the report of a failure until the manager has moved the table, or the process has no other table left. */
  private void giveUp(String failure) throws InterruptedException {
    while (current != null && !host.isRetired.getAsBoolean()) {
      reports.send(Reports.of(ComputeEvent.COMPUTE_FAILED).setError(failure));
      awaitChange(TICK);
    }
  }

  private void reportUntilEnded(ComputeReport.Builder released) throws EndedException, InterruptedException {
    while (isLeaving()) {
      reports.send(released);
      pause(TICK);
    }
  }

  /** Null if the table is suspended or handed over before it could be served. */
  private @Nullable Attached attach() throws EndedException, InterruptedException {
    long started = System.nanoTime();
    long firstTry = parts.commits().clock().nanos();
    while (!isLeaving()) {
      try {
        Attached open = fenceAndAttach();
        host.metrics.attached(open.table, System.nanoTime() - started);
        return open;
      } catch (WalException error) {
        retryAfter(error, error.kind() == WalException.Kind.UNAVAILABLE ? OUTAGE_GRACE : Duration.ZERO,
            firstTry);
      } catch (StorageException error) {
        retryAfter(error, error.kind() == StorageException.Kind.UNAVAILABLE ? OUTAGE_GRACE : Duration.ZERO,
            firstTry);
      }
    }
    return null;
  }

  /** Each try waits for a commit of the WAL group, which paces the first ones. */
  private Wal.Fenced fence() throws WalException, EndedException, InterruptedException {
    long started = System.nanoTime();
    while (start == Start.HANDOVER && hasSource()
        && System.nanoTime() - started < MAX_RELEASE_WAIT.toNanos()) {
      Optional<Wal.Fenced> fenced = wal.fenceIfReleased(writer);
      if (fenced.isPresent()) {
        return fenced.get();
      }
      backOff(started);
    }
    return wal.fence(writer);
  }

  private boolean hasSource() throws EndedException {
    return state().layout().departing().stream()
        .anyMatch(source -> source.from() <= writer.toSlot() && writer.fromSlot() <= source.to());
  }

  private Attached fenceAndAttach()
      throws WalException, StorageException, EndedException, InterruptedException {
    long started = System.nanoTime();
    Wal.Fenced fenced = fence();
    long fencedAt = System.nanoTime();
    AttachedTable warm = parts.standbys().promote(writer, fenced);
    AttachedTable table = warm != null
        ? warm
        : new AttachedTable(parts.store(), parts.storage(), writer, fenced);
    long attachNanos = System.nanoTime() - fencedAt;
    LOG.atLevel(logLevel()).log("table {}, epoch {}: fenced in {} ms, attached in {} ms", writer.table(),
        writer.epoch(),
        TimeUnit.NANOSECONDS.toMillis(fencedAt - started), TimeUnit.NANOSECONDS.toMillis(attachNanos));
    if (!fenced.released()) {
      Thread.sleep(CommitQueue.SUCCESSOR_WAIT.minusNanos(attachNanos));
    }
    parts.admission().assign(writer);
    CommitQueue commits = parts.commits().open(writer.table(), table.frames(),
        parts.topology().config().walGroup(walGroup).map(group -> group.members().size()).orElse(1),
        parts.topology().isShared(parts.self())
            ? SharedLimits.OF_PROCESS.uncommittedBytes()
            : CommitQueue.MAX_UNCOMMITTED_BYTES);
    commits.commit(table.frames().endPosition(), started, fenced.extent());
    return new Attached(table, commits,
        new WalShipper(host.shippers.apply(walGroup), table, wal, writer, commits, host.metrics),
        host.background.loader(writer.table(), table));
  }

  private void retryAfter(Exception error, Duration grace, long startedNanos)
      throws EndedException, InterruptedException {
    if (grace.isPositive() && !parts.commits().clock().hasExpired(startedNanos, grace)) {
      pause(TICK);
      return;
    }
    if (state().phase() == Serverless.Phase.ACTIVE) {
      throw fail(String.valueOf(error.getMessage()));
    }
    LOG.warn("table {} cannot wake: {}", writer.table(), error.getMessage());
    reports.send(Reports.of(ComputeEvent.COMPUTE_WAKE_ERROR).setError(String.valueOf(error.getMessage())));
    host.onFailure.run();
    pause(BROKEN_RETRY);
  }

  /** Returns true as soon as there is nothing to do but to serve, and false when the table is leaving. */
  private boolean serve(Attached open) throws EndedException, InterruptedException {
    for (pause(Duration.ZERO); !isLeaving(); pause(TICK)) {
      Serverless state = state();
      if (isSettled(state)) {
        return true;
      }
      maintain(open);
      Handover handover = state.layout().handover();
      if (state.phase() == Serverless.Phase.WAKING || state.layout().pending().contains(parts.self())) {
        idle.reset();
        reports.send(Reports.of(ComputeEvent.COMPUTE_SERVING));
      } else if (handover != null) {
        prepare(open, handover);
      }
    }
    return false;
  }

  private boolean isSettled(Serverless state) {
    ComputeLayout layout = state.layout();
    return state.phase() == Serverless.Phase.ACTIVE && layout.handover() == null
        && (layout.pending().isEmpty() || !layout.pending().contains(parts.self()))
        && (layout.departing().isEmpty() || layout.departing(parts.self()).isEmpty());
  }

  @Override
  public boolean tick() {
    if (idle.idleMs() > RESTING_AFTER_MS && ++ticksAtRest % TICKS_PER_CHECK_AT_REST != 0) {
      return false;
    }
    Attached open = Objects.requireNonNull(attached);
    Serverless state = current;
    if (state == null || !isSettled(state) || failure() != null) {
      return true;
    }
    maintain(open);
    checkReplies(open);
    if (hasOpenRequests()) {
      idle.reset();
    } else if (state.suspendAfterMs() > 0 && idle.idleMs() >= state.suspendAfterMs()) {
      reports.send(Reports.of(ComputeEvent.COMPUTE_IDLE));
    }
    return false;
  }

  private void maintain(Attached open) {
    open.table.advancePin();
    open.table.trimCache();
    if (sharesTable && System.nanoTime() - pinRefreshedNanos > PIN_REFRESH.toNanos()) {
      pinRefreshedNanos = System.nanoTime();
      open.commits.renewLease();
    }
    idle.observe(parts.activity().applyAsLong(writer.table()));
  }

  private void checkReplies(Attached open) {
    host.metrics.timedOut(open.commits.expire());
    open.shipper.check();
  }

  /** Keeps a lease, so that an idle source can release without an append. */
  private void prepare(Attached open, Handover handover) {
    open.commits.renewLease();
    if (handover.awaited().contains(parts.self())) {
      if (preparedHandover != handover.id()) {
        preparedHandover = handover.id();
        open.table.shareHotSet();
      }
      reports.send(Reports.of(ComputeEvent.COMPUTE_PREPARED));
    }
  }

  /** Returns when every command that ran here is committed and confirmed by the lease. */
  private void drain(Attached open) throws EndedException, InterruptedException {
    long started = System.nanoTime();
    while (open.commits.mustWait(Long.MAX_VALUE)) {
      backOff(started);
    }
    open.commits.seal();
    open.shipper.close();
  }

  private void release() {
    try {
      wal.release(writer);
    } catch (WalException error) {
      LOG.warn("table {} was not released at the WAL, so its next writer waits out the lease: {}",
          writer.table(), error.getMessage());
    }
  }

  private void stopAdmitting() {
    parts.admission().close(writer, parts.store().locks());
    parts.executor().recheckWaiting();
  }

  private boolean hasOpenRequests() {
    return parts.store().snapshots().hasOpen(writer.table()) || parts.executor().isFetching(writer.table())
        || parts.isReplying().test(writer.table());
  }

  private boolean isPublishing() { return parts.isPublishing().test(writer.table()); }

  private boolean isDeparting() throws EndedException {
    return state().layout().departing(parts.self()).isPresent();
  }

  private boolean isLeaving() throws EndedException {
    return state().phase() == Serverless.Phase.SUSPENDING || isDeparting();
  }

  private void pauseWhile(BooleanSupplier condition, Duration limit)
      throws EndedException, InterruptedException {
    long started = System.nanoTime();
    while (condition.getAsBoolean() && System.nanoTime() - started < limit.toNanos()) {
      backOff(started);
    }
  }

  /** Pauses for a small part of the time waited so far, so that short waits end promptly and long ones are cheap. */
  private void backOff(long startedNanos) throws EndedException, InterruptedException {
    pause(Duration
        .ofNanos(Math.clamp((System.nanoTime() - startedNanos) / 8, MIN_BACKOFF.toNanos(), TICK.toNanos())));
  }

  /** Waits for a topology change or the timeout, then does what is due in every phase. */
  private void pause(Duration timeout) throws EndedException, InterruptedException {
    awaitChange(timeout);
    state();
    String failure = failure();
    if (failure != null) {
      throw fail(failure);
    }
  }

  private @Nullable String failure() {
    LogException disk = parts.store().log().failure();
    String shipping = attached == null ? null : attached.shipper.failure();
    return disk == null ? shipping : disk.getMessage();
  }

  private EndedException fail(String failure) {
    reports.send(Reports.of(ComputeEvent.COMPUTE_FAILED).setError(failure));
    failed = true;
    host.onFailure.run();
    return new EndedException(failure);
  }

  private void awaitChange(Duration timeout) throws InterruptedException {
    if (changes.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
      changes.drainPermits();
    }
    if (attached != null) {
      checkReplies(attached);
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
