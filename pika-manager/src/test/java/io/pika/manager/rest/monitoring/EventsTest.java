package io.pika.manager.rest.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.Load;
import io.pika.core.rpc.TableLoad;
import io.pika.core.rpc.TableSize;
import io.pika.manager.rest.RestTestServer;
import io.pika.manager.state.access.Role;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/** What a reader of {@code /events} is told. */
@Timeout(60)
final class EventsTest {
  private RestTestServer server;
  private HttpClient http;
  private String viewer;

  @BeforeEach
  void start() throws Exception {
    server = new RestTestServer();
    viewer = server.token(Role.VIEWER);
    http = HttpClient.newHttpClient();
    server.node(1);
  }

  @AfterEach
  void stop() {
    server.close();
    http.shutdownNow();
  }

  private BufferedReader open() throws IOException, InterruptedException {
    HttpResponse<InputStream> response = http.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.rest.port() + "/api/v1/events"))
            .header("Authorization", "Bearer " + viewer).header("Accept-Encoding", "gzip").build(),
        HttpResponse.BodyHandlers.ofInputStream());
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().firstValue("Content-Type").orElse("")).startsWith("text/event-stream");
    return new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
  }

  private static JsonNode await(BufferedReader in, String name, Predicate<JsonNode> wanted)
      throws IOException {
    String event = "";
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (line.startsWith("event: ")) {
        event = line.substring(7);
      } else if (line.startsWith("data: ") && event.equals(name)) {
        JsonNode data = RestTestServer.JSON.readTree(line.substring(6));
        if (wanted.test(data)) {
          return data;
        }
      }
    }
    throw new AssertionError("the stream ended before a " + name + " as wanted came");
  }

  private void createTable(String name) throws Exception {
    String operator = server.token(Role.OPERATOR);
    server.call(operator, "POST", "/api/v1/tables", "{\"name\":\"" + name + "\"}");
  }

  @Test
  void aReaderGetsThePictureAndThenWhatChanges() throws Exception {
    createTable("shop");
    try (BufferedReader in = open()) {
      assertThat(await(in, "cluster", any -> true).path("tables").asInt()).isEqualTo(1);
      assertThat(await(in, "node", any -> true).path("id").asInt()).isEqualTo(1);
      assertThat(await(in, "table", any -> true).path("name").asString()).isEqualTo("shop");
      createTable("later");
      await(in, "job", job -> job.path("table").asString().equals("later"));
      await(in, "table", table -> table.path("name").asString().equals("later"));
    }
  }

  @Test
  void whatClientsDoComesWithNodeAndTable() throws Exception {
    createTable("shop");
    server.knowsAll(1);
    int table = server.call(viewer, "GET", "/api/v1/tables/shop", "").json().path("id").asInt();
    server.term().heard(1, HeartbeatRequest.newBuilder().setNodeId(1).setStartedAtMs(1)
        .setAppliedVersion(Long.MAX_VALUE)
        .setLoad(Load.newBuilder().setIntervalMs(500).addAllLatency(List.of(0L, 99L, 0L, 1L))
            .addTables(TableLoad.newBuilder().setTable(table).addAllLatency(List.of(0L, 50L))
                .setCrossSlotTransactions(10)))
        .addSizes(TableSize.newBuilder().setTable(table).setKeys(7).setBytes(700)).build());
    try (BufferedReader in = open()) {
      JsonNode node = await(in, "node", any -> any.path("operationsPerSecond").asDouble() == 200);
      assertThat(node.path("latencyP50Us").asInt()).isBetween(10, 25);
      JsonNode busy = await(in, "table", any -> any.path("operationsPerSecond").asDouble() == 100);
      assertThat(busy.path("crossSlotPerSecond").asDouble()).isEqualTo(20);
      assertThat(busy.path("crossSlotShare").asDouble()).isEqualTo(0.2);
      assertThat(busy.path("keys").asInt()).isEqualTo(7);
      assertThat(busy.path("bytes").asInt()).isEqualTo(700);
      assertThat(busy.path("ranges").size()).isEqualTo(1);
    }
  }
}
