package io.pika.node.compute;

import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends a role's reports to the manager. Callers repeat a report until the topology shows its effect; this paces the repeats. */
final class Reports {
  private static final Duration REPEAT = Duration.ofMillis(150);

  private final ComputeParts.Manager manager;
  private final int table;
  private final long epoch;
  private ComputeEvent last = ComputeEvent.COMPUTE_UNSPECIFIED;
  private CompletableFuture<?> call = CompletableFuture.completedFuture(true);
  private long sentNanos;

  Reports(ComputeParts.Manager manager, int table, long epoch) {
    this.manager = manager;
    this.table = table;
    this.epoch = epoch;
  }

  static ComputeReport.Builder of(ComputeEvent event) {
    return ComputeReport.newBuilder().setEvent(event);
  }

  void send(ComputeReport.Builder report) {
    if (report.getEvent() != last || (call.isDone() && System.nanoTime() - sentNanos > REPEAT.toNanos())) {
      last = report.getEvent();
      sentNanos = System.nanoTime();
      call = manager.report(report.setTable(table).setEpoch(epoch).build());
    }
  }
}
