package io.pika.node.compute;

import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.ComputeReport;
import io.pika.core.topology.Topology;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/** Keeps one call to the manager in flight. The reports that arrive meanwhile form the next one. Thread-safe. */
public final class BatchedReports implements ComputeParts.Manager {
  private static final int MAX_BATCH = 256;

  private final ComputeParts.Manager manager;
  private final Topology topology;
  /** By table: its latest report, which supersedes earlier ones. */
  private final SequencedMap<Integer, Pending> pending = new LinkedHashMap<>();
  private boolean calling;

  private record Pending(ComputeReport report, CompletableFuture<Boolean> sent) {}

  public BatchedReports(ComputeParts.Manager manager, Topology topology) {
    this.manager = manager;
    this.topology = topology;
  }

  @Override
  public CompletableFuture<?> report(ComputeReport report) {
    if (topology.config().featureLevel() < FeatureLevel.SAFEGUARDS) {
      return manager.report(report);
    }
    Pending added;
    synchronized (this) {
      added = pending.merge(report.getTable(), new Pending(report, new CompletableFuture<>()),
          (earlier, _) -> new Pending(report, earlier.sent));
      if (calling) {
        return added.sent;
      }
      calling = true;
    }
    sendNext();
    return added.sent;
  }

  private void sendNext() {
    List<Pending> batch = new ArrayList<>();
    synchronized (this) {
      while (!pending.isEmpty() && batch.size() < MAX_BATCH) {
        batch.add(pending.pollFirstEntry().getValue());
      }
      calling = !batch.isEmpty();
    }
    if (batch.isEmpty()) {
      return;
    }
    ComputeReport.Builder all = batch.getFirst().report.toBuilder();
    batch.stream().skip(1).map(Pending::report).forEach(all::addOthers);
    var _ = manager.report(all.build()).whenComplete((_, failure) -> {
      batch.forEach(each -> each.sent.complete(failure == null));
      sendNext();
    });
  }

  @Override
  public boolean isMember() { return manager.isMember(); }
}
