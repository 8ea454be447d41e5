package io.pika.node.compute.reader;

import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.node.compute.ComputeParts;
import io.pika.node.compute.IdleTimer;
import io.pika.node.compute.TableRole;
import io.pika.node.compute.standby.Standby;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Keeps a {@link Standby} of a whole table while the topology lists this node as its reader, and reports its readiness, lag and reads. The
 * compute node closes the standby afterwards, unless the next role takes it over.
 */
public final class ReaderRole implements TableRole {
  private static final Duration TICK = Duration.ofMillis(100);
  private static final Duration REPORT_INTERVAL = Duration.ofMillis(500);

  private final ComputeParts parts;
  private final Table table;
  private final long id;
  private final BooleanSupplier isRetired;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final long readsBefore;
  private final IdleTimer idle = new IdleTimer();

  /** What the manager has published. */
  private volatile boolean listedReady;
  private volatile boolean failed;

  private CompletableFuture<?> call = CompletableFuture.completedFuture(true);
  private long reportedNanos = System.nanoTime();

  private ReaderRole(ComputeParts parts, Table table, long id, BooleanSupplier isRetired) {
    this.parts = parts;
    this.table = table;
    this.id = id;
    this.isRetired = isRetired;
    this.readsBefore = parts.activity().applyAsLong(table.id());
  }

  public static TableRole.Source source(ComputeParts parts) {
    return (table, isRetired) -> table.layout().reader(parts.self())
        .map(reader -> new ReaderRole(parts, table, reader.id(), isRetired)).orElse(null);
  }

  @Override
  public void follow() {
    Optional.ofNullable(parts.topology().table(table.id()))
        .filter(current -> current.state() != TableState.DROPPING)
        .flatMap(current -> current.layout().reader(parts.self())).filter(reader -> reader.id() == id)
        .ifPresentOrElse(reader -> listedReady = reader.ready(), ended::countDown);
  }

  @Override
  public boolean isLive() { return ended.getCount() > 0; }

  @Override
  public boolean hasFailed() {
    return failed;
  }

  @Override
  public long idleMs() {
    return idle.idleMs();
  }

  @Override
  public Outcome run() throws InterruptedException {
    Standby standby = parts.standbys().open(table, 0, table.slots() - 1);
    while (!ended.await(TICK.toNanos(), TimeUnit.NANOSECONDS) && !isRetired.getAsBoolean()) {
      idle.observe(parts.activity().applyAsLong(table.id()));
      if (call.isDone() && (standby.isReady() != listedReady
          || System.nanoTime() - reportedNanos >= REPORT_INTERVAL.toNanos())) {
        ComputeReport report = report(standby).setTable(table.id()).build();
        call = parts.manager().report(report);
        reportedNanos = System.nanoTime();
        failed = report.getEvent() == ComputeEvent.COMPUTE_FAILED;
      }
    }
    return Outcome.ENDED;
  }

  private ComputeReport.Builder report(Standby standby) {
    String failure = standby.failure();
    if (failure != null) {
      return ComputeReport.newBuilder().setEvent(ComputeEvent.COMPUTE_FAILED).setError(failure);
    }
    Standby.Lag lag = standby.lag();
    return ComputeReport.newBuilder().setEvent(ComputeEvent.COMPUTE_FOLLOWING).setReady(standby.isReady())
        .setLagBytes(lag.bytes())
        .setLagMs(lag.ms()).setReads(parts.activity().applyAsLong(table.id()) - readsBefore);
  }
}
