package io.pika.manager.rest.table;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.ComparedReplicas;
import io.pika.core.rpc.ComparedSlots;
import io.pika.core.rpc.ComparisonResult;
import io.pika.core.rpc.TableReplicas;
import io.pika.manager.rest.RestTestServer;
import io.pika.manager.rest.RestTestServer.Answer;
import io.pika.manager.state.access.Role;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class VerificationApiTest {
  private static final String VERIFICATION = "/api/v1/tables/shop/verification";

  private RestTestServer server;
  private String token;

  @BeforeEach
  void start() throws Exception {
    server = new RestTestServer();
    server.node(1);
    server.node(2);
    token = server.token(Role.OPERATOR);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private void create(int replicas) throws Exception {
    assertThat(server.call(token, "POST", "/api/v1/tables?wait=20",
        "{\"name\":\"shop\",\"slots\":4,\"replicas\":" + replicas + "}").status()).isEqualTo(200);
  }

  private JsonNode call(String method) throws Exception {
    Answer answer = server.call(token, method, VERIFICATION, "");
    assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
    return answer.json();
  }

  /** What a leader says of the other one's replicas. */
  private void reports(int leader, ComparisonResult result) {
    int table = requireNonNull(server.term().state().table("shop")).id();
    long order = requireNonNull(server.term().reports().comparisons().number(table));
    server.reports(leader,
        TableReplicas.newBuilder().setTable(table).setCompared(ComparedReplicas.newBuilder()
            .setOrder(order)
            .addSlots(ComparedSlots.newBuilder().setFrom(0).setTo(3).setNode(3 - leader).setResult(result)))
            .build());
  }

  @Test
  void saysWhichReplicasAreNotEqual() throws Exception {
    create(2);
    assertThat(server.call(token, "GET", VERIFICATION, "").status()).isEqualTo(404);
    JsonNode begun = call("POST");
    assertThat(begun.path("replicas").asInt()).isEqualTo(4);
    assertThat(begun.path("equal").asInt()).isZero();
    assertThat(begun.path("others").path(0).path("result").asString()).isEqualTo("waits");

    reports(1, ComparisonResult.COMPARISON_EQUAL);
    reports(2, ComparisonResult.COMPARISON_EQUAL);
    assertThat(call("GET").path("equal").asInt()).isEqualTo(4);
    assertThat(call("GET").path("others")).isEmpty();

    reports(1, ComparisonResult.COMPARISON_DIFFERENT);
    reports(2, ComparisonResult.COMPARISON_DIFFERENT);
    assertThat(call("GET").path("different").asInt()).isEqualTo(4);
    assertThat(call("GET").path("others").path(0).path("result").asString()).isEqualTo("different");

    assertThat(call("POST").path("different").asInt()).as("an order anew forgets what was found").isZero();
  }

  @Test
  void oneCopyHasNothingToBeComparedWith() throws Exception {
    create(1);
    assertThat(server.call(token, "POST", VERIFICATION, "").status()).isEqualTo(409);
  }
}
