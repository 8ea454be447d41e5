package io.pika.tests.tenant;

import static io.pika.tests.tenant.TenantCluster.call;
import static io.pika.tests.tenant.TenantCluster.password;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.tls.PemFiles;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.tls.TestCertificate;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two tenants with classic tables on one node: their endpoints, their scripts, and their tokens at the manager. */
class SharedNodeIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String WRITE = "redis.call('set', KEYS[1], 'partial') ";
  private static final String ENDLESS = WRITE + "while true do end";
  private static final Pattern ROUTE = Pattern.compile(
      "^\\| `(\\w+) /api/v1(\\S+)` \\| (\\w+) \\|.* ([\\w ]+) \\|$",
      Pattern.MULTILINE);

  private static TestCluster cluster;
  private static Path certificate;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    certificate = TestCertificate.of("node", directory).save(directory, "node");
    cluster = TestCluster.of(1).nodeSetting("tls-port", Integer.toString(FreePort.any()))
        .nodeSetting("tls-cert-file", certificate.toString())
        .nodeSetting("tls-key-file", directory.resolve("node.key").toString())
        .nodeSetting("tenant-domain", "pika.test").nodeSetting("long-command-threads", "2")
        .nodeSetting("long-command-queue", "2").nodeSetting("lua-memory-limit", "4mb")
        .nodeSetting("request-timeout", "1m").start();
    for (String tenant : List.of("acme", "globex")) {
      cluster.api().post("/tenants", Map.of("name", tenant, "password", password(tenant))).good();
    }
    for (String table : List.of("acme/a", "acme/b", "acme/c", "globex/a")) {
      cluster.api().post("/tables", Map.of("name", table, "slots", 1, "serverless", false)).good();
      await().atMost(TIMEOUT).untilAsserted(() -> connect(table).close());
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void serverNameAndAllowListConfineClients() throws Exception {
    try (RespConnection client = connectWithTls("globex.pika.test")) {
      assertThat(client.call("AUTH", "acme/a", password("acme")).text()).startsWith("WRONGPASS");
      call(client, "AUTH " + password("globex"), "SELECT a", "SET greeting hello");

      cluster.api().put("/tenants/globex", Map.of("allowList", List.of("127.0.0.2/32"))).good();
      await().atMost(TIMEOUT).until(() -> client.call("GET", "greeting").text().contains("allow list"));

      cluster.api().put("/tenants/globex", Map.of("allowList", List.of("127.0.0.1/32"))).good();
      await().atMost(TIMEOUT).untilAsserted(() -> connect("globex/a").close());
    }
  }

  @Test
  void scriptOverALimitIsRolledBack() throws IOException {
    try (RespConnection client = connect("acme/a")) {
      assertThat(client.call("EVAL", ENDLESS, "1", "key").text()).containsPattern("time.limit");
      assertThat(client.call("EVAL", WRITE + "local s = 'x' while true do s = s .. s end", "1", "key").text())
          .contains("lua-memory-limit");
      assertThat(client.call("EXISTS", "key").number()).isZero();
    }
  }

  /** Of three endless scripts, one gets the tenant's thread, one its place in the queue, and one is refused. */
  @Test
  void tenantGetsHalfOfTheWorkersAndItsKilledScriptsAreRolledBack() throws Exception {
    List<String> tables = List.of("acme/a", "acme/b", "acme/c");
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<RespValue>> scripts = tables.stream()
          .map(table -> threads.submit(() -> callOnce(table, "EVAL", ENDLESS, "1", "key"))).toList();
      await().atMost(TIMEOUT).until(() -> scripts.stream().anyMatch(Future::isDone));

      assertThat(
          callOnce("globex/a", "EVAL", "local n = 0 for i = 1, 500000 do n = n + 1 end return n", "1", "key"))
          .isEqualTo(new RespValue.Int(500_000));

      await().atMost(TIMEOUT).until(() -> {
        for (String table : tables) {
          callOnce(table, "SCRIPT", "KILL");
        }
        return scripts.stream().allMatch(Future::isDone);
      });
      assertThat(scripts).map(script -> script.get().text()).anyMatch(reply -> reply.startsWith("TRYAGAIN"))
          .anyMatch(reply -> reply.startsWith("ERR Script killed"));
    }
    for (String table : tables) {
      assertThat(callOnce(table, "EXISTS", "key").number()).isZero();
    }
  }

  @Test
  void noRouteRevealsAnotherTenantOrExceedsTheCallersRole() throws IOException {
    List<MatchResult> routes = ROUTE
        .matcher(Files.readString(Path.of("../docs/generated/security-routes.md")))
        .results()
        .toList();
    assertThat(routes).hasSizeGreaterThan(100);
    try (AdminApi viewer = withToken("wall", "viewer");
        AdminApi acme = withToken("acme/ci", "admin")) {
      for (MatchResult route : routes) {
        String method = route.group(1);
        String path = route.group(2);
        if (!route.group(3).equals("viewer")) {
          assertThat(send(viewer, method, path, "globex").status()).as(route.group()).isEqualTo(403);
        }
        if (route.group(4).endsWith("forbidden")) {
          assertThat(send(acme, method, path, "globex").status()).as(route.group()).isEqualTo(403);
        } else if (path.contains("{table}") || path.contains("{tenant}")) {
          assertThat(send(acme, method, path, "globex").toString().replace("globex", "nobody"))
              .as(route.group())
              .isEqualTo(send(acme, method, path, "nobody").toString());
        } else if (method.equals("GET") && !path.equals("/events")) { // an endless stream
          assertThat(send(acme, method, path, "nobody").toString()).as(route.group())
              .doesNotContain("globex");
        }
      }
      assertThat(viewer.get("/tables").good().toString()).contains("globex/a");
      assertThat(send(acme, "GET", "/tables/{table}", "acme").status()).isEqualTo(200);
    }
  }

  private static AdminApi withToken(String name, String role) {
    return cluster.api(
        cluster.api().post("/tokens", Map.of("name", name, "role", role)).good().get("token").asString());
  }

  /** Repeats a request that exceeds the caller's rate limit. */
  private static AdminApi.Answer send(AdminApi api, String method, String route, String tenant) {
    String path = route.replace("{table}", tenant + "%2Fa").replace("{tenant}", tenant).replaceAll("\\{\\w+}",
        "1");
    return await().pollDelay(Duration.ZERO).atMost(TIMEOUT).until(() -> api.send(method, path, null),
        answer -> answer.status() != 429);
  }

  private static RespValue callOnce(String table, String... command) throws IOException {
    try (RespConnection client = connect(table)) {
      return client.call(command);
    }
  }

  private static RespConnection connect(String table) throws IOException {
    RespConnection client = cluster.node(1).connect();
    call(client, "AUTH " + table + " " + password(table.substring(0, table.indexOf('/'))), "PING");
    return client;
  }

  private static RespConnection connectWithTls(String serverName) throws Exception {
    SSLSocket socket = (SSLSocket) PemFiles.trusting(certificate).getSocketFactory()
        .createSocket(InetAddress.getLoopbackAddress(),
            Integer.parseInt(cluster.node(1).setting("tls-port")));
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setServerNames(List.of(new SNIHostName(serverName)));
    socket.setSSLParameters(parameters);
    socket.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
    return new RespConnection(socket);
  }
}
