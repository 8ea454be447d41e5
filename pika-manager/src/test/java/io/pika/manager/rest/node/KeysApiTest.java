package io.pika.manager.rest.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.BigKey;
import io.pika.core.rpc.BigKeysAnswer;
import io.pika.core.rpc.HotKey;
import io.pika.core.rpc.HotKeysAnswer;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.manager.control.NodeOrders;
import io.pika.manager.rest.RestTestServer;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Two nodes that answer what the test says. */
final class KeysApiTest {
  private static final String HOSTILE = "<img src=x onerror=alert(1)>\u202e\n";
  private RestTestServer server;
  private String operator;

  @BeforeEach
  void start() throws Exception {
    server = new RestTestServer();
    operator = server.token(Role.OPERATOR);
    server.node(1);
    server.node(2);
    server.call(operator, "POST", "/api/v1/tables", "{\"name\":\"shop\",\"slots\":8}");
    Awaitility.await().atMost(20, TimeUnit.SECONDS).until(() -> {
      server.knowsAll(1);
      server.knowsAll(2);
      return get(operator, "/tables/shop").path("state").asString().equals("ready");
    });
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private JsonNode get(String token, String path) throws Exception {
    return server.call(token, "GET", "/api/v1" + path, "").json();
  }

  private void answers(int node, Function<Order, OrderAnswer.Builder> answer) {
    server.term().attends(node, 0, new NodeOrders.Line() {
      @Override
      public void send(Order order) {
        Thread.ofVirtual()
            .start(() -> server.term().answered(node, 0, answer.apply(order).setId(order.getId()).build()));
      }

      @Override
      public void end() {}
    });
  }

  private static OrderAnswer.Builder big(String name, long bytes) {
    return OrderAnswer.newBuilder().setBigKeys(BigKeysAnswer.newBuilder().addKeys(
        BigKey.newBuilder().setSlot(3).setName(ByteString.copyFromUtf8(name)).setType("hash")
            .setElements(5000)
            .setBytes(bytes)));
  }

  private static List<String> names(JsonNode answer) {
    return answer.path("keys").valueStream().map(key -> key.path("key").asString("")).toList();
  }

  @Test
  void bigKeysOfATableAreThoseOfAllItsNodesAndSilentOnesAreNamed() throws Exception {
    assertThat(server.call(operator, "GET", "/api/v1/tables/shop/big-keys", "").status()).isEqualTo(503);
    answers(1, order -> big("less", 70_000));
    JsonNode half = get(operator, "/tables/shop/big-keys");
    assertThat(names(half)).containsExactly("less");
    assertThat(half.path("silentNodes").path(0).asInt()).isEqualTo(2);
    answers(2, order -> big(HOSTILE, 90_000));
    JsonNode all = get(operator, "/tables/shop/big-keys?limit=5");
    assertThat(names(all)).containsExactly("<img src=x onerror=alert(1)>\\u202e\\x0a", "less");
    assertThat(all.path("silentNodes").size()).isZero();
    assertThat(all.path("keys").path(0).path("elements").asInt()).isEqualTo(5000);
    assertThat(all.path("keys").path(0).path("node").asInt()).isEqualTo(2);
  }

  @Test
  void aViewerSeesHowHotKeysAreAndNotWhatTheyAreCalled() throws Exception {
    TableRecord shop = Objects.requireNonNull(server.term().state().table("shop"));
    answers(1, order -> OrderAnswer.newBuilder().setHotKeys(HotKeysAnswer.newBuilder().addKeys(HotKey
        .newBuilder()
        .setTable(shop.id()).setSlot(5).setName(ByteString.copyFromUtf8("user:1")).setNameBytes(4000)
        .setReadsPerSecond(99.7).setWritesPerSecond(1))));
    JsonNode key = get(operator, "/nodes/1/hot-keys").path("keys").path(0);
    assertThat(key.path("key").asString()).isEqualTo("user:1... (4000 bytes)");
    assertThat(key.path("table").asString()).isEqualTo("shop");
    assertThat(key.path("operationsPerSecond").asInt()).isEqualTo(101);
    String viewer = server.token(Role.VIEWER);
    JsonNode seen = get(viewer, "/tables/shop/hot-keys").path("keys").path(0);
    assertThat(seen.has("key")).isFalse();
    assertThat(seen.path("slot").asInt()).isEqualTo(5);
    assertThat(seen.path("readsPerSecond").asInt()).isEqualTo(100);
  }

  @Test
  void aNodeThatDoesNotKnowTheQuestionIsNotTakenForOneWithoutKeys() throws Exception {
    answers(1, order -> OrderAnswer.newBuilder().setRefusal("this version does not know such an order"));
    assertThat(server.call(operator, "GET", "/api/v1/nodes/1/hot-keys", "").json().path("code").asString())
        .isEqualTo("node_refused");
  }
}
