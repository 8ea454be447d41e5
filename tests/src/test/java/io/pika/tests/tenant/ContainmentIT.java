package io.pika.tests.tenant;

import static io.pika.tests.tenant.InternalCalls.replies;
import static io.pika.tests.tenant.InternalCalls.request;
import static io.pika.tests.tenant.InternalCalls.status;
import static io.pika.tests.tenant.TenantCluster.call;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status.Code;
import io.pika.core.grpc.ComputeKeys;
import io.pika.core.grpc.ComputeTicket;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.PasswordHash;
import io.pika.core.model.Table;
import io.pika.core.model.TenantNames;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.core.rpc.NodeDirectoryGrpc;
import io.pika.core.rpc.NodeProfileEntry;
import io.pika.core.rpc.RegisterReply;
import io.pika.core.rpc.RegisterRequest;
import io.pika.core.rpc.StoredBytesRequest;
import io.pika.core.rpc.TopologyUpdate;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalServiceGrpc;
import io.pika.core.rpc.WatchTopologyRequest;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.core.topology.TopologyCodec;
import io.pika.proxy.peer.ClusterSecret;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerStatus;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What the compute node of tenant alpha can do and learn while tenant bravo is active beside it. */
class ContainmentIT {
  @RegisterExtension static final TenantCluster TENANTS = new TenantCluster();

  private static final String OWN = "alpha/shop";
  private static final String OTHER = "bravo-corp/ledger";
  private static final PeerOutcome REFUSED = new PeerOutcome.Refused(PeerStatus.UNKNOWN_TABLE, 0);

  private final ServerlessCluster cluster = TENANTS.get();
  private final InternalCalls calls = new InternalCalls();
  private final Member server = cluster.processes().node("node-1");
  private final String rpcPort = cluster.processes().manager().setting("rpc-port");
  private final String clusterId = cluster.api().get("/cluster").good().get("clusterId").asString();
  private final String secret = Files.readString(Path.of(server.setting("cluster-secret-file")));
  private final ComputeKeys keys = new ComputeKeys(secret, clusterId);
  private final RespConnection client = connect(OWN);
  private final Topology all = new Topology();
  private final Table own;
  private final Table other;
  private final int self;
  private final Channel manager;
  private final Channel services;

  @BeforeAll
  static void createTables() {
    for (String table : List.of(OWN, OTHER)) {
      TENANTS.createTenant(TenantNames.tenantOf(table));
      TENANTS.get().api()
          .post("/tables", Map.of("name", table, "serverless", true, "password",
              TenantCluster.password(TenantNames.tenantOf(table))))
          .good();
    }
  }

  ContainmentIT() throws IOException {
    connect(OTHER);
    all.apply(TopologyCodec.decode(watch(calls.to(rpcPort, secret), cluster.processes().id(server)).next()));
    own = requireNonNull(all.table(OWN));
    other = requireNonNull(all.table(OTHER));
    self = own.range(0).leader();
    String credential = watch(calls.to(rpcPort, secret), self).next().getComputeCredential();
    manager = calls.to(rpcPort, credential);
    services = calls.to(server.setting("service-port"), credential);
  }

  private static RespConnection connect(String table) throws IOException {
    RespConnection connection = TENANTS.connect(table);
    call(connection, "SET key value");
    return connection;
  }

  @AfterEach
  void close() {
    calls.close();
  }

  @Test
  void everyMethodIsDeniedForTheOtherTenant() throws Exception {
    assertEveryMethodIsDenied(other);
    assertThat(server.says("/metrics")).containsPattern("pika_internal_refusals_total.*scope.* [1-9]");
  }

  private void assertEveryMethodIsDenied(Table table) throws Exception {
    assertThat(InternalCalls.methods()).hasSizeGreaterThan(15).allSatisfy(method -> {
      Message request = request(method, naming(table));
      assertThat(List.of(status(manager, method, request), status(services, method, request)))
          .as(method.getFullMethodName())
          .containsExactlyInAnyOrder(Code.PERMISSION_DENIED, Code.UNIMPLEMENTED);
    });
  }

  @Test
  void onlyTheMethodsOfAComputeNodeAreAllowedForItsOwnTable() throws Exception {
    Map<String, Object> fields = new HashMap<>(naming(own));
    // The services reject this process, so the real node keeps its streams.
    fields.put("started_at_ms", 1L);
    assertThat(InternalCalls.methods()).filteredOn(method -> Stream.of(manager, services)
        .noneMatch(channel -> status(channel, method, request(method, fields)) == Code.PERMISSION_DENIED))
        .map(MethodDescriptor::getFullMethodName).map(name -> name.substring(name.lastIndexOf('.') + 1))
        .containsExactlyInAnyOrder("NodeDirectory/Heartbeat", "NodeDirectory/WatchTopology",
            "NodeDirectory/Attend", "NodeDirectory/ReportCompute", "NodeDirectory/GetStoredBytes",
            "KeyService/GetTableKeys", "WalService/Execute", "WalService/Read", "WalService/Follow",
            "StorageReads/Read", "StorageReads/Pin",
            "StorageReads/SaveHotSet",
            "StorageReads/GetHotSet");
  }

  @Test
  void onlyTheSizeOfTheOwnTableIsTold() {
    StoredBytesRequest.Builder request = StoredBytesRequest.newBuilder().setClusterId(clusterId)
        .setNodeId(self).addTables(own.id());
    assertThat(status(manager, NodeDirectoryGrpc.getGetStoredBytesMethod(), request.build()))
        .isEqualTo(Code.OK);
    assertThat(
        status(manager, NodeDirectoryGrpc.getGetStoredBytesMethod(), request.addTables(other.id()).build()))
        .isEqualTo(Code.PERMISSION_DENIED);
  }

  @Test
  void walOperationsAreLimitedToTheAssignment() {
    MethodDescriptor<WalExecuteRequest, WalReply> execute = WalServiceGrpc.getExecuteMethod();
    assertThat(replies(services, execute, walRequest(own, "extent").build()).next().getExtents(0).getEnd())
        .isPositive();
    List<WalExecuteRequest.Builder> denied = new ArrayList<>();
    WalCommand.getDescriptor().getOneofs().getFirst().getFields()
        .forEach(operation -> denied.add(walRequest(other, operation.getName())));
    List.of("trim", "drop", "seed").forEach(operation -> denied.add(walRequest(own, operation)));
    denied.add(walRequest(own, "fence").setGroup(99));
    denied.add(walRequest(own, "fence"));
    denied.getLast().getCommandBuilder().getWriterBuilder().setEpoch(own.range(0).epoch() + 1);
    assertThat(denied)
        .allMatch(request -> status(services, execute, request.build()) == Code.PERMISSION_DENIED);
  }

  private WalExecuteRequest.Builder walRequest(Table table, String operation) {
    WalExecuteRequest.Builder request = request(WalServiceGrpc.getExecuteMethod(), naming(table)).toBuilder();
    FieldDescriptor field = WalCommand.getDescriptor().findFieldByName(operation);
    request.getCommandBuilder().setField(field, WalCommand.getDefaultInstance().getField(field));
    return request;
  }

  @Test
  void reportOnTheOtherTenantsTableChangesNothing() {
    ComputeReport failed = ComputeReport.newBuilder().setClusterId(clusterId).setNodeId(self)
        .setTable(other.id())
        .setEpoch(other.range(0).epoch()).setEvent(ComputeEvent.COMPUTE_FAILED).build();
    assertThat(status(manager, NodeDirectoryGrpc.getReportComputeMethod(), failed)).isEqualTo(Code.OK);
    assertThat(cluster.view(OTHER.replace("/", "%2F")).get("computeNode").asInt())
        .isEqualTo(other.range(0).leader());
  }

  @Test
  void peersAcceptOnlyMessagesOfItsOwnTable() {
    ClusterSecret key = new ClusterSecret(keys.peerKey(self));
    for (Member member : List.of(server, cluster.gateway())) {
      NodeInfo node = requireNonNull(all.node(cluster.processes().id(member)));
      assertThat(calls.send(self, key, node, own.id(), "PUBLISH news hello"))
          .isInstanceOf(PeerOutcome.Answered.class);
      for (String command : List.of("PUBLISH news hello", "GET key", "PUBSUB CHANNELS", "SCRIPT FLUSH",
          "WAIT COMMANDS OPEN 1")) {
        assertThat(calls.send(self, key, node, other.id(), command)).as(command).isEqualTo(REFUSED);
      }
      assertThat(calls.send(self, key, node, own.id(), "WAIT COMMANDS OPEN 1")).isEqualTo(REFUSED);
      assertThat(calls.send(other.range(0).leader(), key, node, other.id(), "PUBLISH news hello"))
          .isInstanceOf(PeerOutcome.NotSent.class);
      assertThat(calls.opensReplicationStream(self, key, node)).isFalse();
    }
    NodeInfo neighbour = requireNonNull(all.node(other.range(0).leader()));
    assertThat(calls.send(self, key, neighbour, other.id(), "GET key"))
        .isInstanceOf(PeerOutcome.NotSent.class);
  }

  @Test
  void processHoldsNoSecretAndNothingOfTheOtherTenant(@TempDir Path scratch) throws Exception {
    call(TENANTS.connect(OTHER), "ACL SETUSER bravo-corp-user on >password",
        "SCRIPT LOAD return'bravo-corp-script'",
        "PUBLISH bravo-corp-news hello", "CLIENT TRACKING ON BCAST PREFIX bravo-corp",
        "SET bravo-corp-key value", "MONITOR");
    call(client, "ACL SETUSER alpha-user on >password ~* +@all");
    TopologyUpdate sent = watch(manager, self).next();
    TopologyChange seen = TopologyCodec.decode(sent);
    assertThat(seen.tables()).singleElement().matches(table -> table.id() == own.id() && !table.isOpen());
    assertThat(seen.nodes()).map(NodeInfo::id).contains(self).doesNotContain(other.range(0).leader());

    Member compute = cluster.node(self).orElseThrow();
    String pid = Long.toString(compute.process().pid());
    Path heap = scratch.resolve("heap");
    await("the compute node knows the user").atMost(ServerlessCluster.TIMEOUT).until(() -> {
      assertThat(
          new ProcessBuilder(System.getProperty("java.home") + "/bin/jcmd", pid, "GC.heap_dump", "-all",
              "-overwrite", heap.toString()).redirectOutput(ProcessBuilder.Redirect.DISCARD).start()
              .waitFor())
          .isZero();
      return content(heap).contains("alpha-user");
    });
    assertThat(content(heap).contains(OWN)).isTrue();
    assertThat(sent.toByteString().toString(StandardCharsets.ISO_8859_1) + content(compute.dir()))
        .as("hashes of users").contains("alpha-user")
        .doesNotContain("pbkdf2-sha512$" + PasswordHash.ITERATIONS,
            "pbkdf2-sha512$" + PasswordHash.iterations());
    for (Path place : List.of(compute.dir(), heap, Path.of("/proc", pid, "cmdline"),
        Path.of("/proc", pid, "environ"))) {
      String content = content(place);
      assertThat(List.of(secret, server.setting("cluster-secret-file"), "bravo-corp",
          own.passwordHash(), other.passwordHash(), requireNonNull(all.tenant(own.tenant())).passwordHash()))
          .as("found in %s", place).noneMatch(content::contains);
    }
  }

  private static String content(Path tree) {
    StringBuilder text = new StringBuilder();
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        text.append(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return text.toString();
  }

  @Test
  void releasedNodeIsRefusedEverywhereAndCannotRejoin() throws Exception {
    Member compute = cluster.node(self).orElseThrow();
    String ticket = Files.readString(compute.dir().resolveSibling(compute.name() + ".ticket"));
    Iterator<TopologyUpdate> stream = watch(manager, self);
    assertThat(stream.next().getTablesList()).hasSize(1);
    cluster.suspend(OWN.replace("/", "%2F"));
    call(client, "SET key value");
    ServerlessCluster.await("the WAL knows of the release",
        () -> status(services, WalServiceGrpc.getExecuteMethod(),
            walRequest(own, "extent").build()) == Code.PERMISSION_DENIED);

    assertEveryMethodIsDenied(own);
    assertThatThrownBy(() -> stream.forEachRemaining(_ -> {})).hasMessageContaining("was released");
    NodeInfo gateway = requireNonNull(all.node(cluster.processes().id(cluster.gateway())));
    assertThat(
        calls.send(self, new ClusterSecret(keys.peerKey(self)), gateway, own.id(), "PUBLISH news hello"))
        .isEqualTo(REFUSED);
    assertThatThrownBy(() -> register(ticket, registration())).hasMessageContaining("ticket is used");
  }

  @Test
  void ticketRegistersOneComputeNodeThatSeesNoTable() {
    long now = System.currentTimeMillis();
    RegisterRequest.Builder node = registration();
    assertThatThrownBy(() -> register(ComputeTicket.issue("another", now), node))
        .hasMessageStartingWith("UNAUTHENTICATED");
    long beforeElection = ProcessHandle.current().info().startInstant().orElseThrow().toEpochMilli() - 2_000;
    for (long issued : List.of(beforeElection, now + 3_600_000)) {
      assertThatThrownBy(() -> register(ComputeTicket.issue(secret, issued), node))
          .hasMessageStartingWith("PERMISSION_DENIED");
    }
    String ticket = ComputeTicket.issue(secret, now);
    for (RegisterRequest.Builder wrong : List.of(registration().clearProfile(),
        registration().setNodeId(self),
        registration().setProfile(node.getProfile().toBuilder().setServicePort(node.getPeerPort())))) {
      assertThatThrownBy(() -> register(ticket, wrong)).hasMessageStartingWith("PERMISSION_DENIED");
    }

    RegisterReply reply = register(ticket, node);
    assertThat(register(ticket, node).getNodeId()).isEqualTo(reply.getNodeId());
    TopologyUpdate seen = watch(calls.to(rpcPort, reply.getComputeCredential()), reply.getNodeId()).next();
    assertThat(seen.getComplete()).isTrue();
    assertThat(seen.getTablesCount() + seen.getTenantsCount() + seen.getAttachmentsCount()).isZero();
    assertThatThrownBy(() -> register(ticket, registration())).hasMessageContaining("ticket is used");
  }

  private static RegisterRequest.Builder registration() {
    int port = FreePort.any();
    return RegisterRequest.newBuilder().setStoreId(UUID.randomUUID().toString()).setHost("127.0.0.1")
        .setClientPort(port).setPeerPort(port)
        .setAdminPort(port).setStartedAtMs(1).setMaxFeatureLevel(FeatureLevel.MAX)
        .setProfile(NodeProfileEntry.newBuilder().addRoles("compute"));
  }

  private RegisterReply register(String ticket, RegisterRequest.Builder request) {
    return replies(calls.to(rpcPort, ticket), NodeDirectoryGrpc.getRegisterMethod(), request.build()).next();
  }

  private Iterator<TopologyUpdate> watch(Channel channel, int node) {
    return replies(channel, NodeDirectoryGrpc.getWatchTopologyMethod(),
        WatchTopologyRequest.newBuilder().setClusterId(clusterId).setNodeId(node).build());
  }

  private Map<String, Object> naming(Table table) {
    return Map.of("cluster_id", clusterId, "node_id", table.range(0).leader(), "table", table.id(), "tenant",
        table.tenant(), "group", requireNonNull(table.serverless()).walGroup());
  }
}
