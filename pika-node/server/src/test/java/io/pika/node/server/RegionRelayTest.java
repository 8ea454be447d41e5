package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.bytes.Bytes;
import io.pika.core.grpc.Signer;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Limits;
import io.pika.core.model.LoginToken;
import io.pika.core.model.Regions;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.settings.HostPort;
import io.pika.core.tls.PemFiles;
import io.pika.core.tls.ServerIdentity;
import io.pika.core.topology.TopologyChange;
import io.pika.node.log.FsyncMode;
import io.pika.node.server.connection.ClientTls;
import io.pika.testkit.tls.TestCertificate;
import io.pika.testkit.wire.HttpSocket;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes in this process as the gateways of regions eu and us. Tenant acme lives in us. */
@Timeout(180)
class RegionRelayTest {
  private static final String SECRET = "a-secret-of-all-regions";

  private final Path directory;
  private final List<ServedNode> nodes = new ArrayList<>();
  private final ServedNode eu;
  private final ServedNode us;

  RegionRelayTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    eu = start("eu", SECRET);
    us = start("us", SECRET);
    us.topology.apply(ServedNode.finalization(us.topology).withTenants(
        List.of(new Tenant(1, "acme", ServedNode.hash("pw"), Limits.NONE, List.of())), List.of()));
    us.put(ServedNode.table(100, "acme/db0", 1, "").with(new Tenancy(1, 0, Limits.NONE)));
    configure(us, new Regions("us", Map.of(), Map.of()));
    relayAll(eu, false, us.port());
  }

  @AfterEach
  void stop() throws Exception {
    for (ServedNode node : nodes) {
      node.close();
    }
  }

  private ServedNode start(String name, String secret, String... more) throws IOException {
    String file = secret.isEmpty()
        ? ""
        : Files.writeString(directory.resolve(name + ".secret"), secret + "\r\n").toString();
    nodes.add(new ServedNode(directory.resolve(name), FsyncMode.NO,
        Stream.concat(Stream.of("tenant-domain=pika.test", "region-secret-file=" + file), Stream.of(more))
            .toArray(String[]::new)));
    return nodes.getLast();
  }

  private static Regions.Remote remote(boolean tls, int... ports) {
    return new Regions.Remote(IntStream.of(ports).mapToObj(port -> new HostPort("127.0.0.1", port)).toList(),
        tls);
  }

  private static void relayAll(ServedNode node, boolean tls, int... ports) {
    configure(node, new Regions("eu", Map.of("us", remote(tls, ports)), Map.of("*", "us")));
  }

  private static void configure(ServedNode node, Regions regions) {
    node.topology.apply(new TopologyChange(node.topology.version() + 1, 0, false, List.of(), List.of(),
        List.of(), List.of(), List.of(),
        new ClusterConfig(FeatureLevel.MAX, List.of()).with(regions)));
  }

  private static String login(ServedNode node) throws IOException {
    return node.connect().call("AUTH", "acme", "pw").text();
  }

  @Test
  void pipelineAcrossTheLoginIsAnsweredInOrderAfterAHalfClose() throws IOException {
    RespConnection client = eu.connect();
    client.sendRaw("SET n 7\r\nAUTH acme pw\r\nINCR n\r\nINCR n\r\n".getBytes(StandardCharsets.UTF_8));
    client.flush();
    client.shutdownOutput();
    assertThat(client.readToEnd()).asString(StandardCharsets.UTF_8).isEqualTo("+OK\r\n+OK\r\n:1\r\n:2\r\n");
    await().until(() -> eu.server.connectionCount() + us.server.connectionCount() == 0);
  }

  @Test
  void httpRequestsAreRelayedAndAConnectionKeepsItsToken() throws IOException {
    String token = new LoginToken("acme", Bytes.of("pw")).encode();
    try (HttpSocket http = new HttpSocket(eu.listenForHttp())) {
      assertThat(http.call(token, "/incr/n", "")).isEqualTo("200 {'result':1}");
      assertThat(http.call(token, "/multi-exec", "[['INCR','n']]")).isEqualTo("200 [{'result':2}]");
      assertThat(http.call("another", "/incr/n", "")).startsWith("421 ");
    }
    assertThat(eu.connect().call("GET", "n").isNull()).isTrue();
  }

  @Test
  void homeSeesTheClientsAddressAndSession() throws IOException {
    RespConnection client = eu.connect();
    client.call("HELLO", "3", "SETNAME", "worker.1");
    String address = client.call("CLIENT", "INFO").text().split(" ", -1)[1];
    assertThat(client.call("AUTH", "acme/db0", "pw")).isEqualTo(RespValue.OK);
    assertThat(client.call("CLIENT", "INFO").text()).contains(" " + address + " ", "name=worker.1", "resp=3",
        "laddr=127.0.0.1:" + us.port());
    client.call("RESET");
    assertThat(client.call("GET", "k").isError()).as("open tables are for local clients").isTrue();
  }

  @Test
  void largeValuesAndBlockingCommandsPass() throws Exception {
    RespConnection worker = eu.connect();
    RespConnection producer = eu.connect();
    assertThat(worker.call("HELLO", "3", "AUTH", "acme", "pw").toString()).contains("standalone");
    worker.send("BLMOVE", "jobs", "taken", "LEFT", "LEFT", "0");
    worker.flush();
    String job = "x".repeat(8 << 20);
    producer.send("AUTH", "acme", "pw");
    assertThat(producer.call("RPUSH", "jobs", job)).isEqualTo(RespValue.OK);
    assertThat(worker.read().text().equals(job)).isTrue();
    nodes.remove(us);
    us.close();
    assertThat(worker.readToEnd()).isEmpty();
  }

  @Test
  void failedLoginAndLocalNamesStayLocal() throws IOException {
    RespConnection client = eu.connect();
    assertThat(client.call("AUTH", "acme", "wrong").text()).startsWith("WRONGPASS")
        .isEqualTo(client.call("AUTH", "nobody", "pw").text());
    assertThat(client.call("AUTH", "shop", ServedNode.SHOP_PASSWORD)).isEqualTo(RespValue.OK);
    assertThat(client.call("CLIENT", "INFO").text()).contains("laddr=127.0.0.1:" + eu.port());
    await().until(() -> us.server.connectionCount() == 0);
  }

  @Test
  void mapsThatPointAtEachOtherDoNotLoop() throws IOException {
    configure(us, new Regions("us", Map.of("eu", remote(false, eu.port())), Map.of("acme", "eu")));
    assertThat(login(eu)).startsWith("CLUSTERDOWN").contains("relayed only once");
  }

  @Test
  void misconfiguredGatewaysAreNamedAndSkipped() throws IOException {
    ServedNode stranger = start("stranger", "another-secret-altogether");
    ServedNode plain = start("plain", "");
    for (Map.Entry<ServedNode, String> each : Map
        .of(stranger, "secrets differ", plain, "refuses relays", eu, "belongs to region 'eu'").entrySet()) {
      relayAll(eu, false, each.getKey().port());
      assertThat(login(eu)).startsWith("CLUSTERDOWN region 'us' is unreachable").contains(each.getValue());
    }
    relayAll(eu, false, stranger.port(), plain.port(), eu.port(), us.port());
    assertThat(login(eu)).isEqualTo("OK");
  }

  @Test
  void silentRegionIsAnError() throws IOException {
    ServedNode impatient = start("impatient", SECRET, "request-timeout=200ms");
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      relayAll(impatient, false, silent.getLocalPort());
      assertThat(login(impatient)).isEqualTo("CLUSTERDOWN region 'us' is unreachable: no gateway answers");
    }
  }

  @Test
  void introductionForAnotherNonceClosesTheConnection() throws IOException {
    RespConnection client = us.connect();
    String recorded = new Signer(SECRET).sign("client.old.MTI3LjAuMC4y.MQ==..Mg==...");
    client.sendRaw(("\1PIKA-RELAY/1 n\r\n" + recorded + "\r\nPING\r\n").getBytes(StandardCharsets.UTF_8));
    client.flush();
    assertThat(client.readToEnd()).asString(StandardCharsets.UTF_8).startsWith("home.n.").hasLineCount(1);
  }

  @Test
  void serverNameSelectsTheRegionAndTheRelayChecksCertificates() throws Exception {
    Path certificate = TestCertificate.of("gateway", directory).save(directory, "gateway");
    ClientTls tls = new ClientTls(
        ServerIdentity.of(certificate, directory.resolve("gateway.key"), System::nanoTime));
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    int home = us.server.listen(any, tls).getPort();
    relayAll(eu, true, home);
    assertThat(login(eu)).contains("unreachable");

    ServedNode trusting = start("trusting", SECRET, "region-ca-file=" + certificate);
    relayAll(trusting, true, home);
    SSLSocket socket = (SSLSocket) PemFiles.trusting(certificate).getSocketFactory()
        .createSocket(any.getAddress(), trusting.server.listen(any, tls).getPort());
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setServerNames(List.of(new SNIHostName("acme.pika.test")));
    socket.setSSLParameters(parameters);
    socket.setSoTimeout(60_000);
    try (RespConnection client = new RespConnection(socket)) {
      assertThat(client.call("AUTH", "pw")).isEqualTo(RespValue.OK);
      assertThat(client.call("SET", "k", "v".repeat(1 << 20))).isEqualTo(RespValue.OK);
      assertThat(client.call("GET", "k").text()).hasSize(1 << 20);
    }
  }
}
