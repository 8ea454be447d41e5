package io.pika.tests.bench.serverless;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.SequentialDraw;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.server.Deployment;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Target;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The cluster that {@code ./pika up --serverless} of one build starts, and the tenant whose databases take the load. */
public final class TenantCluster {
  private static final String TENANT = "load";
  /** For compilers and storage servers after a load. */
  static final Duration MAX_SETTLING = Duration.ofSeconds(25);
  /** The processes of a pool rehearse one after the other. */
  private static final Duration MAX_POOL_SETTLING = Duration.ofMinutes(1);

  private final String name;
  private final PikaServers pika;
  private final AdminApi api;
  private final Activations activations;

  /** The tenant's databases, with their numbers and the keys that they start with. */
  public enum Database {
    MAIN(0, LoadCase.KEYS), BULK(1, 1600);

    final int number;
    final int keys;

    Database(int number, int keys) {
      this.number = number;
      this.keys = keys;
    }

    private String table() {
      return TENANT + "/db" + number;
    }
  }

  private TenantCluster(String name, PikaServers pika, AdminApi api) throws IOException {
    this.name = name;
    this.pika = pika;
    this.api = api;
    this.activations = new Activations(pika, api);
  }

  /** Returns when the pool is full. The workplace stops it. */
  public static TenantCluster start(String name, Path checkout, Deployment deployment, Workplace workplace)
      throws IOException, InterruptedException {
    PikaServers pika = PikaServers.prepare(checkout, workplace);
    pika.up(deployment, workplace, Map.of());
    TenantCluster cluster = new TenantCluster(name, pika, workplace.keep(pika.api()));
    cluster.settle();
    return cluster;
  }

  public String name() {
    return name;
  }

  public Activations activations() {
    return activations;
  }

  public double restartSeconds() throws IOException, InterruptedException {
    return pika.restartSeconds();
  }

  /** The processes that run now. */
  public Target processes() throws IOException {
    return pika.gateway("");
  }

  public void createTenant() throws IOException, InterruptedException {
    activations.createTenant(TENANT, Database.values().length);
  }

  /** Creates the tenant, fills and suspends its databases, and wakes the main one. Returns how long the fill took. */
  Duration prepare() throws IOException, InterruptedException {
    createTenant();
    long started = System.nanoTime();
    for (Database database : Database.values()) {
      side(database).run(LoadCase.PIPELINED_SET, new SequentialDraw(1), Extent.of(database.keys));
    }
    Duration fill = Duration.ofNanos(System.nanoTime() - started);
    suspend();
    settle();
    wake(Database.MAIN, Database.MAIN.keys);
    settle();
    return fill;
  }

  /** Suspends the tenant's databases, so that the next wake gets a new process from the pool. */
  public void suspend() throws IOException, InterruptedException {
    String[] active = Stream.of(Database.values()).map(Database::table)
        .filter(table -> activations.view(table).has("computeNode")).toArray(String[]::new);
    if (active.length > 0) {
      activations.suspend(active);
    }
  }

  /** Checks the number of keys. Returns the milliseconds to the first reply. */
  public double wake(Database database, int keys) throws IOException, InterruptedException {
    try (RespConnection client = connect(database)) {
      long started = System.nanoTime();
      RespValue size = client.call("DBSIZE");
      double millis = Activations.millisSince(started);
      Activations.expect(new RespValue.Int(keys), size);
      activations.settle();
      return millis;
    }
  }

  /** Waits until the pool is full, and the pool, the JIT compilers and the storage servers are idle. */
  public void settle() throws IOException, InterruptedException {
    activations.settle(MAX_POOL_SETTLING);
  }

  /** Valid until a compute node exits. */
  public Side side(Database database) throws IOException {
    return new Side(name, pika.gateway(database.table()), database.number,
        List.of("AUTH " + TENANT + " " + Activations.PASSWORD, "SELECT " + database.number));
  }

  public RespConnection connect(Database database) throws IOException {
    RespConnection client = activations.connect();
    Activations.expect(RespValue.OK, client.call("AUTH", TENANT, Activations.PASSWORD));
    Activations.expect(RespValue.OK, client.call("SELECT", Integer.toString(database.number)));
    return client;
  }

  long peerRequests() {
    return pika.gatewayMetric("pika_peers_out_requests_total");
  }

  /** A series of the compute node of an active database. */
  long computeMetric(Database database, String series) {
    int compute = activations.view(database.table()).get("computeNode").asInt();
    return PikaServers.metricAt(
        nodes().filter(node -> node.get("id").asInt() == compute).findFirst().orElseThrow().get("adminPort")
            .asInt(),
        series);
  }

  /** What each process does for an active database, by process id. The manager and the pool are left out. */
  Map<Long, String> roles(Database database) throws IOException {
    if (pika.isStandalone()) {
      return Map.of(pika.process("standalone").pid(), "standalone");
    }
    JsonNode table = activations.view(database.table());
    int leader = api.get("/serverless").good().get("walGroups").valueStream()
        .filter(group -> group.get("id").asInt() == table.get("walGroup").asInt()).findFirst().orElseThrow()
        .path("leader").asInt(0);
    Map<Long, String> roles = new HashMap<>();
    roles.put(pika.process("gateway-1").pid(), "gateway");
    roles.put(pika.process(table.get("computeName").asString()).pid(), "compute");
    for (JsonNode node : nodes().filter(each -> each.path("raftPort").asInt(0) > 0).toList()) {
      int id = node.get("id").asInt();
      roles.put(pika.process(node.get("name").asString()).pid(), (id == leader ? "leader" : "follower")
          + (id == table.get("storageNode").asInt() ? "+storage" : ""));
    }
    return Map.copyOf(roles);
  }

  private Stream<JsonNode> nodes() {
    return api.get("/nodes").good().get("nodes").valueStream();
  }
}
