package io.pika.testkit.process;

import io.pika.core.model.NodeRole;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A {@link TestCluster} with the serverless roles and a pool that refills itself. Objects go to a directory unless {@link #useS3} is called.
 * Tenants have the default compute class, and so start on a shared node.
 */
public final class ServerlessCluster implements AutoCloseable {
  /** For anything that must happen eventually, on a loaded machine too. */
  public static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String MASTER_KEY = "A".repeat(43) + "=";

  private final TestCluster processes;
  private final ComputePool pool;

  private ServerlessCluster(TestCluster processes) {
    this.processes = processes;
    this.pool = new ComputePool(nodes(NodeRole.COMPUTE));
  }

  /** The processes of {@code ./pika up --serverless}. */
  public static TestCluster.Builder layout() {
    return withNodes(3);
  }

  /** One WAL and storage server instead of three, for tests in which none of them has to fail over. */
  public static TestCluster.Builder smallLayout() {
    return withNodes(1);
  }

  private static TestCluster.Builder withNodes(int count) {
    TestCluster.Builder layout = TestCluster.of(0);
    for (int node = 1; node <= count; node++) {
      layout.node("node-" + node, "data,wal,storage");
    }
    return layout.node("gateway-1", "gateway").node("compute-1", "compute").node("compute-2", "compute")
        .nodeSetting("upload-interval", "1s").nodeSetting("wake-timeout", "60s")
        .nodeSetting("request-timeout", "15s");
  }

  /** Starts nothing, so settings can still be changed. A single WAL server runs in block mode. */
  public static ServerlessCluster prepare(TestCluster.Builder layout) {
    TestCluster processes = layout.prepare();
    for (Member manager : processes.managers()) {
      manager.set("wal-groups", "1");
      if (processes.nodes().stream().filter(node -> node.has(NodeRole.WAL)).count() == 1) {
        manager.set("wal-mode", "block");
      }
      // A process that gets no CPU for some seconds must not be failed over.
      manager.set("compute-timeout", "10s");
      // Runs any suite with encryption.
      String masterKeyFile = System.getProperty("pika.test.master-key-file");
      if (masterKeyFile != null) {
        manager.set("master-key-file", masterKeyFile);
      }
    }
    return new ServerlessCluster(processes);
  }

  /**
   * Gives each new tenant its own process, for tests that watch, kill or count those. Call it before the start. The pool is small, so tests
   * that share the cluster drop or suspend their tables.
   */
  public ServerlessCluster withDedicatedCompute() {
    processes.managers().forEach(manager -> manager.set("default-compute", "dedicated"));
    return this;
  }

  /** Gives the managers a master key. Call it before they start. */
  public ServerlessCluster withEncryption() {
    try {
      Path key = Files.writeString(processes.manager().dir().resolveSibling("master.key"), MASTER_KEY);
      processes.managers().forEach(manager -> manager.set("master-key-file", key.toString()));
      return this;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Whether new data is encrypted, and some tenant has been given a key for it. */
  public boolean isEncrypting() {
    JsonNode encryption = api().get("/encryption").good();
    return encryption.get("enabled").asBoolean() && encryption.get("keyrings").asInt() > 0;
  }

  /** Starts every process that is not running and waits until all are ready. Closes the cluster if that fails. */
  public ServerlessCluster startAll() {
    try {
      processes.managers().stream().filter(manager -> !manager.isAlive()).forEach(Member::start);
      List<Member> servers = processes.nodes().stream().filter(node -> !node.has(NodeRole.COMPUTE)).toList();
      servers.stream().filter(node -> !node.isAlive()).forEach(Member::launch);
      pool.startRefilling();
      servers.forEach(node -> node.awaitReady(Member.START));
      await("the compute nodes are ready", () -> nodes(NodeRole.COMPUTE).stream().allMatch(Member::isReady));
      awaitHealthyWal();
      await("the storage servers have checked the object store", () -> status().path("storage").valueStream()
          .noneMatch(server -> server.get("state").asString().equals("alive")
              && server.get("objectStore").asString().isEmpty()));
      return this;
    } catch (RuntimeException failure) {
      failure.addSuppressed(new IllegalStateException(processes.logs()));
      close();
      throw failure;
    }
  }

  /** Waits until every WAL group has a leader and all its members. */
  public void awaitHealthyWal() {
    await("the WAL groups are healthy", this::isWalHealthy);
  }

  private boolean isWalHealthy() {
    JsonNode groups = status().path("walGroups");
    return !groups.isEmpty()
        && groups.valueStream().allMatch(group -> group.get("state").asString().equals("healthy"));
  }

  /**
   * Takes effect when the storage servers next start.
   *
   * @param credentials the AWS environment variables
   */
  public void useS3(String url, URI endpoint, Map<String, String> credentials) {
    for (Member storage : nodes(NodeRole.STORAGE)) {
      storage.set("object-store", url);
      storage.set("s3-endpoint", endpoint.toString());
      storage.set("s3-region", "us-east-1");
      storage.setEnvironment(credentials);
    }
  }

  /** Sends SIGKILL to every process before it waits for any. {@link #startAll} brings them back. */
  public void killAll() {
    pool.stopRefilling();
    List<Member> running = Stream.concat(processes.nodes().stream(), processes.managers().stream())
        .filter(Member::isAlive).toList();
    running.forEach(each -> ProcessHandle.of(each.process().pid()).ifPresent(ProcessHandle::destroyForcibly));
    running.forEach(Member::kill);
  }

  /** The manager, the nodes by name, their network and their logs. */
  public TestCluster processes() {
    return processes;
  }

  public ComputePool pool() {
    return pool;
  }

  public AdminApi api() {
    return processes.api();
  }

  public List<Member> nodes(NodeRole role) {
    return processes.nodes().stream().filter(node -> node.has(role)).toList();
  }

  public Member gateway() {
    return nodes(NodeRole.GATEWAY).getFirst();
  }

  /** The object store, if it is a directory. */
  public Path objectDirectory() {
    return Path.of(nodes(NodeRole.STORAGE).getFirst().setting("object-store"));
  }

  /** The reply to {@code GET /serverless}. */
  public JsonNode status() {
    return api().get("/serverless").good();
  }

  /** Creates a serverless table with one slot and no password. */
  public void createTable(String name) {
    createTable(name, Map.of());
  }

  /**
   * Creates a serverless table and waits until the gateway knows it.
   *
   * @param options further fields of {@code POST /tables}, such as slots, password or suspendAfter
   */
  public void createTable(String name, Map<String, ?> options) {
    Map<String, Object> body = new HashMap<>(options);
    body.put("name", name);
    body.put("serverless", true);
    api().post("/tables", body).good();
    String password = body.getOrDefault("password", "").toString();
    await("the gateway knows table " + name, () -> TestCluster.serves(gateway(), name, password));
  }

  /** Creates a tenant of a compute class, with {@link TestCluster#passwordOf its password}. */
  public void createTenant(String name, String compute) {
    api().post("/tenants", Map.of("name", name, "password", TestCluster.passwordOf(name), "compute", compute))
        .good();
  }

  /** Sets the compute class of the table's tenant. */
  public void setCompute(String table, String compute) {
    api().put("/tenants/" + table.substring(0, table.indexOf('/')), Map.of("compute", compute)).good();
  }

  /** Waits until the table is active on a node that is shared, or dedicated. */
  public void awaitRunsOn(String table, String kind) {
    await("table " + table + " runs on a " + kind + " node", () -> {
      JsonNode view = view(table);
      return view.get("state").asString().equals("active") && view.path("runsOn").asString("").equals(kind);
    });
  }

  /** Makes any steady load enough to promote a tenant of the class auto. Call it before the start. */
  public ServerlessCluster withQuickPromotions() {
    processes.managers().forEach(manager -> manager.set("promote-after", "1s"));
    nodes(NodeRole.COMPUTE).forEach(node -> node.set("unit-millicores", "1"));
    return this;
  }

  /** Returns when the data is deleted. */
  public void dropTable(String name) {
    awaitJob(api().delete(TestCluster.path(name)));
  }

  /** Waits until the job that a request has started is done. */
  public void awaitJob(AdminApi.Answer started) {
    String job = "/jobs/" + started.good().get("id").asLong();
    await("done: " + started.body(), () -> api().get(job).good().get("status").asString().equals("done"));
  }

  /** Connects through the gateway to a table without a password. */
  public RespConnection connect(String table) throws IOException {
    RespConnection client = TestCluster.connect(gateway(), table, "");
    client.timeout(TIMEOUT);
    return client;
  }

  /** The {@code serverless} object of the table's REST view. */
  public JsonNode view(String table) {
    return processes.table(table).get("serverless");
  }

  /** One of suspended, waking, active and suspending. */
  public String state(String table) {
    return view(table).get("state").asString();
  }

  public void awaitState(String table, String state) {
    await("table " + table + " is " + state, () -> state(table).equals(state));
  }

  /** Suspends a table that no client is using, and waits until the pool could wake it again. */
  public void suspend(String table) {
    api().post(TestCluster.path(table) + "/suspend", Map.of()).good();
    awaitState(table, "suspended");
    awaitIdleCompute();
  }

  /** Suspends the only active table, and waits until the WAL retains no records. */
  public void suspendAndTrim(String table) {
    suspend(table);
    await("the WAL of " + table + " is trimmed", () -> retainedWalBytes() == 0);
  }

  /** Read from the servers' metrics: the manager's figure may predate the last write. */
  private double retainedWalBytes() {
    return nodes(NodeRole.WAL).stream().flatMap(node -> node.says("/metrics").lines())
        .filter(line -> line.startsWith("pika_wal_member_retained_bytes"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ')))).max()
        .orElse(Double.NaN);
  }

  /** Kills a node, deletes its disk, removes it from the cluster and starts a new one in its place. */
  public void replace(Member node) {
    int lost = processes.id(node);
    node.kill();
    TestCluster.delete(node.dir());
    await("node " + lost + " is removed", () -> api().delete("/nodes/" + lost).status() == 404);
    node.start();
    await("node " + lost + " is no WAL voter", () -> status().get("walGroups").valueStream()
        .allMatch(group -> group.get("state").asString().equals("healthy")
            && group.get("voters").valueStream().noneMatch(voter -> voter.asInt() == lost)));
  }

  /** Suspends a table whose clients may wake it again at once. */
  public void suspendUnderLoad(String table) {
    awaitIdleCompute();
    long before = epoch(table);
    api().post(TestCluster.path(table) + "/suspend", Map.of()).good();
    await("the table has suspended", () -> state(table).equals("suspended") || epoch(table) > before);
  }

  public long epoch(String table) {
    return processes.table(table).get("ranges").get(0).get("epoch").asLong();
  }

  public void awaitIdleCompute() {
    await("the pool has an idle node", () -> status().get("pool").get("idle").asInt() > 0);
  }

  /** The table's compute node; empty while it has none. */
  public Optional<Member> compute(String table) {
    return node(view(table).path("computeNode").asInt(0));
  }

  /** The member that the manager knows by this id. */
  public Optional<Member> node(int id) {
    return api().get("/nodes").good().get("nodes").valueStream().filter(node -> node.get("id").asInt() == id)
        .map(node -> processes.node(node.get("name").asString())).findFirst();
  }

  public static void await(String what, BooleanSupplier condition) {
    TestCluster.await(what, TIMEOUT, condition);
  }

  @Override
  public void close() {
    pool.close();
    processes.close();
  }
}
