package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.LoginToken;
import io.pika.core.tls.PemFiles;
import io.pika.testkit.dataset.SearchModel;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.tls.TestCertificate;
import io.pika.testkit.wire.HttpSocket;
import io.pika.testkit.wire.RespConnection;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The HTTP API and the console's data routes on a real cluster, with the tenants acme and rival on one shared node. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpApiIT {
  private final int port = FreePort.any();
  private final int tlsPort = FreePort.any();
  private ServerlessCluster cluster;
  private Path directory;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    TestCertificate certificate = TestCertificate.of("gateway", directory);
    cluster = ServerlessCluster.prepare(ServerlessCluster.smallLayout());
    Map.of("http-port", port, "https-port", tlsPort, "loglevel", "debug", "slowlog-log-slower-than", 0,
        "tls-cert-file",
        Files.writeString(directory.resolve("tls.crt"), certificate.certificate()), "tls-key-file",
        Files.writeString(directory.resolve("tls.key"), certificate.key()))
        .forEach((name, value) -> cluster.gateway().set(name, value.toString()));
    cluster.startAll();
    for (String tenant : List.of("acme", "rival")) {
      cluster.createTenant(tenant, "shared");
      try (HttpSocket http = new HttpSocket(port)) {
        assertThat(http.call(ownerToken(tenant), "/set/owner/" + tenant, ""))
            .isEqualTo("200 {'result':'OK'}");
      }
    }
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static String ownerToken(String tenant) {
    return new LoginToken(tenant, Bytes.of(TestCluster.passwordOf(tenant))).encode();
  }

  private JsonNode createToken(String table, String name, boolean readOnly) {
    return cluster.api()
        .post(TestCluster.path(table) + "/access-tokens", Map.of("name", name, "readOnly", readOnly)).good();
  }

  private String console(String table, String route, String... commands) {
    return cluster.api().post(TestCluster.path(table) + "/" + route,
        Map.of("commands", Stream.of(commands).map(command -> command.split(" ", -1)).toList())).body()
        .toString().replace('"', '\'');
  }

  @Test
  void theUpstashAndVercelClientsWorkAcrossASuspend() throws IOException {
    Application.assumeInstalled("node");
    assumeTrue(Files.isDirectory(Application.DIRECTORY.resolve("node_modules/@vercel/kv")),
        "run tests/apps/prepare.sh");
    JsonNode made = createToken("acme/db7", "app", false);
    try (Application app = new Application(directory.resolve("app.log"), "", "node", "upstash-app.js",
        made.path("httpUrl").asString().replace("https", "http").replace(":" + tlsPort, ":" + port),
        made.path("token").asString())) {
      app.assertSquares(3);
      cluster.suspend("acme/db7");
      app.assertSquares(4);
      app.assertSquares(5);
    }
  }

  @Test
  void indexesSurviveASuspendWithAndWithoutDocuments() throws IOException {
    cluster.createTable("acme/db8");
    SearchModel model = new SearchModel(1, 100);
    try (RespConnection client = cluster.connect("acme/db8")) {
      SearchModel.createIndexes(client);
      cluster.suspend("acme/db8");
      model.write(client, 200);
      cluster.suspend("acme/db8");
      model.write(client, 50);
      assertThat(model.check(client, 5)).isGreaterThan(20);
    }
    assertThat(console("acme/db8", "commands", "FT.SEARCH hash absent")).contains("{'result':[0]}");
  }

  @Test
  void aTokenReachesNothingOfAnotherTenant() throws IOException {
    String acme = ownerToken("acme");
    try (HttpSocket http = new HttpSocket(port); HttpSocket events = new HttpSocket(port)) {
      events.send(HttpSocket.post(acme, "/psubscribe/*", "")).readHead();
      events.readEvent();
      assertThat(http.call(ownerToken("rival"), "/publish/news/rival", "", "Idempotency-Key: k"))
          .isEqualTo("200 {'result':0}");
      assertThat(http.call(acme, "/publish/news/acme", "", "Idempotency-Key: k"))
          .isEqualTo("200 {'result':1}");
      assertThat(events.readEvent()).isEqualTo("data: pmessage,*,news,acme");
      for (String command : List.of("GET owner", "SCAN 0 WITHTYPE", "CLIENT LIST", "SLOWLOG GET 100", "INFO",
          "ACL LIST",
          "ACL LOG", "PUBSUB CHANNELS", "CONFIG GET *")) {
        assertThat(http.call(ownerToken("rival"), "/get/owner", "")).contains("rival");
        assertThat(http.call(acme, "/" + command.replace(' ', '/'), "")).as(command).startsWith("200 ")
            .doesNotContain("rival");
        assertThat(console("acme/db0", "commands", command)).as(command).contains("'result'")
            .doesNotContain("rival");
      }
    }
    for (String user : List.of("rival", "rival/db0", "rival/default@0", "acme/rival/db0")) {
      try (HttpSocket http = new HttpSocket(port)) {
        assertThat(http.call(new LoginToken(user, Bytes.of(TestCluster.passwordOf("acme"))).encode(),
            "/get/owner", ""))
            .as(user).contains("'error'").doesNotContain("rival");
      }
    }
  }

  @Test
  void aReadOnlyTokenWorksOverTlsUntilItIsRevokedAndIsNeverLogged() throws IOException {
    JsonNode made = createToken("acme/db0", "browser", true);
    String token = made.path("token").asString();
    assertThat(made.path("httpUrl").asString()).isEqualTo("https://127.0.0.1:" + tlsPort);
    try (HttpSocket https = new HttpSocket(
        PemFiles.trusting(directory.resolve("tls.crt")).getSocketFactory().createSocket("127.0.0.1",
            tlsPort));
        RespConnection owner = cluster.gateway().connect()) {
      assertThat(https.send("GET /get/owner?_token=" + token + " HTTP/1.1\r\n\r\n").read().body())
          .contains("acme");
      for (String path : List.of("/set/k/v", "/keys/*", "/scan/0", "/pkchanges/0", "/randomkey", "/flushall",
          "/publish/c/m",
          "/acl/users")) {
        assertThat(https.call(token, path, "")).as(path).startsWith("400 {'error':'NOPERM");
      }
      assertThat(https.call(token, "/get/owner", "", "Pika-As-Of: 1s")).startsWith("400 {'error':'NOPERM");
      owner.call("AUTH", ownerToken("acme"));
      assertThat(owner.call("ACL", "RESTTOKEN", "browser", made.path("password").asString()).text())
          .isEqualTo(token);
      cluster.api().delete(TestCluster.path("acme/db0") + "/users/browser").good();
      ServerlessCluster.await("the gateway knows it",
          () -> !console("acme/db0", "commands", "ACL USERS").contains("browser"));
      assertThatThrownBy(https::read).as("its connections are closed").isInstanceOf(EOFException.class);
    }
    try (HttpSocket again = new HttpSocket(port)) {
      assertThat(again.call(token, "/get/owner", "")).startsWith("401 ");
    }
    try (HttpSocket broken = new HttpSocket(port)) {
      assertThat(broken.send("GET /?_token=" + token + " HTTP/9\r\n\r\n").read().status()).isEqualTo(400);
    }
    List<String> logs = List.of(Files.readString(cluster.gateway().dir().resolveSibling("gateway-1.log")),
        cluster.processes().logs(), cluster.api().get("/audit").good().toString(),
        cluster.api().get(TestCluster.path("acme/db0") + "/slow-log?limit=1000").good().toString());
    assertThat(logs.getLast()).contains("owner");
    logs.forEach(log -> assertThat(log).doesNotContain("pikat_", made.path("password").asString()));
  }

  @Test
  void theConsolesCommandsStayInTheirTableAndUnderItsRules() {
    cluster.api().post("/tables?wait=60", Map.of("name", "acme/scratch", "serverless", true)).good();
    cluster.api().post("/tables?wait=60", Map.of("name", "open", "slots", 4)).good();
    assertThat(console("open", "commands", "SET k v", "CLUSTER SLOTS"))
        .startsWith("{'results':[{'result':'OK'},{'result':[");
    assertThat(console("acme/scratch", "query", "COMMAND LIST", "SET k v"))
        .endsWith("{'error':'ERR a query may only read'}]}");
    assertThat(cluster.state("acme/scratch")).isEqualTo("suspended");
    assertThat(console("acme/scratch", "commands", "SETRANGE k 3000000 x", "GET k"))
        .contains("reply_too_large");
    assertThat(console("acme/scratch", "commands", "SELECT 0", "FLUSHALL", "DBSIZE"))
        .endsWith("{'result':'OK'},{'result':0}]}");
    assertThat(console("acme/db0", "query", "GET owner")).isEqualTo("{'results':[{'result':'acme'}]}");
    cluster.api().post(TestCluster.path("acme/scratch") + "/block?wait=60", Map.of()).good();
    assertThat(console("acme/scratch", "query", "GET k")).contains("blocked by its operator");
  }
}
