package io.pika.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.LoginToken;
import io.pika.testkit.process.ExternalProcess;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.InstalledTools;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.HttpSocket;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples in {@code etc/}, with their addresses and paths changed, in front of a gateway that works and one that is down. */
final class LoadBalancersIT {
  private static final String ALLOWED = "127.0.0.7";
  private static final String OTHER = "127.0.0.8";
  private static final String PASSWORD = TestCluster.passwordOf("acme");

  private final int redisPort = FreePort.any();
  private final int httpPort = FreePort.any();
  @TempDir Path directory;

  @Test
  void haproxyKeepsTheClientsAddress() throws Exception {
    check(Files.readString(Path.of("../etc/haproxy/haproxy.cfg")), "redis/gateway-2 is DOWN",
        program("haproxy").toString(), "-db", "-f", "example");
  }

  @Test
  void nginxKeepsTheClientsAddress() throws Exception {
    Path nginx = program("nginx");
    Path module = nginx.resolveSibling("../lib/nginx/modules/ngx_stream_module.so");
    check(
        Files.readString(Path.of("../etc/nginx/nginx.conf")).replaceFirst("include .*",
            Files.exists(module) ? "load_module " + module + ";" : ""),
        "", nginx.toString(), "-e", "stderr", "-c", directory.resolve("example").toString(), "-g",
        "daemon off; user root root; master_process off; error_log stderr; pid " + directory.resolve("pid")
            + ";");
  }

  private static Path program(String name) {
    return InstalledTools.find(name, "tools-" + name).orElseGet(() -> abort(name + " is not installed"));
  }

  /** The clients start when the balancer has logged {@code awaited}. */
  private void check(String example, String awaited, String... command) throws Exception {
    int gatewayHttpPort = FreePort.any();
    try (TestCluster cluster = TestCluster.of(1).nodeSetting("proxy-protocol-from", "127.0.0.1/32")
        .nodeSetting("http-port", Integer.toString(gatewayHttpPort)).prepare()) {
      // The gateway accepts no client without the balancer, so the start must not wait for a table.
      cluster.manager().set("default-table", "false");
      cluster.startAll();
      cluster.api().post("/tenants",
          Map.of("name", "acme", "password", PASSWORD, "allowList", List.of(ALLOWED + "/32"))).good();
      cluster.api().post("/tables?wait=15", Map.of("name", "acme/shop", "serverless", false, "slots", 1))
          .good();
      // Nothing listens on 127.0.0.12.
      Files.writeString(directory.resolve("example"), example
          .replace("0.0.0.0:6379", "127.0.0.1:" + redisPort).replace("0.0.0.0:8080", "127.0.0.1:" + httpPort)
          .replace("10.0.0.11", "127.0.0.1").replace("10.0.0.12", "127.0.0.12")
          .replaceAll("\\b9221\\b", Integer.toString(cluster.nodes().getFirst().clientPort()))
          .replaceAll("\\b9290\\b", Integer.toString(gatewayHttpPort)));
      try (ExternalProcess balancer = ExternalProcess.start(
          new ProcessBuilder(command).directory(directory.toFile()), directory.resolve("log"),
          this::isHealthy)) {
        TestCluster.await("the balancer logs " + awaited, ServerlessCluster.TIMEOUT,
            () -> balancer.output().contains(awaited));
        checkClients();
      }
    }
  }

  private void checkClients() throws IOException {
    String token = new LoginToken("acme/shop", Bytes.of(PASSWORD)).encode();
    try (RespConnection allowed = new RespConnection(connect(ALLOWED, redisPort));
        RespConnection other = new RespConnection(connect(OTHER, redisPort));
        HttpSocket allowedHttp = new HttpSocket(connect(ALLOWED, httpPort));
        HttpSocket otherHttp = new HttpSocket(connect(OTHER, httpPort))) {
      assertThat(allowed.call("AUTH", "acme/shop", PASSWORD)).isEqualTo(RespValue.OK);
      assertThat(allowed.call("CLIENT", "INFO").text()).contains(" addr=" + ALLOWED + ":");
      assertThat(allowed.call("SET", "k", "v")).isEqualTo(RespValue.OK);
      assertThat(allowedHttp.call(token, "/get/k", "")).isEqualTo("200 {'result':'v'}");
      assertThat(other.call("AUTH", "acme/shop", PASSWORD).text()).startsWith("WRONGPASS");
      assertThat(otherHttp.call(token, "/get/k", "")).startsWith("401 ");
    }
  }

  private boolean isHealthy() {
    try (HttpSocket http = new HttpSocket(httpPort)) {
      return http.send("GET /health HTTP/1.0\r\n\r\n").read().status() == 200;
    } catch (IOException notYet) {
      return false;
    }
  }

  private static Socket connect(String from, int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.ofLiteral(from), 0);
    socket.setSoTimeout(Math.toIntExact(ServerlessCluster.TIMEOUT.toMillis()));
    return socket;
  }
}
