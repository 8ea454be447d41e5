package io.pika.node.wal.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.pika.core.grpc.ComputeCredential;
import io.pika.core.grpc.ComputeKeys;
import io.pika.core.grpc.RefusalCounters;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalReply.Status;
import io.pika.core.tls.ClusterTls;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.service.ServiceRules;
import io.pika.node.service.ServiceServer;
import io.pika.node.wal.Wal;
import io.pika.testkit.tls.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Both ends of a stream on a real service port, in front of a service that the test controls. */
@Timeout(120)
class AppendStreamTest {
  private static final String SECRET = "the-secret-of-the-test";
  private static final ComputeKeys KEYS = new ComputeKeys(SECRET, "test");
  private static final int GROUP = 1;

  private final Topology topology = new Topology();
  private final RefusalCounters refusals = new RefusalCounters();
  private final BlockingQueue<CompletableFuture<WalReply>> held = new LinkedBlockingQueue<>();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private @Nullable AppendStreamServer streams;
  private int port;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void callersThatShareAStreamGetTheirOwnReplies(boolean secure, @TempDir Path root) throws Exception {
    ClusterTls tls = secure ? tls(root, "cluster") : null;
    serve(tls, request -> CompletableFuture.supplyAsync(() -> echo(request)));
    AppendStream stream = connect(() -> SECRET, tls);
    try (ExecutorService callers = Executors.newCachedThreadPool()) {
      List<Future<?>> done = new ArrayList<>();
      for (int seed = 0; seed < 6; seed++) {
        Random random = new Random(seed);
        done.add(callers.submit(() -> {
          for (int i = 0; i < 100; i++) {
            byte[] records = new byte[random.nextInt(i % 25 == 0 ? Wal.FRAGMENT_BYTES : 10_000)];
            random.nextBytes(records);
            WalExecuteRequest request = append(1, ByteString.copyFrom(records));
            assertThat(execute(stream, request)).isEqualTo(echo(request));
          }
          return null;
        }));
      }
      for (Future<?> caller : done) {
        caller.get();
      }
    }
  }

  @Test
  void aCallOutlivesItsTimeoutAndDoesNotHoldUpLaterOnes() throws Exception {
    serve(null, _ -> hold());
    AppendStream stream = connect(() -> SECRET, null);
    AppendStream.Call slow = stream.send(append(1, ByteString.EMPTY), deadline());
    AppendStream.Call quick = stream.send(append(2, ByteString.EMPTY), deadline());
    CompletableFuture<WalReply> first = held.take();
    held.take().complete(reply(Status.OK));

    assertThat(quick.await(deadline())).isEqualTo(reply(Status.OK));
    assertThat(slow.await(System.nanoTime() + 1_000_000)).isNull();
    first.complete(reply(Status.FENCED));
    assertThat(slow.await(deadline())).isEqualTo(reply(Status.FENCED));
  }

  @Test
  void everyRequestOfAComputeNodeIsCheckedAgainstItsCurrentCredential() throws Exception {
    serve(null, _ -> CompletableFuture.completedFuture(reply(Status.OK)));
    AtomicReference<String> credential = new AtomicReference<>(credential(7, 1));
    AppendStream stream = connect(() -> Objects.requireNonNull(credential.get()), null);
    assertThat(execute(stream, append(1, ByteString.EMPTY)).getStatus()).isEqualTo(Status.OK);
    assertThat(execute(stream, append(2, ByteString.EMPTY)).getStatus()).isEqualTo(Status.FENCED);
    assertThat(execute(stream, request(WalCommand.newBuilder().setTable(1).setTrim(5))).getStatus())
        .isEqualTo(Status.FENCED);
    assertThat(refusals.of(RefusalCounters.Reason.SCOPE).sum()).isEqualTo(2);

    credential.set(credential(7, 2));
    assertThat(execute(stream, append(2, ByteString.EMPTY)).getStatus()).isEqualTo(Status.OK);
    assertThat(execute(stream, append(1, ByteString.EMPTY)).getStatus()).isEqualTo(Status.FENCED);

    topology.apply(new TopologyChange(100, false, List.of(), List.of(), List.of(), List.of()));
    assertRefusedAsReleased(stream);
    await().until(() -> Objects.requireNonNull(streams).size() == 0);
  }

  @Test
  void aClientNeedsAValidCredentialAndATrustedCertificate(@TempDir Path root) throws Exception {
    ClusterTls tls = tls(root, "cluster");
    serve(tls, _ -> hold());
    String forged = new ComputeKeys("another-secret", "test").sign(new ComputeCredential(7, 9, List.of(1)));
    assertThatThrownBy(() -> connect(() -> "another-secret", tls)).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> connect(() -> forged, tls)).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> connect(() -> SECRET, tls(root, "foreign"))).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> connect(() -> SECRET, null)).isInstanceOf(IOException.class);
    assertThat(refusals.of(RefusalCounters.Reason.CREDENTIAL).sum()).isEqualTo(2);
    assertThat(connect(() -> SECRET, tls).isOpen()).isTrue();
  }

  @Test
  void aComputeNodeHasOneStreamPerGroup() throws Exception {
    serve(null, _ -> CompletableFuture.completedFuture(reply(Status.OK)));
    AppendStream first = connect(() -> credential(7, 1), null);
    AppendStream ofAnother = connect(() -> credential(8, 1), null);
    AppendStream second = connect(() -> credential(7, 1), null);

    assertThatThrownBy(() -> execute(first, append(1, ByteString.EMPTY))).isInstanceOf(IOException.class);
    assertThat(execute(second, append(1, ByteString.EMPTY)).getStatus()).isEqualTo(Status.OK);
    assertThat(execute(ofAnother, append(1, ByteString.EMPTY)).getStatus()).isEqualTo(Status.OK);
    assertThatThrownBy(() -> AppendStream.connect(address(), GROUP + 1, () -> credential(7, 1), null))
        .isInstanceOf(IOException.class);
  }

  @Test
  void aClientThatDoesNotReadIsDisconnectedInsteadOfBlockingTheReplier() throws Exception {
    serve(null, _ -> hold());
    AppendStream stream = connect(() -> SECRET, null);
    int calls = 64;
    for (int i = 0; i < calls; i++) {
      var _ = stream.send(append(1, ByteString.EMPTY), deadline());
    }
    await().until(() -> held.size() == calls);
    WalReply large = WalReply.newBuilder().setData(ByteString.copyFrom(new byte[1 << 20])).build();
    held.forEach(reply -> reply.complete(large));
    await().until(() -> Objects.requireNonNull(streams).size() == 0);
  }

  @Test
  void anOversizedOrPaddedRequestEndsTheStreamAndIsNotExecuted() throws Exception {
    serve(null, _ -> hold());
    UnknownFieldSet padding = UnknownFieldSet.newBuilder().addField(99,
        UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFrom(new byte[1000])).build())
        .build();
    for (WalExecuteRequest request : List.of(append(1, ByteString.copyFrom(new byte[1 << 20])),
        append(1, ByteString.EMPTY).toBuilder().setUnknownFields(padding).build(),
        append(1, ByteString.EMPTY).toBuilder().setGroup(GROUP + 1).build())) {
      AppendStream stream = connect(() -> SECRET, null);
      assertThatThrownBy(() -> execute(stream, request)).isInstanceOf(IOException.class);
      assertThat(stream.isOpen()).isFalse();
    }
    assertThat(held).isEmpty();
  }

  /** The server may see the release and close the stream before it reads the request. */
  private static void assertRefusedAsReleased(AppendStream stream) throws Exception {
    try {
      assertThat(execute(stream, append(2, ByteString.EMPTY)).getMessage()).contains("released");
    } catch (IOException closed) {
      assertThat(stream.isOpen()).isFalse();
    }
  }

  private void serve(@Nullable ClusterTls tls,
      Function<WalExecuteRequest, CompletableFuture<WalReply>> service)
      throws IOException {
    ServiceRules rules = new ServiceRules(SECRET, "test", topology, refusals);
    streams = new AppendStreamServer(rules, tls, group -> group == GROUP, service);
    ServiceServer server = new ServiceServer(address(), tls, rules, List.of(), streams);
    opened.add(server);
    port = server.port();
  }

  private CompletableFuture<WalReply> hold() {
    CompletableFuture<WalReply> reply = new CompletableFuture<>();
    held.add(reply);
    return reply;
  }

  private InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
  }

  private AppendStream connect(Supplier<String> credential, @Nullable ClusterTls tls) throws IOException {
    AppendStream stream = AppendStream.connect(address(), GROUP, credential, tls);
    opened.add(stream);
    return stream;
  }

  /** Trusts the certificate named "cluster". */
  private static ClusterTls tls(Path root, String name) throws Exception {
    Path certificate = TestCertificate.of(name, root).save(root, name);
    return Objects.requireNonNull(ClusterTls.of(certificate, root.resolve(name + ".key"),
        certificate.resolveSibling(certificate.getFileName().toString().replace(name, "cluster")),
        System::nanoTime));
  }

  /** It is newer than the server's topology, so it decides. */
  private static String credential(int node, int table) {
    return KEYS.sign(new ComputeCredential(node, 9, List.of(table)));
  }

  private static WalReply execute(AppendStream stream, WalExecuteRequest request) throws Exception {
    try (AppendStream.Call call = stream.send(request, deadline())) {
      return Objects.requireNonNull(call.await(deadline()));
    }
  }

  private static long deadline() {
    return System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
  }

  private static WalExecuteRequest append(int table, ByteString records) {
    return request(WalCommand.newBuilder().setTable(table).setAppend(records));
  }

  private static WalExecuteRequest request(WalCommand.Builder command) {
    return WalExecuteRequest.newBuilder().setGroup(GROUP).setCommand(command).build();
  }

  private static WalReply echo(WalExecuteRequest request) {
    return WalReply.newBuilder().setMessage("" + request.getCommand().getAppend().hashCode()).build();
  }

  private static WalReply reply(Status status) {
    return WalReply.newBuilder().setStatus(status).build();
  }
}
