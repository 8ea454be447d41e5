package io.pika.node.compute;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.ClusterConfigEntry;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.core.rpc.TopologyUpdate;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BatchedReportsTest {
  private final List<ComputeReport> calls = new ArrayList<>();
  private final CompletableFuture<Boolean> firstAnswer = new CompletableFuture<>();
  private final ComputeParts.Manager manager = new ComputeParts.Manager() {
    @Override
    public CompletableFuture<?> report(ComputeReport report) {
      calls.add(report);
      return firstAnswer;
    }

    @Override
    public boolean isMember() { return true; }
  };

  private static ComputeReport report(int table, ComputeEvent event) {
    return ComputeReport.newBuilder().setTable(table).setEvent(event).build();
  }

  @Test
  void theLatestReportsOfManyTablesFormOneCallEvenAfterAFailure() {
    Topology topology = new Topology();
    topology.apply(TopologyCodec.decode(TopologyUpdate.newBuilder().setVersion(1).setSnapshot(true)
        .setComplete(true).setConfig(ClusterConfigEntry.newBuilder().setFeatureLevel(FeatureLevel.SAFEGUARDS))
        .build()));
    BatchedReports reports = new BatchedReports(manager, topology);
    List<CompletableFuture<?>> sent = new ArrayList<>();
    for (ComputeEvent event : List.of(ComputeEvent.COMPUTE_SERVING, ComputeEvent.COMPUTE_IDLE)) {
      for (int table = 1; table <= 100; table++) {
        sent.add(reports.report(report(table, event)));
      }
    }
    firstAnswer.completeExceptionally(new IOException("no manager"));
    assertThat(calls).hasSize(2);
    assertThat(calls.getLast().getOthersList()).hasSize(99)
        .allMatch(each -> each.getEvent() == ComputeEvent.COMPUTE_IDLE);
    assertThat(sent).allMatch(CompletableFuture::isDone);
  }
}
