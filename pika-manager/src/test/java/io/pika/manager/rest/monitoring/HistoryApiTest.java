package io.pika.manager.rest.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.Load;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.core.rpc.SlowCommand;
import io.pika.core.rpc.SlowLogAnswer;
import io.pika.core.rpc.TableReplicas;
import io.pika.manager.control.NodeOrders;
import io.pika.manager.rest.RestTestServer;
import io.pika.manager.state.access.Role;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What was and what is wrong, through the API; the test says when the cluster is looked at. */
final class HistoryApiTest {
  private RestTestServer server;
  private String operator;

  @BeforeEach
  void start() throws Exception {
    server = new RestTestServer();
    operator = server.token(Role.OPERATOR);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private JsonNode get(String path) throws Exception {
    return server.call(operator, "GET", "/api/v1" + path, "").json();
  }

  private void look() {
    server.recorder.look();
    server.nowMs.addAndGet(10_000);
  }

  @Test
  void figuresComeInStepsAndNullWhereThereAreNone() throws Exception {
    server.node(1);
    server.term().heard(1, HeartbeatRequest.newBuilder().setNodeId(1).setStartedAtMs(1).setKeys(70)
        .setAppliedVersion(Long.MAX_VALUE)
        .setLoad(Load.newBuilder().setIntervalMs(1000).addAllLatency(List.of(5L)))
        .build());
    look();
    look();
    JsonNode history = get("/history?series=operations,keys&node=1");
    assertThat(history.path("stepSeconds").asInt()).isEqualTo(10);
    JsonNode operations = history.path("series").path("operations");
    assertThat(operations.path(operations.size() - 2).asDouble()).isEqualTo(5);
    assertThat(operations.path(0).isNull()).isTrue();
    assertThat(history.path("series").path("keys").path(operations.size() - 2).asInt()).isEqualTo(70);
    assertThat(history.path("series").has("p50")).isFalse();
    for (String wrong : List.of("series=speed", "node=1&table=a", "from=yesterday",
        "from=2000-01-01T00:00:00Z&to=5",
        "points=0")) {
      assertThat(server.call(operator, "GET", "/api/v1/history?" + wrong, "").status()).as(wrong)
          .isEqualTo(400);
    }
  }

  @Test
  void whatHappensIsToldOnceAndInPages() throws Exception {
    look();
    server.node(1);
    look();
    server.call(operator, "POST", "/api/v1/tables", "{\"name\":\"shop\"}");
    Awaitility.await().atMost(20, TimeUnit.SECONDS).until(() -> {
      server.knowsAll(1);
      return get("/jobs").path("jobs").path(0).path("status").asString().equals("done");
    });
    look();
    look();
    JsonNode all = get("/occurrences").path("occurrences");
    assertThat(all.valueStream().map(each -> each.path("kind").asString())).containsExactly("table-created",
        "node-joined", "manager-leads");
    assertThat(all.path(0).path("table").asString()).isEqualTo("shop");
    JsonNode page = get("/occurrences?limit=1");
    assertThat(get("/occurrences?before=" + page.path("next").asInt()).path("occurrences").size())
        .isEqualTo(2);
  }

  @Test
  void aNodeIsAskedForItsSlowCommands() throws Exception {
    server.node(1);
    assertThat(server.call(operator, "GET", "/api/v1/nodes/1/slow-log", "").status()).isEqualTo(503);
    server.term().attends(1, 0, new NodeOrders.Line() {
      @Override
      public void send(Order order) {
        SlowCommand slow = SlowCommand.newBuilder().setId(4).setAtMs(1000).setMicros(12_000)
            .setClient("10.0.0.7:1")
            .addArguments(ByteString.copyFromUtf8("GET"))
            .addArguments(ByteString.copyFrom(new byte[]{'k', 0}))
            .build();
        Thread.ofVirtual()
            .start(() -> server.term().answered(1, 0, OrderAnswer.newBuilder().setId(order.getId())
                .setSlowLog(SlowLogAnswer.newBuilder().addCommands(slow)).build()));
      }

      @Override
      public void end() {}
    });
    JsonNode entry = get("/nodes/1/slow-log?limit=5").path("entries").path(0);
    assertThat(entry.path("command").asString()).isEqualTo("GET");
    assertThat(entry.path("arguments").path(0).asString()).isEqualTo("k\\x00");
    assertThat(entry.path("micros").asInt()).isEqualTo(12_000);
  }

  @Test
  void writesThatOnlyOneNodeHasAreAnAlertWhenTheyStayThere() throws Exception {
    server.node(1);
    for (int i = 0; i < 3; i++) {
      server.reports(1, TableReplicas.newBuilder().setTable(5).setAloneRecords(7).setAloneMs(9_000).build());
      look();
    }
    JsonNode alert = get("/alerts").path("alerts").path(0);
    assertThat(alert.path("code").asString()).isEqualTo("writes-on-one-node");
    assertThat(alert.path("text").asString()).contains("7 unreplicated writes", "9 s");
  }

  @Test
  void theFreeSpaceOfADiskThatNodesShareCountsOnce() throws Exception {
    // The last two nodes do not identify their disk, and have the same host.
    long[] diskIds = {7, 7, 8, 0, 0};
    long[] freeBytes = {100, 100, 20, 3, 3};
    for (int i = 0; i < diskIds.length; i++) {
      server.node(i + 1);
      server.term().heard(i + 1, HeartbeatRequest.newBuilder().setNodeId(i + 1).setStartedAtMs(1)
          .setDiskId(diskIds[i]).setDiskFreeBytes(freeBytes[i]).setDiskUsedBytes(1).build());
    }

    assertThat(get("/cluster").path("diskFreeBytes").asLong()).isEqualTo(123);
    assertThat(get("/cluster").path("diskUsedBytes").asLong()).isEqualTo(5);
  }

  @Test
  void anAlertSaysWhatToDoAndSinceWhen() throws Exception {
    server.node(1);
    server.term().heard(1,
        HeartbeatRequest.newBuilder().setNodeId(1).setStartedAtMs(1).setDiskFreeBytes(5L << 20)
            .setDiskUsedBytes(1L << 30).setAppliedVersion(Long.MAX_VALUE).build());
    look();
    String first = get("/alerts").path("alerts").path(0).path("since").asString();
    look();
    JsonNode alert = get("/alerts").path("alerts").path(0);
    assertThat(alert.path("code").asString()).isEqualTo("disk-nearly-full");
    assertThat(alert.path("node").asInt()).isEqualTo(1);
    assertThat(alert.path("since").asString()).isEqualTo(first);
    assertThat(alert.path("hint").asString()).isNotEmpty();
    server.term().heard(1,
        HeartbeatRequest.newBuilder().setNodeId(1).setStartedAtMs(1).setDiskFreeBytes(500L << 30)
            .setAppliedVersion(Long.MAX_VALUE).build());
    look();
    assertThat(get("/alerts").path("alerts").size()).isZero();
    assertThat(
        get("/occurrences").path("occurrences").valueStream().map(each -> each.path("kind").asString()))
        .startsWith("alert-ended", "alert-began");
  }
}
