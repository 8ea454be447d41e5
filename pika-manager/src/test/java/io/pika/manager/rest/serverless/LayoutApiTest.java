package io.pika.manager.rest.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.ReadConsistency;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.core.topology.TopologyCodec;
import io.pika.manager.control.Term;
import io.pika.manager.rest.RestTestServer.Answer;
import io.pika.manager.rest.ServerlessFixture;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

final class LayoutApiTest {
  private static final String RELOCATE = "/tables/shop/relocate";
  private static final String CONSISTENCY = "/tables/shop/read-consistency";

  private final ServerlessFixture cluster = new ServerlessFixture();

  LayoutApiTest() throws Exception {}

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aRelocationWaitsForANodeAndShowsEachRole() throws Exception {
    cluster.activate();
    assertThat(cluster.call("POST", RELOCATE, "{}").status()).isEqualTo(202);
    int target = cluster.addCompute();
    assertThat(cluster.server.term().controller().await(() -> cluster.shop().layout().handover() != null,
        Duration.ofMinutes(1))).isTrue();
    report(cluster.shop().computeNode(), ComputeEvent.COMPUTE_PREPARED);
    report(target, ComputeEvent.COMPUTE_FOLLOWING);
    assertThat(view().findValuesAsString("role")).containsExactly("writer", "target");
    assertThat(view().at("/compute/1/lagMs").asInt()).isEqualTo(12);
    assertThat(view().at("/handover/stage").asString()).isEqualTo("warming");
    report(target, ComputeEvent.COMPUTE_PREPARED);
    assertThat(view().findValuesAsString("role")).containsExactly("writer", "departing");
    assertThat(view().get("relocating").asBoolean()).isTrue();
    report(target, ComputeEvent.COMPUTE_SERVING);
    assertThat(view().get("relocating").asBoolean()).isFalse();
    assertThat(cluster.metrics()).contains("pika_serverless_handovers_total{outcome=\"completed\"} 1.0");
  }

  @Test
  void aRelocationIsNotDoneWhileTheTableIsOnItsSource() throws Exception {
    int writer = cluster.activate();
    assertThat(LayoutApi.failure(cluster.shop(), writer)).isEqualTo("is on node " + writer + " again");
    assertThat(LayoutApi.failure(cluster.shop(), writer + 1)).isEmpty();
    assertThat(cluster.call("POST", RELOCATE, "{}").status()).isEqualTo(202);
    assertThat(cluster.call("POST", "/tables/shop/suspend?wait=0", "{}").status()).isEqualTo(202);
    assertThat(view().get("relocating").asBoolean()).isFalse();
    assertThat(LayoutApi.isOver(cluster.shop())).isFalse();
  }

  @Test
  void impossibleRelocationsAreRefused() throws Exception {
    assertThat(code(cluster.call("POST", RELOCATE, "{}"))).isEqualTo("table_not_active");
    int writer = cluster.activate();
    assertThat(code(cluster.call("POST", RELOCATE, "{'from':1}"))).isEqualTo("invalid_source");
    for (int to : List.of(writer, 1, 99, -1)) {
      assertThat(code(cluster.call("POST", RELOCATE, "{'to':" + to + "}"))).isEqualTo("invalid_target");
    }
  }

  @Test
  void readConsistencyIsASetting() throws Exception {
    long before = cluster.shop().settingsVersion();
    assertThat(code(cluster.call("PUT", CONSISTENCY, "{'readConsistency':'weak'}")))
        .isEqualTo("invalid_field");
    assertThat(view().get("readConsistency").asString()).isEqualTo("strong");
    cluster.call("PUT", CONSISTENCY, "{'readConsistency':'session'}");
    assertThat(TopologyCodec.decode(TopologyCodec.encode(cluster.shop().table())).readConsistency())
        .isEqualTo(ReadConsistency.SESSION);
    assertThat(cluster.shop().settingsVersion()).isNotEqualTo(before);
    assertThat(cluster.get("/audit").findValuesAsString("readConsistency")).contains("session");
  }

  private void report(int node, ComputeEvent event) {
    Term term = cluster.server.term();
    term.serverless()
        .requestFor(ComputeReport.newBuilder().setTable(cluster.shop().id()).setNodeId(node)
            .setEpoch(cluster.shop().epoch())
            .setEvent(event).setLagMs(12).build())
        .ifPresent(request -> term.submit(request).join());
  }

  private JsonNode view() throws Exception {
    return cluster.get("/tables/shop").get("serverless");
  }

  private static String code(Answer answer) {
    return answer.json().get("code").asString();
  }
}
