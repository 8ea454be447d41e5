package io.pika.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.grpc.ComputeCredential;
import io.pika.core.model.Acks;
import io.pika.core.model.ComputeLayout;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Handover;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.WalWriter;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ServiceCallerTest {
  private final Topology topology = new Topology();

  @Test
  void credentialDecidesOnlyUntilTheTopologyCatchesUp() {
    ServiceCaller caller = new ServiceCaller(new ComputeCredential(7, 40, List.of(3)), topology);
    assertThat(caller.isReleased()).isFalse();
    assertThat(caller.mayWrite(3, 1, writer(0, 0, 1))).isTrue();
    assertThat(caller.mayWrite(4, 1, writer(0, 0, 1))).isFalse();

    topology.apply(new TopologyChange(41, true, List.of(), List.of(), List.of(), List.of()));
    assertThat(caller.isReleased()).isTrue();
    assertThat(caller.runs(3)).isFalse();
  }

  @Test
  void aFollowersCredentialGrantsNoWrites() {
    int entry = ComputeCredential.readOnly(3);
    ServiceCaller caller = new ServiceCaller(new ComputeCredential(7, 40, List.of(entry)), topology);
    assertThat(caller.runs(3)).isTrue();
    assertThat(List.of(3, entry)).noneMatch(table -> caller.mayWrite(table, 1, writer(0, 0, 1)));
  }

  @Test
  void onlyCurrentAndDepartingWritersWriteAndOnlyTheirRanges() {
    ComputeLayout layout = ComputeLayout.EMPTY.withDeparting(List.of(range(0, 1, 2, 7)))
        .withReaders(List.of(new ComputeLayout.Reader(10, 1, true)))
        .withHandover(new Handover(1, Handover.Stage.WARMING, List.of(range(0, 0, 5, 11)), List.of(), ""));
    Table table = new Table(3, "t", 2, TableState.READY, false, "", CrossSlot.REFUSE, Acks.NONE,
        List.of(range(0, 0, 3, 8), range(1, 1, 4, 9)), 0,
        new Serverless(1, new Serverless.Storage(2, 1, "t/"), 0,
            Serverless.Activation.of(Serverless.Phase.ACTIVE, 0)).with(layout));
    topology.apply(new TopologyChange(41, true, List.of(), List.of(table), List.of(), List.of()));

    assertThat(allowed(writer(0, 1, 2))).containsExactly(7);
    assertThat(allowed(writer(0, 0, 3))).containsExactly(8);
    assertThat(allowed(writer(1, 1, 4))).containsExactly(9);
    assertThat(allowed(writer(0, 1, 4))).isEmpty();
    assertThat(allowed(writer(0, 0, 5))).isEmpty();
  }

  private IntStream allowed(WalWriter writer) {
    return IntStream.rangeClosed(7, 11)
        .filter(node -> new ServiceCaller(new ComputeCredential(node, 41, List.of(3)), topology).mayWrite(3,
            1, writer));
  }

  private static SlotRange range(int from, int to, long epoch, int node) {
    return new SlotRange(from, to, epoch, node, List.of(node));
  }

  private static WalWriter writer(int from, int to, long epoch) {
    return WalWriter.newBuilder().setFromSlot(from).setToSlot(to).setEpoch(epoch).build();
  }

  @Test
  void tableThatDidNotFitTheCredentialIsRetried() {
    List<Integer> tables = IntStream.rangeClosed(0, ComputeCredential.MAX_TABLES).boxed().toList();
    ServiceCaller caller = new ServiceCaller(new ComputeCredential(7, 40, tables), topology);
    assertThat(caller.runs(tables.getLast())).isTrue();
    assertThatThrownBy(() -> caller.runs(tables.getFirst())).hasMessageStartingWith("UNAVAILABLE");
  }
}
