package io.pika.manager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.StorageStatus;
import io.pika.core.rpc.WalGroupStatus;
import io.pika.core.settings.HostPort;
import io.pika.manager.control.NodeReports;
import io.pika.manager.rest.RestTestServer.Answer;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/**
 * A real manager with scripted nodes: 1 to 3 are data, WAL and storage, 4 is a gateway. It has the suspended table {@code shop} on storage
 * node 1, and an empty pool.
 */
public final class ServerlessFixture implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  public final RestTestServer server = new RestTestServer();
  private final String token = server.token(Role.ADMIN);
  private final HostPort services;
  private int nextPort = 9221;

  public ServerlessFixture() throws Exception {
    this(new HostPort("host", 29_221));
  }

  /** All nodes have their services at one address. */
  public ServerlessFixture(HostPort services) throws Exception {
    this.services = services;
    for (int i = 1; i <= 3; i++) {
      serverReports(register("node-" + i, Set.of(NodeRole.DATA, NodeRole.WAL, NodeRole.STORAGE)),
          healthy -> {});
    }
    register("gateway-1", Set.of(NodeRole.GATEWAY));
    assertThat(server.term().controller().await(() -> !server.term().state().config().walGroups().isEmpty(),
        TIMEOUT))
        .isTrue();
    assertThat(call("POST", "/tables?wait=15", "{'name':'shop','serverless':true,'password':'shop-secret'}")
        .status())
        .isEqualTo(200);
  }

  /** The body is JSON with single quotes. */
  public Answer call(String method, String path, String body) throws Exception {
    return server.call(token, method, "/api/v1" + path, body.replace('\'', '"'));
  }

  public JsonNode get(String path) throws Exception {
    Answer answer = call("GET", path, "");
    assertThat(answer.status()).as(path).isEqualTo(200);
    return answer.json();
  }

  public String metrics() throws Exception {
    return server.call(token, "GET", "/metrics", "").response().body();
  }

  public TableRecord shop() {
    return Objects.requireNonNull(server.term().state().table("shop"));
  }

  public int addCompute() {
    return register("compute-1", Set.of(NodeRole.COMPUTE));
  }

  /** Wakes the table on a new compute node, as a client's request would; returns the node. */
  public int activate() {
    int node = addCompute();
    submit(server.term().serverless().wakeRequest(shop().id()));
    computeReports(ComputeEvent.COMPUTE_SERVING, "");
    return node;
  }

  /** The table has 42 keys when it is released. */
  public void computeReports(ComputeEvent event, String error) {
    TableRecord table = shop();
    submit(server.term().serverless().requestFor(ComputeReport.newBuilder().setNodeId(table.computeNode())
        .setTable(table.id()).setEpoch(table.epoch()).setEvent(event).setError(error).setKeys(42).build())
        .orElseThrow());
  }

  /** Sends a WAL and storage server's heartbeat: a healthy one in which node 1 leads, after the given change. */
  public void serverReports(int node, Consumer<HeartbeatRequest.Builder> change) {
    HeartbeatRequest.Builder heartbeat = heartbeat(node)
        .addWalGroups(WalGroupStatus.newBuilder().setGroup(1).setTerm(1).setLeader(node == 1)
            .addAllVoters(List.of(1, 2, 3)))
        .setStorage(StorageStatus.newBuilder().setObjectStore("s3://bucket/pika"));
    change.accept(heartbeat);
    server.term().heard(node, heartbeat.build());
  }

  public void awaitPhase(Phase phase) throws InterruptedException {
    assertThat(server.term().controller().await(() -> shop().asServerless().phase() == phase, TIMEOUT))
        .isTrue();
  }

  private int register(String name, Set<NodeRole> roles) {
    int port = nextPort++;
    NodeInfo info = new NodeInfo(0, services.host(), port, 0, port + 10_000, port - 1000, "",
        new NodeProfile(name, roles, services.port(), port + 19_000));
    int id = (int) submit(new Request.RegisterNode(info, "", "store" + port, "1", 1));
    server.term().registered(id, NodeReports.Process.NEW);
    server.term().heard(id, heartbeat(id).build());
    return id;
  }

  private long submit(Request request) {
    Decision decision = server.term().submit(request).join();
    assertThat(decision).isInstanceOf(Decision.Accepted.class);
    return ((Decision.Accepted) decision).answer();
  }

  private static HeartbeatRequest.Builder heartbeat(int node) {
    return HeartbeatRequest.newBuilder().setNodeId(node).setStartedAtMs(1).setAppliedVersion(Long.MAX_VALUE)
        .setServes(true).setMaxFeatureLevel(FeatureLevel.MAX);
  }

  @Override
  public void close() {
    server.close();
  }
}
