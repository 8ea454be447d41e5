package io.pika.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.model.NodeInfo;
import io.pika.core.tls.ClusterTls;
import io.pika.proxy.peer.ClusterSecret;
import io.pika.proxy.peer.PeerOptions;
import io.pika.proxy.peer.PeerServer;
import io.pika.proxy.peer.PeerStream;
import io.pika.proxy.peer.PeerStreams;
import io.pika.proxy.peer.PeerTls;
import io.pika.proxy.peer.PeerTransport;
import io.pika.proxy.peer.SystemTimer;
import io.pika.testkit.tls.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Connections between nodes that have certificates, and those of others. */
@Timeout(60)
class PeerTlsTest {
  private static final ClusterSecret SECRET = new ClusterSecret(
      "secret-of-this-cluster".getBytes(StandardCharsets.UTF_8));
  private static final String REFUSED = "refused";
  /**
   * Without TLS a client hears nothing from a server that has it, and neither says anything first. The client
   * waits longer here, so that it is the server who gives up and counts.
   */
  private static final PeerOptions PATIENT = patient(PeerOptions.DEFAULTS);

  private final PeerTransport transport = PeerTransport.start(2, "peer-tls");
  private final SystemTimer timer = new SystemTimer();
  private final SecureRandom random = new SecureRandom();
  @TempDir private static Path directory;
  private PeerServer server;
  private InetSocketAddress address;

  @BeforeAll
  static void certificates() throws Exception {
    for (String name : List.of("cluster", "stranger")) {
      TestCertificate.of(name, directory).save(directory, name);
    }
  }

  @BeforeEach
  void start() throws Exception {
    server = new PeerServer(2, SECRET, PeerOptions.DEFAULTS,
        transport.with(tls("cluster", directory.resolve("cluster.pem"))), timer, random,
        (_, _, _) -> {
          throw new IllegalStateException("nobody sends requests here");
        }, (_, stream) -> new Echo(stream));
    address = server.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  @AfterEach
  void stop() {
    server.close();
    transport.group().shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    timer.close();
  }

  @Test
  void nodesOfTheClusterUnderstandEachOther() throws Exception {
    assertThat(ask(tls("cluster", directory.resolve("cluster.pem")))).isEqualTo("hello");
    assertThat(server.stats().handshakesRefused().sum()).isZero();
  }

  @Test
  void processWithoutACertificateOfTheClusterIsRefusedAlthoughItKnowsTheSecret() throws Exception {
    assertThat(ask(tls("stranger", directory.resolve("cluster.pem")))).isEqualTo(REFUSED);
    refusedAtTheServer(1);
    assertThat(ask(null)).isEqualTo(REFUSED);
    refusedAtTheServer(2);
  }

  @Test
  void nodeDoesNotTalkToAServerWithoutACertificateOfTheCluster() throws Exception {
    assertThat(ask(tls("cluster", directory.resolve("stranger.pem")))).isEqualTo(REFUSED);
    refusedAtTheServer(1);
  }

  @Test
  void renewedAuthoritiesAreTakenWithoutARestart() throws Exception {
    long[] nanos = {0};
    Path authorities = Files.copy(directory.resolve("stranger.pem"), directory.resolve("authorities.pem"));
    PeerTls client = new PeerTls(Objects.requireNonNull(ClusterTls.of(directory.resolve("cluster.pem"),
        directory.resolve("cluster.key"), authorities, () -> nanos[0])));
    assertThat(ask(client)).isEqualTo(REFUSED);
    Files.writeString(authorities, Files.readString(directory.resolve("cluster.pem")));
    Files.setLastModifiedTime(authorities, FileTime.fromMillis(1));
    nanos[0] = Duration.ofMinutes(1).toNanos();
    assertThat(ask(client)).isEqualTo("hello");
  }

  private void refusedAtTheServer(int times) {
    Awaitility.await().atMost(Duration.ofSeconds(20))
        .until(() -> server.stats().handshakesRefused().sum() == times);
  }

  private PeerTls tls(String name, Path authorities) throws IOException {
    return new PeerTls(Objects.requireNonNull(ClusterTls.of(directory.resolve(name + ".pem"),
        directory.resolve(name + ".key"), authorities, System::nanoTime)));
  }

  private static PeerOptions patient(PeerOptions usual) {
    return new PeerOptions(usual.connections(), usual.maxFrameBytes(), usual.maxInFlight(),
        usual.maxInFlightBytes(), usual.connectTimeout().multipliedBy(10), usual.firstBackOff(),
        usual.maxBackOff());
  }

  /** What comes back over a stream of its own. */
  private String ask(@Nullable PeerTls tls) throws Exception {
    CompletableFuture<String> answer = new CompletableFuture<>();
    new PeerStreams(1, SECRET, PATIENT, transport.with(tls), timer, random).open(
        new NodeInfo(2, "127.0.0.1", 0, address.getPort(), 0, ""), stream -> {
          stream.send(Unpooled.copiedBuffer("hello", StandardCharsets.UTF_8));
          return new Listener(stream, answer);
        }, () -> answer.complete(REFUSED));
    return answer.get(30, TimeUnit.SECONDS);
  }

  private record Listener(PeerStream stream,
      CompletableFuture<String> answer) implements PeerStream.Receiver {
    @Override
    public void received(ByteBuf message) {
      answer.complete(message.toString(StandardCharsets.UTF_8));
      stream.close();
    }

    @Override
    public void closed() {
      answer.complete(REFUSED);
    }
  }

  private record Echo(PeerStream stream) implements PeerStream.Receiver {
    @Override
    public void received(ByteBuf message) {
      stream.send(message.retain());
    }

    @Override
    public void closed() {
      // There is nothing to give back.
    }
  }
}
