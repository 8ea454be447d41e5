package io.pika.node.compute;

import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.node.wal.Wal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends an assignment's reports to the manager. Callers repeat a report until the topology shows its effect; this paces the repeats. */
final class Reports {
  private static final Duration REPEAT = Duration.ofMillis(150);

  private final ComputeParts.Manager manager;
  private final Wal.Writer writer;
  private ComputeEvent last = ComputeEvent.COMPUTE_UNSPECIFIED;
  private CompletableFuture<?> call = CompletableFuture.completedFuture(true);
  private long sentNanos;

  Reports(ComputeParts.Manager manager, Wal.Writer writer) {
    this.manager = manager;
    this.writer = writer;
  }

  static ComputeReport.Builder of(ComputeEvent event) {
    return ComputeReport.newBuilder().setEvent(event);
  }

  void send(ComputeReport.Builder report) {
    if (report.getEvent() != last || (call.isDone() && System.nanoTime() - sentNanos > REPEAT.toNanos())) {
      last = report.getEvent();
      sentNanos = System.nanoTime();
      call = manager.report(report.setTable(writer.table()).setEpoch(writer.epoch()).build());
    }
  }
}
