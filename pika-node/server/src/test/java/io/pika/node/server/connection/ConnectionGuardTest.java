package io.pika.node.server.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.core.settings.Settings;
import io.pika.node.log.FsyncMode;
import io.pika.node.server.ServedNode;
import io.pika.node.server.session.Addresses;
import io.pika.node.settings.NodeSettings;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ConnectionGuardTest {
  private long nowNanos;

  @Test
  void theRateLimitAppliesToEachAddress() {
    ConnectionGuard guard = new ConnectionGuard(Settings.of(NodeSettings.SPEC, "connection-rate-limit=10"),
        () -> nowNanos);
    assertThat(IntStream.range(0, 50).filter(_ -> guard.accepts("a"))).hasSize(10);
    assertThat(guard.accepts("b")).isTrue();
    nowNanos += Duration.ofMillis(300).toNanos();
    assertThat(IntStream.range(0, 50).filter(_ -> guard.accepts("a"))).hasSize(3);
  }

  @Test
  void anIpv6NetworkCountsAsOneAddress() {
    assertThat(source("2001:db8::1")).isEqualTo(source("2001:db8::2"))
        .isNotEqualTo(source("2001:db8:0:1::1"));
  }

  private static String source(String literal) {
    return Addresses.source(new InetSocketAddress(InetAddress.ofLiteral(literal), 1));
  }

  @Test
  void aThrottledClientIsToldWhy(@TempDir Path directory) throws Exception {
    try (ServedNode node = new ServedNode(directory, FsyncMode.NO, "connection-rate-limit=1")) {
      String reply = "";
      while (reply.isEmpty()) {
        RespConnection client = node.connect();
        client.shutdownOutput();
        reply = new String(client.readToEnd(), StandardCharsets.US_ASCII);
      }
      assertThat(reply).startsWith("-ERR too many new connections");
    }
  }

  @Test
  void unauthenticatedClientsCannotFillMaxclients(@TempDir Path directory) throws Exception {
    assumeTrue(OS.LINUX.isCurrentOs(), "needs a second loopback address");
    try (ServedNode node = new ServedNode(directory, FsyncMode.NO, "maxclients=2", "require-password=yes")) {
      RespConnection loggedIn = node.shopper();
      RespConnection idle = node.connect();
      assertThat(idle.call("PING").text()).startsWith("NOAUTH");
      assertThat(node.connect().read().text()).isEqualTo("ERR max number of clients reached");
      try (RespConnection newcomer = new RespConnection(
          new Socket(InetAddress.getLoopbackAddress(), node.port(), InetAddress.ofLiteral("127.0.0.2"), 0))) {
        assertThat(newcomer.call("AUTH", "shop", ServedNode.SHOP_PASSWORD)).isEqualTo(RespValue.OK);
      }
      assertThat(idle.readToEnd()).isEmpty();
      assertThat(loggedIn.call("PING").text()).isEqualTo("PONG");
    }
  }
}
