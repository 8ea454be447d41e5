package io.pika.manager.rest.monitoring;

import java.util.Objects;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.pika.manager.plan.Alert;
import io.pika.manager.rest.RestTestServer;
import io.pika.manager.rest.ServerlessFixture;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

final class WebhooksApiTest {
  private record Received(String path, Headers headers, String body) {
    JsonNode json() {
      return RestTestServer.JSON.readTree(body);
    }
  }

  private final ServerlessFixture cluster = new ServerlessFixture();
  private final HttpServer receiver = HttpServer
      .create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final List<Received> received = new CopyOnWriteArrayList<>();
  private final List<Alert> alerts = new CopyOnWriteArrayList<>();
  private volatile int status = 200;

  WebhooksApiTest() throws Exception {
    receiver.createContext("/", exchange -> {
      try (exchange) {
        int answer = status;
        received.add(new Received(exchange.getRequestURI().getPath(), exchange.getRequestHeaders(),
            new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
        exchange.getResponseHeaders().add("Location", "/elsewhere");
        exchange.sendResponseHeaders(answer, -1);
      }
    });
    receiver.start();
    cluster.server.recorder.watch(_ -> alerts);
  }

  @AfterEach
  void stop() {
    receiver.stop(0);
    cluster.close();
  }

  @Test
  void anAlertIsSignedAndSentWhenItFiresAndResolves() throws Exception {
    String secret = put("ops", "").get("secret").asString();
    assertThat(put("ops", "").has("secret")).isFalse();
    alerts.add(new Alert(Alert.Code.DISK_NEARLY_FULL, "the disk is full", "enlarge it", 2, Alert.NO_TABLE));
    Received fired = await("/ops-token", "the disk is full", 1);
    alerts.clear();
    Received resolved = await("/ops-token", "the disk is full", 2);

    assertThat(fired.json().get("version").asString()).isEqualTo("4");
    JsonNode before = named(fired, "disk-nearly-full");
    JsonNode after = named(resolved, "disk-nearly-full");
    assertThat(before.get("status").asString()).isEqualTo("firing");
    assertThat(before.at("/labels/node").asString()).isEqualTo("2");
    assertThat(after.get("status").asString()).isEqualTo("resolved");
    assertThat(after.get("fingerprint")).isEqualTo(before.get("fingerprint"));
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(
        new SecretKeySpec(Base64.getDecoder().decode(secret.substring("whsec_".length())), "HmacSHA256"));
    String signed = fired.headers().getFirst("webhook-id") + "."
        + fired.headers().getFirst("webhook-timestamp") + "." + fired.body();
    assertThat(fired.headers().getFirst("webhook-signature"))
        .isEqualTo("v1," + Base64.getEncoder().encodeToString(mac.doFinal(signed.getBytes(UTF_8))));
    assertThat(cluster.get("/webhooks").toString() + cluster.get("/audit")).contains("webhook ops")
        .doesNotContain("ops-token", secret);
  }

  @Test
  void aTenantsWebhookGetsOnlyItsAlertsAndSlackGetsPlainText() throws Exception {
    for (String name : List.of("acme", "other")) {
      assertThat(
          cluster.call("POST", "/tenants", "{'name':'" + name + "','password':'a-long-password'}").status())
          .isLessThan(300);
      alerts.add(new Alert(Alert.Code.BUDGET_NEARLY_USED, name + " <!channel>", "", 0, Alert.NO_TABLE,
          Objects.requireNonNull(cluster.server.term().state().tenant(name)).id()));
    }
    alerts.add(new Alert(Alert.Code.DISK_NEARLY_FULL, "the disk is full", "", 2, Alert.NO_TABLE));
    put("chat", ",'format':'slack','tenant':'acme'");
    assertThat(await("/chat-token", "acme", 1).json().get("text").asString())
        .isEqualTo("[WARNING] acme &lt;!channel&gt;");
  }

  @Test
  void aFailedDeliveryIsRepeatedAndManyAlertsAreSplit() throws Exception {
    status = 500;
    IntStream.range(100, 160).forEach(
        node -> alerts.add(new Alert(Alert.Code.NODE_TROUBLE, "trouble " + node, "", node, Alert.NO_TABLE)));
    put("ops", "");
    Received first = await("/ops-token", "trouble 100", 1);
    Received again = await("/ops-token", "trouble 100", 2);
    assertThat(again.body()).isEqualTo(first.body());
    assertThat(again.headers().get("webhook-id")).isEqualTo(first.headers().get("webhook-id"));
    assertThat(first.json().get("alerts")).hasSize(50);
    assertThat(cluster.get("/webhooks").at("/webhooks/0/error").asString()).endsWith("HTTP 500");
    status = 204;
    assertThat(await("/ops-token", "trouble 159", 1).body()).doesNotContain("trouble 100");
    assertThat(cluster.metrics()).containsPattern("pika_webhook_failures_total [1-9]");
  }

  @Test
  void aTestReportsTheReceiversReplyAndFollowsNoRedirect() throws Exception {
    put("ops", "");
    assertThat(cluster.call("POST", "/webhooks/ops/test", "").status()).isEqualTo(200);
    assertThat(named(received.getFirst(), "test").get("status").asString()).isEqualTo("firing");
    status = 307;
    assertThat(cluster.call("POST", "/webhooks/ops/test", "").json().get("message").asString())
        .endsWith("HTTP 307");
    assertThat(received).extracting(Received::path).containsOnly("/ops-token");
    assertThat(cluster.call("DELETE", "/webhooks/ops", "").json().get("webhooks")).isEmpty();
    assertThat(cluster.call("POST", "/webhooks/ops/test", "").status()).isEqualTo(404);
  }

  @Test
  void badInputIsRefused() throws Exception {
    for (String body : List.of("{'url':'file:///x'}", "{'url':'http://'}", "{'url':'http://u:p@127.0.0.1/'}",
        "{'url':'http://127.0.0.1:99999/'}",
        "{'url':'http://127.0.0.1/a b'}", "{'url':'http://127.0.0.1/','format':'xml'}",
        "{'url':'http://127.0.0.1/','tenant':'default'}")) {
      assertThat(cluster.call("PUT", "/webhooks/ops", body).status()).as(body).isEqualTo(400);
    }
    assertThat(cluster.get("/webhooks").get("webhooks")).isEmpty();
  }

  private JsonNode put(String name, String more) throws Exception {
    RestTestServer.Answer answer = cluster.call("PUT", "/webhooks/" + name,
        "{'url':'http://127.0.0.1:" + receiver.getAddress().getPort() + "/" + name + "-token'" + more + "}");
    assertThat(answer.status()).as("%s", answer.json()).isEqualTo(200);
    return answer.json();
  }

  /** Lets time pass until so many deliveries have had the text, and returns the last of them. */
  private Received await(String path, String text, int count) {
    return Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(1)).until(() -> {
      cluster.server.nowMs.addAndGet(1000);
      cluster.server.recorder.look();
      return received.stream().filter(each -> each.path().equals(path) && each.body().contains(text))
          .toList();
    }, found -> found.size() >= count).get(count - 1);
  }

  private static JsonNode named(Received delivery, String name) {
    return delivery.json().get("alerts").valueStream()
        .filter(alert -> alert.at("/labels/alertname").asString().equals(name)).findFirst().orElseThrow();
  }
}
