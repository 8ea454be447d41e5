package io.pika.tests.cluster;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.RequestOptions;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.HttpSocket;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Soak;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The HTTP API beside RESP, and the data browser on a large table. It prints the figures of docs/http-api.md. */
@Soak
final class DeveloperSpeedIT {
  private static final String TABLE = "acme/db0";
  private static final String VALUE = "v".repeat(100);
  private static final int CONNECTIONS = 50;
  private static final int WARM_UP_ROUNDS = 4;
  private static final int ROUNDS = 5;
  private static final Duration ROUND = Duration.ofSeconds(4);
  private static final int KEYS_PER_COMMAND = 1000;

  private final int httpPort = FreePort.any();
  private ServerlessCluster cluster;
  private String token;

  @BeforeEach
  void start() {
    cluster = ServerlessCluster
        .prepare(TestCluster.of(0).node("node-1", "wal,storage").node("gateway-1", "gateway")
            .node("compute-1", "compute").node("compute-2", "compute").nodeHeapMb(688).optimized())
        .withDedicatedCompute()
        .withEncryption();
    cluster.gateway().set("http-port", Integer.toString(httpPort));
    cluster.startAll().createTenant("acme", "dedicated");
    token = cluster.api().post(TestCluster.path(TABLE) + "/access-tokens", Map.of("name", "app")).good()
        .path("token").asString();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private RespConnection connect() throws IOException {
    RespConnection client = cluster.gateway().connect();
    client.timeout(ServerlessCluster.TIMEOUT);
    assertThat(client.call("AUTH", token)).isEqualTo(RespValue.OK);
    return client;
  }

  @Test
  void singleGetsOverHttpAndResp() throws IOException {
    try (RespConnection client = connect()) {
      assertThat(client.call("SET", "k", VALUE)).isEqualTo(RespValue.OK);
    }
    cluster.suspend(TABLE);
    List<Double> ratios = new ArrayList<>();
    for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      double resp = rate(Integer.parseInt(cluster.gateway().setting("port")), "AUTH " + token + "\r\n",
          "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n", VALUE + "\r\n");
      double http = rate(httpPort, "", HttpSocket.post(token, "/", "['GET','k']"), VALUE + "\"}");
      if (round >= 0) {
        ratios.add(http / resp);
        System.out.printf("DeveloperSpeedIT: RESP %.0f/s, HTTP %.0f/s%n", resp, http);
      }
    }
    System.out.printf("DeveloperSpeedIT: median ratio %.2f%n",
        ratios.stream().sorted().toList().get(ROUNDS / 2));
  }

  /** Requests a second, with one in flight on each connection. Only the end of a response is checked, so both protocols cost the same here. */
  private static double rate(int port, String login, String request, String ending) throws IOException {
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < CONNECTIONS; i++) {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) ServerlessCluster.TIMEOUT.toMillis());
        socket.getOutputStream().write((login + request).getBytes(US_ASCII));
      }
      byte[] bytes = request.getBytes(US_ASCII);
      byte[] buffer = new byte[4096];
      long count = 0;
      long startNanos = System.nanoTime();
      for (; System.nanoTime() - startNanos < ROUND.toNanos(); count += CONNECTIONS) {
        for (Socket socket : sockets) {
          for (int length = 0; !new String(buffer, 0, length, US_ASCII).endsWith(ending);) {
            int read = socket.getInputStream().read(buffer, length, buffer.length - length);
            if (read <= 0) {
              throw new IOException("unexpected response: " + new String(buffer, 0, length, US_ASCII));
            }
            length += read;
          }
          socket.getOutputStream().write(bytes);
        }
      }
      return count * 1e9 / (System.nanoTime() - startNanos);
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  @Test
  void theFirstPageOfTenMillionKeys() throws IOException {
    fill(Integer.getInteger("pika.keys", 10_000_000));
    try (Chromium chromium = Chromium.start()) {
      Page page = chromium.visitor(
          new Browser.NewContextOptions()
              .setBaseURL("http://127.0.0.1:" + cluster.processes().manager().setting("port")));
      page.request().post("/api/v1/session",
          RequestOptions.create().setData(Map.of("token", cluster.processes().adminToken())));
      for (int round = 0; round < 3; round++) {
        cluster.suspendAndTrim(TABLE);
        cluster.awaitIdleCompute();
        page.navigate("/tables/acme%2Fdb0/data");
        long asleep = millisUntilKeys(page, "Wake and browse");
        page.locator(".tabs").getByText("Overview").click();
        System.out.printf("DeveloperSpeedIT: first page in %d ms with a wake, %d ms without%n", asleep,
            millisUntilKeys(page, "Data"));
      }
    }
  }

  private static long millisUntilKeys(Page page, String control) {
    assertThat(page.locator(".key-list li")).hasCount(0);
    Object millis = page.locator("main").getByText(control, new Locator.GetByTextOptions().setExact(true))
        .evaluate(
            """
                async (control) => {
                  const start = performance.now();
                  control.click();
                  while (!document.querySelector('.key-list li') && performance.now() - start < 60000) await new Promise(requestAnimationFrame);
                  return performance.now() - start;
                }""");
    assertThat(page.locator(".key-list li").first()).containsText("key:");
    return ((Number) Objects.requireNonNull(millis)).longValue();
  }

  private void fill(int keys) throws IOException {
    String[] command = new String[1 + 2 * KEYS_PER_COMMAND];
    command[0] = "MSET";
    try (RespConnection client = connect()) {
      for (int first = 0; first < keys;) {
        for (int key = 0; key < KEYS_PER_COMMAND; key++) {
          command[1 + 2 * key] = "key:" + (first + key);
          command[2 + 2 * key] = "value";
        }
        // Writes are refused while storage is behind.
        if (client.call(command).isError()) {
          Pause.millis(200);
        } else {
          first += KEYS_PER_COMMAND;
        }
      }
      assertThat(client.call("DBSIZE").number()).isEqualTo(keys);
    }
  }
}
