package io.pika.tests.tenant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.serverless.ClusterPerClass;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One cluster for the tests of a class; register it in a static field. Connections close after each test, and tenants stay. Each
 * active tenant occupies a compute process, so tests share their tenants or suspend their tables.
 */
final class TenantCluster implements AfterEachCallback, AfterAllCallback {
  private final Supplier<ServerlessCluster> prepare;
  private final List<RespConnection> clients = new CopyOnWriteArrayList<>();
  private @Nullable ServerlessCluster cluster;

  TenantCluster() {
    this(() -> ServerlessCluster.prepare(layout()).withDedicatedCompute());
  }

  TenantCluster(Supplier<ServerlessCluster> prepare) {
    this.prepare = prepare;
  }

  /** The fewest processes that run two tenants at once. */
  static TestCluster.Builder layout() {
    return ServerlessCluster.smallLayout().nodeSetting("request-timeout", "60s");
  }

  /** Starts the cluster on first use. */
  ServerlessCluster get() {
    if (cluster == null) {
      cluster = prepare.get().startAll();
    }
    return cluster;
  }

  static String password(String tenant) {
    return TestCluster.passwordOf(tenant);
  }

  void createTenant(String name) {
    createTenant(name, Map.of());
  }

  /** The options are further fields of {@code POST /tenants}. */
  void createTenant(String name, Map<String, ?> options) {
    Map<String, Object> body = new HashMap<>(options);
    body.put("name", name);
    body.put("password", password(name));
    get().api().post("/tenants", body).good();
  }

  /** Logs in at the first gateway as {@code acme} or {@code acme/shop}, with the tenant's password. */
  RespConnection connect(String login) throws IOException {
    return connect(get().gateway(), login);
  }

  /** Waits until the node knows the tenant and the table. */
  RespConnection connect(Member node, String login) throws IOException {
    RespConnection client = node.connect();
    clients.add(client);
    client.timeout(ServerlessCluster.TIMEOUT);
    String password = password(login.split("/", -1)[0]);
    await().atMost(ServerlessCluster.TIMEOUT)
        .untilAsserted(() -> call(client, "AUTH " + login + " " + password, "PING"));
    return client;
  }

  /** Runs commands that must succeed, with arguments separated by spaces. Returns the last reply. */
  static RespValue call(RespConnection client, String... lines) throws IOException {
    RespValue reply = RespValue.OK;
    for (String line : lines) {
      reply = client.call(line.split(" ", -1));
      assertThat(reply.isError()).as("%s: %s", line, reply).isFalse();
    }
    return reply;
  }

  static void eventually(ThrowingRunnable assertion) {
    await().atMost(ServerlessCluster.TIMEOUT).untilAsserted(assertion);
  }

  /** Logs in with any name and password, which must work at once. */
  RespConnection connect(Member node, String user, String password) throws IOException {
    RespConnection client = open(node);
    call(client, "AUTH " + user + " " + password);
    return client;
  }

  /** A connection that has not logged in. */
  RespConnection open(Member node) throws IOException {
    RespConnection client = node.connect();
    clients.add(client);
    client.timeout(ServerlessCluster.TIMEOUT);
    return client;
  }

  /** The texts of an array or a push, separated by spaces. */
  static String words(RespValue reply) {
    return reply.items().stream().map(RespValue::text).collect(Collectors.joining(" "));
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    for (RespConnection client : clients) {
      client.close();
    }
    clients.clear();
    if (cluster != null && context.getExecutionException().isPresent()) {
      ClusterPerClass.saveLogs(cluster.processes(), context.getRequiredTestMethod().getName());
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (cluster != null) {
      cluster.close();
      cluster = null;
    }
  }
}
