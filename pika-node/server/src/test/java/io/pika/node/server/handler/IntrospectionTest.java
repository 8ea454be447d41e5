package io.pika.node.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.server.PushClient;
import io.pika.node.server.ServedCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MONITOR, CLUSTER, ROLE, MEMORY USAGE and CLIENT SETINFO. */
@Timeout(120)
class IntrospectionTest {
  private static ServedCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = new ServedCluster(directory, 3);
    cluster.finalizeUpgrade();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @AfterEach
  void clear() throws IOException {
    cluster.connect(1).call("FLUSHDB");
    cluster.disconnect();
  }

  @ParameterizedTest
  @ValueSource(strings = {"2", "3"})
  void monitorShowsItsTableOnEveryNodeWithoutSecrets(String protocol) throws IOException {
    RespConnection monitor = cluster.connect(2);
    monitor.call("HELLO", protocol);
    assertThat(monitor.call("MONITOR")).isEqualTo(RespValue.OK);
    for (int node = 1; node <= 3; node++) {
      cluster.connect(node).call("AUTH", "shop", "secret");
      PushClient client = new PushClient(cluster.connect(node), "SELECT shop", "SET other 1", "SELECT 0",
          "CONFIG GET save");
      client.run("set k \"\r\né", "MULTI", "GET k", "EXEC", "SET k " + "x".repeat(20_000));
      for (String expected : List.of("\"set\" \"k\" \"\\\"\\r\\n\\xc3\\xa9\"", "\"MULTI\"", "\"GET\" \"k\"",
          "\"EXEC\"", "\"... (20000 bytes)\"")) {
        assertThat(monitor.read().text()).matches("\\d+\\.\\d{6} \\[0 127.0.0.1:\\d+] .*").endsWith(expected);
      }
    }
    assertThat(monitor.call("RESET").text()).isEqualTo("RESET");
    cluster.connect(2).call("GET", "k");
    assertThat(monitor.call("PING").text()).isEqualTo("PONG");
  }

  @Test
  void aNodeIsTheMasterOfAllHashSlots() throws IOException {
    RespConnection client = cluster.connect(2);
    String id = client.call("CLUSTER", "MYID").text();
    assertThat(id).matches("[0-9a-f]{40}");
    assertThat(client.call("CLUSTER", "SLOTS")).hasToString(
        "*[*[(integer) 0, (integer) 16383, *[\"127.0.0.1\", (integer) %d, \"%s\", *[]]]]", client.port(), id);
    assertThat(client.call("CLUSTER", "NODES").text())
        .isEqualTo("%s 127.0.0.1:%d@0 myself,master - 0 0 1 connected 0-16383\n", id, client.port());
    assertThat(client.call("CLUSTER", "SHARDS").toString()).contains(id, "16383",
        "\"port\", (integer) " + client.port());
    assertThat(client.call("CLUSTER", "INFO").text()).startsWith("cluster_state:ok\r\n");
    assertThat(client.call("CLUSTER", "KEYSLOT", "x{foo}").number()).isEqualTo(12182);
    assertThat(client.call("ROLE")).hasToString("*[\"master\", (integer) 0, *[]]");
  }

  @Test
  void memoryUsageFollowsTheSizeOfEveryType() throws IOException {
    PushClient client = new PushClient(cluster.connect(2));
    for (String write : List.of("APPEND k %s", "HSET k %s v", "RPUSH k %s", "SADD k %s", "ZADD k 1 %s",
        "XADD k * f %s")) {
      assertThat(client.run("DEL k", "MEMORY USAGE k").isNull()).isTrue();
      for (int i = 0; i < 40; i++) {
        client.run(write.formatted("x".repeat(1000) + i));
      }
      assertThat(client.run("MEMORY USAGE k SAMPLES 0").number()).as(write).isBetween(40_000L, 90_000L);
    }
    assertThat(client.connection.call("MEMORY", "USAGE", "k", "SAMPLES", "-1").text())
        .isEqualTo("ERR syntax error");
    assertThat(client.run("MEMORY HELP").toString()).contains("USAGE");
  }

  @Test
  void clientInfoShowsTheLibraryAndNoTouch() throws IOException {
    PushClient client = new PushClient(cluster.connect(2), "CLIENT SETINFO LIB-NAME lib",
        "CLIENT SETINFO lib-ver 1.2", "CLIENT NO-TOUCH on");
    assertThat(client.connection.call("CLIENT", "SETINFO", "lib-name", "a\nb").text())
        .startsWith("ERR lib-name cannot contain");
    assertThat(client.connection.call("CLIENT", "SETINFO", "x", "y").text())
        .isEqualTo("ERR Unrecognized option 'x'");
    assertThat(client.run("CLIENT INFO").text()).contains(" flags=T ", " lib-name=lib lib-ver=1.2\n");
  }
}
