package io.pika.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.grpc.ComputeCredential;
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
    assertThat(caller.mayWrite(3, 1, 1)).isTrue();
    assertThat(caller.mayWrite(4, 1, 1)).isFalse();

    topology.apply(new TopologyChange(41, true, List.of(), List.of(), List.of(), List.of()));
    assertThat(caller.isReleased()).isTrue();
    assertThat(caller.runs(3)).isFalse();
  }

  @Test
  void tableThatDidNotFitTheCredentialIsRetried() {
    List<Integer> tables = IntStream.rangeClosed(0, ComputeCredential.MAX_TABLES).boxed().toList();
    ServiceCaller caller = new ServiceCaller(new ComputeCredential(7, 40, tables), topology);
    assertThat(caller.runs(tables.getLast())).isTrue();
    assertThatThrownBy(() -> caller.runs(tables.getFirst())).hasMessageStartingWith("UNAVAILABLE");
  }
}
