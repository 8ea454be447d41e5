package io.pika.node.server.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.pika.core.tls.PemFiles;
import io.pika.core.tls.ServerIdentity;
import io.pika.node.log.FsyncMode;
import io.pika.node.server.ServedNode;
import io.pika.testkit.tls.TestCertificate;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients over TLS get what all clients get. */
@Timeout(60)
class ClientTlsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private ServedNode node;
  private SSLContext trust;
  private ClientTls tls;
  private int port;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.of("node", directory);
    Path file = Files.writeString(directory.resolve("cert.pem"), certificate.certificate());
    Path key = Files.writeString(directory.resolve("key.pem"), certificate.key());
    trust = PemFiles.trusting(file);
    node = new ServedNode(directory.resolve("data"), FsyncMode.NO);
    tls = new ClientTls(ServerIdentity.of(file, key, System::nanoTime));
    port = node.server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tls).getPort();
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  @Test
  void manyRequestsAtOnceAndLongValuesGoBothWays() throws Exception {
    try (RespConnection client = RespConnection.open("127.0.0.1", port, PATIENCE, trust)) {
      String big = "x".repeat(3 << 20);
      assertThat(client.call("SET", "big", big)).hasToString("OK");
      for (int i = 0; i < 5_000; i++) {
        client.send("INCR", "counter");
      }
      client.send("GET", "big");
      client.flush();
      for (int i = 1; i <= 5_000; i++) {
        assertThat(client.read()).extracting(RespValue::text).isEqualTo(Integer.toString(i));
      }
      assertThat(client.read().text()).isEqualTo(big);
      assertThat(client.call("QUIT")).hasToString("OK");
    }
  }

  @Test
  void whoSpeaksSomethingElseOrBelievesSomebodyElseIsNotServed(@TempDir Path directory) throws Exception {
    try (RespConnection plain = RespConnection.open("127.0.0.1", port, PATIENCE)) {
      assertThatExceptionOfType(IOException.class).isThrownBy(() -> plain.call("PING"));
    }
    Path other = Files.writeString(directory.resolve("other.pem"),
        TestCertificate.of("other", directory).certificate());
    SSLContext elsewhere = PemFiles.trusting(other);
    assertThatExceptionOfType(IOException.class).isThrownBy(() -> {
      try (RespConnection client = RespConnection.open("127.0.0.1", port, PATIENCE, elsewhere)) {
        client.call("PING");
      }
    });
    try (RespConnection client = RespConnection.open("127.0.0.1", port, PATIENCE, trust)) {
      assertThat(client.call("PING")).hasToString("PONG");
    }
  }

  @Test
  void aRecordThatHasNotComeWholeIsCountedUntilItsClientGoes() throws Exception {
    try (Socket client = new Socket("127.0.0.1", port)) {
      // The head of a handshake's record of 16,000 bytes, and half of them.
      client.getOutputStream().write(Arrays.copyOf(new byte[]{22, 3, 3, 0x3e, (byte) 0x80}, 8_000));
      await().until(() -> node.server.bufferedRequestBytes() >= 8_000);
    }
    await().until(() -> node.server.bufferedRequestBytes() == 0);
  }

  @Test
  void aClientThatIsCutIsNotWaitedForToTakeItsGoodbye() throws Exception {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
      @Override
      public void flush(ChannelHandlerContext context) {
        // Its socket is full.
      }
    });
    tls.add(channel, _ -> {});
    ClientTls.closeNow(channel);
    assertThat(channel.isOpen()).isFalse();
    channel.finishAndReleaseAll();
  }
}
