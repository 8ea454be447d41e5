package io.pika.testkit.process;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.NodeRole;
import io.pika.core.process.LocalFiles;
import io.pika.core.settings.NodeMemory;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A manager and some nodes as real processes on loopback, with directories under one temporary directory that
 * goes away when the cluster is closed. Small heaps, so that several fit on a small machine.
 */
public final class TestCluster implements AutoCloseable {
  private static final String SECRET = "secret-of-a-cluster-under-test";
  private static final long MIB = 1 << 20;
  static final String MANAGER = "io.pika.manager.ManagerMain";
  private static final String NODE = "io.pika.node.NodeMain";

  private final Path dir;
  private final List<Member> managers;
  private final List<Member> nodes;
  private final @Nullable ClusterNetwork network;
  private @Nullable AdminApi api;

  private TestCluster(Path dir, List<Member> managers, List<Member> nodes, @Nullable ClusterNetwork network) {
    this.dir = dir;
    this.managers = List.copyOf(managers);
    this.nodes = List.copyOf(nodes);
    this.network = network;
  }

  public static Builder of(int nodes) {
    return new Builder(nodes);
  }

  /** What a cluster is made of; {@link #start} makes it. */
  public static final class Builder {
    private final int nodes;
    private final Map<String, String> nodeSettings = new HashMap<>();
    private final Map<String, String> rolesByName = new LinkedHashMap<>();
    private final List<String> nodeJvm = new ArrayList<>();
    private int nodeHeapMb = 256;
    private int nodeDataMb = 384;
    private @Nullable Path nodeOptions;
    private int managers = 1;
    private int managerHeapMb = 128;
    private String etcd = "";
    private boolean breakable;
    private TestJvm options = TestJvm.DEFAULT;
    private @Nullable StartCaches caches;

    private Builder(int nodes) {
      this.nodes = nodes;
    }

    /** Adds a node with these comma-separated roles after the plain data nodes. See {@link ServerlessCluster}. */
    public Builder node(String name, String roles) {
      rolesByName.put(name, roles);
      return this;
    }

    /** With the optimizing compiler and the real cost of password hashes, also at the default size. */
    public Builder optimized() {
      options = TestJvm.OPTIMIZED;
      return this;
    }

    public Builder nodeSetting(String name, String value) {
      nodeSettings.put(name, value);
      return this;
    }

    /** Heap of a node, and as much again for buffers outside of the heap. */
    public Builder nodeHeapMb(int megabytes) {
      nodeHeapMb = megabytes;
      return this;
    }

    /** What a node may keep of its data outside of the heap. */
    public Builder nodeDataMb(int megabytes) {
      nodeDataMb = megabytes;
      return this;
    }

    public Builder nodeJvm(String argument) {
      nodeJvm.add(argument);
      return this;
    }

    /** The JVM of a node runs with the options of this file and the default memory, as users run it. */
    public Builder nodeOptions(Path file) {
      nodeOptions = file;
      return this;
    }

    /**
     * Several managers, of which one leads.
     *
     * @param endpoints of the etcd that they work with
     */
    public Builder managers(int count, String endpoints) {
      managers = count;
      etcd = endpoints;
      return this;
    }

    public Builder managerHeapMb(int megabytes) {
      managerHeapMb = megabytes;
      return this;
    }

    /** With links that can be cut: see {@link TestCluster#network}. */
    public Builder breakableNetwork() {
      breakable = true;
      return this;
    }

    /** Instead of those that all tests share. */
    Builder startCaches(StartCaches own) {
      caches = own;
      return this;
    }

    /** Directories and ports are chosen, nothing runs. */
    public TestCluster prepare() {
      try {
        Path dir = Files.createTempDirectory("pika-test-");
        Path secret = Files.writeString(dir.resolve("cluster.secret"), SECRET);
        List<Member> leaders = new ArrayList<>();
        for (int i = 1; i <= managers; i++) {
          leaders.add(manager(dir, managers == 1 ? "manager" : "manager-" + i, secret));
        }
        List<Member> made = new ArrayList<>();
        for (int i = 1; i <= nodes; i++) {
          made.add(node(dir, "node-" + i, i, secret, leaders));
        }
        for (Map.Entry<String, String> roles : rolesByName.entrySet()) {
          Member node = node(dir, roles.getKey(), made.size() + 1, secret, leaders);
          node.setRoles(roles.getValue());
          made.add(node);
        }
        return new TestCluster(dir, leaders, made,
            breakable ? new ClusterNetwork(dir, leaders, made) : null);
      } catch (IOException trouble) {
        throw new UncheckedIOException(trouble);
      }
    }

    /** Everything runs and every node serves. */
    public TestCluster start() {
      TestCluster cluster = prepare();
      try {
        cluster.startAll();
        return cluster;
      } catch (RuntimeException trouble) {
        cluster.close();
        throw trouble;
      }
    }

    private Member manager(Path dir, String name, Path secret) throws IOException {
      int rest = FreePort.any();
      Map<String, String> settings = new HashMap<>();
      settings.put("dir", dir.resolve(name).toString());
      settings.put("port", Integer.toString(rest));
      settings.put("rpc-port", Integer.toString(FreePort.any()));
      settings.put("cluster-secret-file", secret.toString());
      settings.put("default-table", "true");
      settings.put("min-nodes", Integer.toString(Math.max(1, nodes)));
      // As late as node-lease: many processes on few cores are silent for seconds, and that is to be no fault.
      settings.put("failover-after", "6s");
      if (!etcd.isEmpty()) {
        settings.put("store", "etcd");
        settings.put("etcd-endpoints", etcd);
      }
      List<String> jvm = new ArrayList<>(options.arguments());
      jvm.add("-Xmx" + managerHeapMb + "m");
      jvm.addAll(startCaches().arguments(MANAGER));
      if (breakable) {
        jvm.add(ClusterNetwork.hostsArgument(dir, name));
      }
      return new Member(name, MANAGER, dir.resolve(name), jvm, settings,
          URI.create("http://127.0.0.1:" + rest + "/ready"));
    }

    private Member node(Path dir, String name, int number, Path secret, List<Member> leaders) {
      int admin = FreePort.any();
      Map<String, String> settings = new HashMap<>();
      settings.put("dir", dir.resolve(name).toString());
      settings.put("port", Integer.toString(FreePort.any()));
      settings.put("peer-port", Integer.toString(FreePort.any()));
      settings.put("admin-port", Integer.toString(admin));
      settings.put("manager", leaders.stream().map(each -> "127.0.0.1:" + each.setting("rpc-port"))
          .collect(Collectors.joining(",")));
      settings.put("cluster-secret-file", secret.toString());
      settings.put("memory", nodeMemory().budgetBytes() / MIB + "mb");
      settings.putAll(nodeSettings);
      List<String> jvm = nodeJvmArguments(number);
      if (breakable) {
        jvm.add(ClusterNetwork.hostsArgument(dir, name));
      }
      return new Member(name, NODE, dir.resolve(name), jvm, settings,
          URI.create("http://127.0.0.1:" + admin + "/ready"));
    }

    private NodeMemory nodeMemory() {
      if (nodeOptions != null) {
        return NodeMemory.planned(NodeMemory.SETTING.defaultValue());
      }
      long heap = nodeHeapMb * MIB;
      return new NodeMemory(2 * heap + NodeMemory.JVM_BYTES + nodeDataMb * MIB, heap, heap);
    }

    private StartCaches startCaches() {
      return caches == null ? StartCaches.shared() : caches;
    }

    private List<String> nodeJvmArguments(int number) {
      List<String> jvm = new ArrayList<>();
      if (nodeOptions != null) {
        jvm.add("@" + nodeOptions.toAbsolutePath());
      } else {
        jvm.addAll(options.arguments());
        jvm.addAll(startCaches().ofNode(number).arguments(NODE));
      }
      jvm.addAll(nodeMemory().jvmArguments());
      jvm.addAll(nodeJvm);
      return jvm;
    }
  }

  /** Starts whatever does not run, and waits until all of it is ready and serves the table that clients begin on. */
  public void startAll() {
    List<Member> absent = managers.stream().filter(each -> !each.isAlive()).toList();
    absent.forEach(Member::launch);
    absent.forEach(each -> each.awaitReady(Member.START));
    nodes.stream().filter(node -> !node.isAlive()).forEach(Member::launch);
    nodes.forEach(node -> node.awaitReady(Member.START));
    if ("true".equals(manager().setting("default-table"))) {
      awaitTable("default", "");
    }
  }

  /** The one there is, or the first. */
  public Member manager() {
    return managers.getFirst();
  }

  public List<Member> managers() {
    return managers;
  }

  /** The one that says that it leads; null when none does at the moment. */
  public @Nullable Member leader() {
    return managers.stream().filter(TestCluster::leads).findFirst().orElse(null);
  }

  public static boolean leads(Member manager) {
    return manager.isAlive() && manager.says("/health").contains("\"leading\":true");
  }

  /** The number that the manager has given to a node. */
  public int id(Member node) {
    for (JsonNode known : api().get("/nodes").good().get("nodes")) {
      if (known.get("clientPort").asInt() == node.clientPort()) {
        return known.get("id").asInt();
      }
    }
    throw new IllegalStateException("no node has port " + node.clientPort());
  }

  /** @param number from 1 */
  public Member node(int number) {
    return nodes.get(number - 1);
  }

  public Member node(String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no node is named " + name));
  }

  public List<Member> nodes() {
    return nodes;
  }

  /** What is between its processes, if it was made {@linkplain Builder#breakableNetwork breakable}. */
  public ClusterNetwork network() {
    if (network == null) {
      throw new IllegalStateException("the network of this cluster cannot be broken");
    }
    return network;
  }

  /** The manager's REST API, with the administrator's token. */
  public AdminApi api() {
    AdminApi known = api;
    if (known == null) {
      known = api(adminToken());
      api = known;
    }
    return known;
  }

  public AdminApi api(String token) {
    return new AdminApi(URI.create("http://127.0.0.1:" + manager().setting("port")), token);
  }

  /** One manager's REST API, with the administrator's token. */
  public AdminApi api(Member manager) {
    return new AdminApi(URI.create("http://127.0.0.1:" + manager.setting("port")), adminToken());
  }

  public String adminToken() {
    try {
      // Of several managers the one has it that led first.
      Path file = managers.stream().map(each -> each.dir().resolve("admin.token")).filter(Files::exists)
          .findFirst().orElse(manager().dir().resolve("admin.token"));
      return Files.readString(file).strip();
    } catch (IOException trouble) {
      throw new UncheckedIOException(trouble);
    }
  }

  /** Creates a table and waits until every node serves it; an empty password makes an open one. */
  public void createTable(String name, int slots, String password) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("name", name);
    body.put("slots", slots);
    if (!password.isEmpty()) {
      body.put("password", password);
    }
    api().post("/tables", body).good();
    awaitTable(name, password);
  }

  /** The same, of a table that serves commands over several slots. */
  public void createCrossSlotTable(String name, int slots) {
    createTable(name, slots, CrossSlot.SERVE);
  }

  public void createTable(String name, int slots, CrossSlot mode) {
    api().post("/tables",
        Map.of("name", name, "slots", slots, "crossSlot", mode.name().toLowerCase(Locale.ROOT))).good();
    awaitTable(name, "");
  }

  public JsonNode table(String name) {
    return api().get(path(name)).good();
  }

  /** Waits until every running node serves the table, except compute nodes, which learn only their own tables. */
  public void awaitTable(String name, String password) {
    for (Member node : nodes) {
      if (node.isAlive() && !node.has(NodeRole.COMPUTE)) {
        try {
          await("table " + name + " on " + node.name(), Member.START, () -> serves(node, name, password));
        } catch (IllegalStateException late) {
          throw new IllegalStateException(late.getMessage() + "; " + picture(), late);
        }
      }
    }
  }

  /** What the manager waits for, in short: reports of tests show the beginning of a message only. */
  private String picture() {
    try {
      return "jobs " + api().get("/jobs").good().findValuesAsString("waiting") + ", nodes "
          + api().get("/nodes").good().findValuesAsString("state");
    } catch (RuntimeException trouble) {
      return "the manager says: " + trouble.getMessage();
    }
  }

  public static boolean serves(Member node, String table, String password) {
    try (RespConnection client = connect(node, table, password)) {
      return client.call("PING").equals(new RespValue.Simple("PONG"));
    } catch (IOException | IllegalStateException notYet) {
      return false;
    }
  }

  /** A connection that is on the table. */
  public static RespConnection connect(Member node, String table, String password) throws IOException {
    RespConnection client = node.connect();
    try {
      if (!password.isEmpty()) {
        client.call("AUTH", password);
      }
      RespValue answer = password.isEmpty() ? enter(client, table) : client.call("SELECT", table);
      if (!answer.equals(RespValue.OK)) {
        throw new IllegalStateException("SELECT " + table + " on " + node.name() + ": " + answer);
      }
      return client;
    } catch (IOException | RuntimeException trouble) {
      client.close();
      throw trouble;
    }
  }

  /** Selects an open table of the default tenant, or logs in to a tenant's table with {@link #passwordOf}. */
  public static RespValue enter(RespConnection client, String table) throws IOException {
    int slash = table.indexOf('/');
    return slash < 0
        ? client.call("SELECT", table)
        : client.call("AUTH", table, passwordOf(table.substring(0, slash)));
  }

  /** The password that tests give to a tenant. */
  public static String passwordOf(String tenant) {
    return "password-of-" + tenant;
  }

  /** The REST path of a table. */
  public static String path(String table) {
    return "/tables/" + table.replace("/", "%2F");
  }

  /** Looks again and again until it is so. */
  public static void await(String what, Duration timeout, BooleanSupplier condition) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("after " + timeout + " still not: " + what);
      }
      Pause.millis(50);
    }
  }

  /** The last lines of every process, for the report of a failure. */
  public String logs() {
    List<Member> all = new ArrayList<>(managers);
    all.addAll(nodes);
    return all.stream().filter(member -> Files.exists(member.dir().resolveSibling(member.name() + ".log")))
        .map(member -> member.process().tail()).collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    nodes.forEach(Member::close);
    managers.forEach(Member::close);
    if (network != null) {
      network.close();
    }
    if (api != null) {
      api.close();
    }
    if (Files.exists(dir)) {
      delete(dir);
    }
  }

  /** Deletes a directory and everything in it. */
  public static void delete(Path dir) {
    try {
      LocalFiles.deleteTree(dir);
    } catch (IOException trouble) {
      throw new UncheckedIOException(trouble);
    }
  }
}
