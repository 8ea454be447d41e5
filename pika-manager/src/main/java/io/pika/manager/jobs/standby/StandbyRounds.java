package io.pika.manager.jobs.standby;

import io.grpc.StatusRuntimeException;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.RegionRole;
import io.pika.core.rpc.ObjectsProto.StandbyCheckpoint;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.objects.StorageObjects;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.plan.Alert;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the rounds of this cluster's {@link RegionRole} while the manager leads, and reports their outcome. Thread-safe. */
public final class StandbyRounds implements MeterBinder {
  /** Above small-upload-interval and an interval on each side, with time for the replication. */
  private static final Duration MAX_LAG = Duration.ofMinutes(20);
  private static final Duration FENCING_INTERVAL = Duration.ofSeconds(1);
  private static final Duration CATCH_UP_VALID = Duration.ofSeconds(10);

  enum Depth {
    CHECKPOINT,
    /** For a promotion: also copies the uploads after the last checkpoint, and checks every table. */
    ALL_THAT_ARRIVED
  }

  interface Round {
    StandbyStatus run(Depth depth) throws IOException, InterruptedException;
  }

  private record Outcome(Term term, RegionRole role, StandbyStatus status) {}

  private final Supplier<@Nullable Term> terms;
  private final NodeChannels channels;
  private final LongSupplier nowMs;
  private final Semaphore catchUps = new Semaphore(0);
  private volatile @Nullable Outcome last;
  /** Guarded by this object, like the next field. */
  private boolean catchingUp;
  private long caughtUpAtMs;

  public StandbyRounds(Supplier<@Nullable Term> terms, NodeChannels channels, LongSupplier nowMs) {
    this.terms = terms;
    this.channels = channels;
    this.nowMs = nowMs;
  }

  public Workers.Work<RegionRole> work(Duration interval) {
    return new Workers.Work<>() {
      @Override
      public Set<RegionRole> due(Term term) {
        RegionRole role = term.state().config().role();
        return role.equals(RegionRole.NONE) ? Set.of() : Set.of(role);
      }

      @Override
      public void attempt(Term term, RegionRole role) throws InterruptedException {
        repeat(term, role, interval);
      }
    };
  }

  private void repeat(Term term, RegionRole role, Duration interval) throws InterruptedException {
    Round round = switch (role.kind()) {
      case NONE, PRIMARY, FENCED -> new Primary(term, channels, nowMs);
      case STANDBY -> new Follower(term, channels);
      case PROMOTED -> _ -> watchSource(term, role);
    };
    for (boolean catchUp = false; term.state().config().role().equals(role);) {
      Depth depth = catchUp ? Depth.ALL_THAT_ARRIVED : Depth.CHECKPOINT;
      StandbyStatus status = run(round, depth, status(term));
      finished(new Outcome(term, role, status), depth);
      boolean fencing = role.kind() == RegionRole.Kind.FENCED && !status.lossless()
          && status.error().isEmpty();
      catchUp = catchUps.tryAcquire((fencing ? FENCING_INTERVAL : interval).toMillis(),
          TimeUnit.MILLISECONDS);
    }
  }

  private static StandbyStatus run(Round round, Depth depth, StandbyStatus before)
      throws InterruptedException {
    try {
      return round.run(depth);
    } catch (IOException | TaskFailure e) {
      return before.failed(String.valueOf(e.getMessage()));
    } catch (StatusRuntimeException e) {
      return before.failed(NodeChannels.describe(e));
    }
  }

  /** The status has the time of the newest checkpoint that the former primary has written, unfenced, since the promotion. */
  private StandbyStatus watchSource(Term term, RegionRole role) throws IOException {
    StandbyStatus before = status(term);
    Optional<StandbyCheckpoint> newer = new Checkpoints(
        StorageObjects.of(term, channels).readingFrom(role.source()))
        .newestAfter(Math.max(role.sinceMs(), before.checkpointMs()));
    return new StandbyStatus(
        newer.map(found -> found.getFenced() ? 0 : found.getTimeMs()).orElse(before.checkpointMs()), 0, false,
        0, List.of(), List.of(), "");
  }

  private synchronized void finished(Outcome outcome, Depth depth) {
    last = outcome;
    if (depth == Depth.ALL_THAT_ARRIVED) {
      catchingUp = false;
      caughtUpAtMs = nowMs.getAsLong();
    }
    notifyAll();
  }

  /**
   * Has a standby copy all that has arrived and check every table. Returns false if that takes longer. It goes on then, and its result
   * serves one call that comes soon after its end.
   */
  public synchronized boolean catchUp(Duration timeout) throws InterruptedException {
    if (nowMs.getAsLong() - caughtUpAtMs > CATCH_UP_VALID.toMillis()) {
      catchUps.drainPermits();
      catchUps.release();
      catchingUp = true;
    }
    boolean done = await(() -> !catchingUp, timeout);
    caughtUpAtMs = 0;
    return done;
  }

  /** On a fenced primary: waits until all writers have ended and their writes are uploaded, or until the timeout. */
  public void awaitLossless(Term term, Duration timeout) throws InterruptedException {
    var _ = await(() -> status(term).lossless(), timeout);
  }

  private synchronized boolean await(BooleanSupplier condition, Duration timeout)
      throws InterruptedException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean() && deadlineNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
    }
    return condition.getAsBoolean();
  }

  /** Of the current role. */
  public StandbyStatus status(@Nullable Term term) {
    Outcome outcome = last;
    return outcome != null && outcome.term.equals(term)
        && outcome.role.equals(outcome.term.state().config().role())
            ? outcome.status
            : StandbyStatus.UNKNOWN;
  }

  public List<Alert> alerts(Term term) {
    StandbyStatus status = status(term);
    long now = nowMs.getAsLong();
    if (term.state().config().role().kind() == RegionRole.Kind.PROMOTED) {
      return now - status.checkpointMs() > MAX_LAG.toMillis()
          ? List.of()
          : alert(Alert.Code.FORMER_PRIMARY_RUNNING,
              "the former primary still accepted writes at " + Instant.ofEpochMilli(status.checkpointMs())
                  + ", and its bucket is still replicated here",
              "stop the replication now, because its deletes can damage these tables; then fence or stop that cluster");
    }
    if (!status.unreadable().isEmpty()) {
      return alert(Alert.Code.STANDBY_LAGGING, "the standby region cannot read " + status.unreadableNames(),
          "check the bucket's replication; a table is repaired when the primary's newest objects have arrived");
    }
    boolean neverComplete = status.completeMs() == 0 && !status.behind().isEmpty();
    if (status.error().isEmpty() && !neverComplete && status.lagMs(now) <= MAX_LAG.toMillis()) {
      return List.of();
    }
    return alert(Alert.Code.STANDBY_LAGGING, status.error().isEmpty()
        ? "the standby region "
            + (neverComplete ? "lacks some tables" : "is " + status.lagMs(now) / 60_000 + " minutes behind")
        : "the standby region cannot catch up: " + status.error(),
        "see ./pika standby status in both regions, and the bucket's replication");
  }

  private static List<Alert> alert(Alert.Code code, String text, String hint) {
    return List.of(new Alert(code, text, hint, 0, Alert.NO_TABLE));
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("pika_standby_lag_seconds", () -> status(terms.get()).lagMs(nowMs.getAsLong()) / 1000.0)
        .description("Age of the oldest write that a standby, or the bucket of its primary, may lack")
        .register(registry);
    Gauge.builder("pika_standby_tables_behind", () -> status(terms.get()).behind().size())
        .description("Tables of a standby that lack something of the primary's last checkpoint")
        .register(registry);
    Gauge.builder("pika_standby_tables_unreadable", () -> status(terms.get()).unreadable().size())
        .description("Tables of a standby that lack an object and could not be repaired").register(registry);
  }
}
