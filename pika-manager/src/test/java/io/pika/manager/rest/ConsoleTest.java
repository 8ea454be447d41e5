package io.pika.manager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.monitoring.history.Recorder;
import io.pika.manager.rest.RestTestServer.Answer;
import io.pika.manager.rest.access.Standby;
import io.pika.testkit.disk.FakeDisk;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The console's files at / and what browsers are told about every answer. */
final class ConsoleTest {
  private static RestTestServer server;

  @BeforeAll
  static void start() throws Exception {
    server = new RestTestServer();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void pathsWithoutAnEndingAreItsPages() throws Exception {
    for (String path : List.of("/", "/tables", "/tables/shop/slots", "/apis", "/index.html")) {
      Answer page = server.call(null, "GET", path, "");
      assertThat(page.status()).as(path).isEqualTo(200);
      assertThat(page.response().body()).contains("the console of the test");
      assertThat(header(page, "Content-Type")).startsWith("text/html");
      assertThat(header(page, "Cache-Control")).isEqualTo("no-cache");
    }
    assertThat(browse("/tables/a.b").body()).contains("the console of the test");
  }

  @Test
  void filesWithAHashInTheirNameAreKeptForEver() throws Exception {
    Answer hashed = server.call(null, "GET", "/assets/index-Ab12_d-4.js", "");
    assertThat(header(hashed, "Cache-Control")).contains("immutable");
    assertThat(header(hashed, "Content-Type")).startsWith("text/javascript");
    assertThat(header(server.call(null, "GET", "/plain.js", ""), "Cache-Control")).isEqualTo("no-cache");
  }

  @Test
  void whatABrowserHasAlreadyIsNotSentAgain() throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri("/"));
    HttpResponse<String> first = send(request.copy());
    HttpResponse<String> again = send(
        request.copy().header("If-None-Match", first.headers().firstValue("ETag").orElseThrow()));
    assertThat(again.statusCode()).isEqualTo(304);
    assertThat(again.body()).isEmpty();
  }

  @Test
  void whatIsNotThereIsSaidInJson() throws Exception {
    for (String path : List.of("/api", "/api/", "/api/v1", "/api/v1/nonsense", "/api/v2/tables",
        "/missing.js",
        "/assets/", "/assets/..%2findex.html", "/..%2fopenapi.yaml", "/.git/config.txt")) {
      Answer answer = server.call(null, "GET", path, "");
      if (answer.status() == 200) {
        assertThat(answer.response().body()).as(path).contains("the console of the test");
      } else {
        assertThat(answer.status()).as(path).isIn(400, 404);
      }
    }
    assertThat(server.call(null, "GET", "/api/v1/nonsense", "").json().path("code").asString())
        .isEqualTo("not_found");
    assertThat(browse("/api/v1/nonsense").statusCode()).isEqualTo(404);
    assertThat(server.call(null, "POST", "/tables", "{}").status()).isEqualTo(404);
  }

  @Test
  void everyAnswerTellsBrowsersToTrustNothingElse() throws Exception {
    for (String path : List.of("/", "/plain.js", "/missing.js", "/health", "/metrics", "/api/docs",
        "/api/docs/docs.js", "/api/openapi.yaml", "/api/v1/tables", "/api/v1/nonsense")) {
      Answer answer = server.call(null, "GET", path, "");
      assertThat(header(answer, "Content-Security-Policy")).as(path)
          .contains("default-src 'none'", "script-src 'self';", "frame-ancestors 'none'");
      assertThat(header(answer, "X-Content-Type-Options")).as(path).isEqualTo("nosniff");
      assertThat(header(answer, "X-Frame-Options")).as(path).isEqualTo("DENY");
      assertThat(header(answer, "Referrer-Policy")).as(path).isEqualTo("no-referrer");
      assertThat(header(answer, "Content-Security-Policy").contains("unsafe")).as(path)
          .isEqualTo(path.equals("/api/docs"));
    }
  }

  @Test
  void aBuildWithoutItSaysWhatThereIsInstead() {
    Console none = new Console("/no-such-folder");
    assertThat(Objects.requireNonNull(none.page("/")).content().utf8()).contains("/api/docs",
        "./pika status");
    assertThat(none.page("/tables")).isNull();
    assertThat(none.file("/index.html")).isNull();
  }

  @Test
  void aManagerThatStandsBySendsBrowsersToTheOneThatLeads() throws Exception {
    try (
        RestServer standby = new RestServer(
            new RestServer.Options(RestTestServer.ANYWHERE, "test", 1, RestTestServer.SELF),
            () -> null,
            new Standby(() -> "http://leading:9300", List::of, () -> 0),
            new Recorder(new FakeDisk(), () -> null, () -> 0), new NodeChannels("", null), new SecureRandom(),
            () -> 0);
        HttpClient http = HttpClient.newHttpClient()) {
      HttpResponse<String> sent = http.send(
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + standby.port() + "/tables")).build(),
          HttpResponse.BodyHandlers.ofString());
      assertThat(sent.statusCode()).isEqualTo(307);
      assertThat(sent.headers().firstValue("Location")).contains("http://leading:9300/tables");
    }
  }

  private static String header(Answer answer, String name) {
    return answer.response().headers().firstValue(name).orElse("");
  }

  private static HttpResponse<String> browse(String path) throws Exception {
    return send(
        HttpRequest.newBuilder(uri(path)).header("Accept", "text/html,application/xhtml+xml,*/*;q=0.8"));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  private static URI uri(String path) {
    return URI.create("http://127.0.0.1:" + server.rest.port() + path);
  }
}
