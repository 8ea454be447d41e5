package io.pika.manager.rest.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.rpc.CapacityReport;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.LoadSample;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.scaling.ScalingRounds;
import io.pika.manager.rest.ServerlessFixture;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

final class ScalingApiTest {
  private static final String SCALING = "/tables/shop/scaling";

  private final ServerlessFixture cluster = new ServerlessFixture();
  private final Term term = cluster.server.term();
  private final ScalingRounds rounds = new ScalingRounds(term, Duration.ofMinutes(5));

  ScalingApiTest() throws Exception {
    assertThat(cluster.call("PUT", SCALING, "{'min':{'units':0.5},'max':{'units':8}}").status())
        .isEqualTo(200);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void theAuditLogHasTheNewBounds() throws Exception {
    assertThat(cluster.get("/audit").toString()).contains("0.5-8.0");
  }

  @Test
  void badBoundsChangeNothing() throws Exception {
    JsonNode before = cluster.get(SCALING);
    for (String max : List.of("{'units':1.25}", "{'units':'2'}", "{'units':0}", "{'units':-1}",
        "{'units':1e999}", "{'readers':1.5}",
        "{'readers':16}", "{'writers':2}", "{'cores':1}", "8")) {
      assertThat(cluster.call("PUT", SCALING, "{'max':" + max + "}").status()).as(max).isEqualTo(400);
    }
    assertThat(cluster.get(SCALING)).isEqualTo(before);
    cluster.call("POST", "/tables", "{'name':'classic'}");
    assertThat(cluster.call("GET", "/tables/classic/scaling", "").json().path("code").asString())
        .isEqualTo("not_serverless");
  }

  @Test
  void aResizeShowsWithItsReasonAndInTheHistory() throws Exception {
    report(cluster.activate(), 3, 8);
    cluster.server.recorder.look();
    rounds.next(0).forEach(this::submit);
    for (int i = 0; i < 2; i++) {
      cluster.server.nowMs.addAndGet(10_000);
      cluster.server.recorder.look();
    }
    assertThat(cluster.get(SCALING).at("/desired/units").asDouble()).isEqualTo(5);
    assertThat(cluster.get("/occurrences").findValuesAsString("text"))
        .contains(
            "table shop scales from 0.5 to 5.0 units: CPU demand is 0.0 units on average and 3.0 at the peak, 0 % of it for reads");
    JsonNode series = cluster.get("/history?table=shop").get("series");
    Map.of("capacity", "0.5,5.0", "load", "3.0,3.0", "writers", "1,1")
        .forEach((name, values) -> assertThat(series.get(name).toString()).contains(values));
  }

  @Test
  void foreignAndImplausibleSamplesAreIgnored() throws Exception {
    report(cluster.activate(), Double.NaN, Double.NaN);
    report(cluster.addCompute(), 100, 8);
    assertThat(rounds.next(0)).isEmpty();
    assertThat(cluster.get(SCALING).at("/load/demandUnits").asDouble()).isZero();
  }

  @Test
  void aTableThatOutgrowsItsHostMovesOnce() {
    int writer = cluster.activate();
    report(writer, 3, 4);
    report(cluster.addCompute(), 0, 4);
    NodeInfo elsewhere = new NodeInfo(0, "host", 1, 0, 2, 3, "",
        new NodeProfile("far", Set.of(NodeRole.COMPUTE), 0, 0, "", "large"));
    int spare = submit(new Request.RegisterNode(elsewhere, "", "far", "1", 1));
    report(spare, 0, 16);
    rounds.next(0).forEach(this::submit);
    Request move = new ServerlessRequest.Relocate(cluster.shop().id(), writer, spare,
        "its host is full: 5.0 of 4.0 units are reserved");
    assertThat(rounds.next(1000)).containsExactly(move);
    submit(move);
    assertThat(rounds.next(2000)).isEmpty();
  }

  private void report(int node, double demandUnits, double hostUnits) {
    term.heard(node, HeartbeatRequest.newBuilder().setNodeId(node).setStartedAtMs(1).setServes(true)
        .setCapacity(CapacityReport.newBuilder().setNodeUnits(16).setHostUnits(hostUnits)
            .putTables(cluster.shop().id(), LoadSample.newBuilder().setDemandUnits(demandUnits).build()))
        .build());
  }

  private int submit(Request request) {
    return (int) ((Decision.Accepted) term.submit(request).join()).answer();
  }
}
