package io.pika.cli.standalone;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Member;
import io.pika.cli.local.Ports;
import io.pika.cli.local.ServerlessSetup;
import io.pika.cli.local.StoreSetup;
import io.pika.core.settings.NodeMemory;
import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import io.pika.core.settings.SettingsException;
import io.pika.core.settings.SettingsSpec;
import io.pika.manager.ManagerSettings;
import io.pika.node.settings.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The settings of a standalone server: those of a node and of a manager in one list, without those that connect processes. */
public final class StandaloneSettings {
  public static final Setting<Path> DIR = Setting.path("dir", "data/standalone",
      "Directory for all data. ./pika up --serverless --dir grows it into a cluster.");
  public static final Setting<Integer> PORT = Setting.integer("port", Ports.DEFAULT_BASE,
      "Port for Redis clients. The HTTP API listens 70 above it, the console 80 above it, and health checks and metrics 1,000 below it.")
      .between(Integer.toString(Ports.LEAST), Integer.toString(Ports.MOST));
  public static final Setting<String> OBJECT_STORE = Setting.string("object-store", "",
      "A directory or s3://bucket/prefix. Remembered, and cannot be changed. Default: objects in dir.");

  /** Set by the server, or meaningless in one process. */
  private static final Pattern FIXED = Pattern
      .compile("dir|port|object-store|name|roles|manager|manager-.*|peer-.*|(service|raft|admin|rpc)-port"
          + "|cluster-.*|compute-ticket-file|master-key-file|store|etcd-.*|provisioner.*|kubernetes-.*|.*-gateways|gateway-.*|default-table|min-nodes"
          + "|default-compute|(max-)?pool-size|max-compute-nodes|wal-mode|wal-allow-same-machine|promote-.*|demote-after|revision|repl-.*|fsync|acks-timeout|shutdown-delay");
  /** Only the node that has the clients gets these. */
  private static final Pattern OF_GATEWAY = Pattern
      .compile("bind|tls-.*|https?-port|advertise-host|announce-.*|region-.*|sentinel-.*");

  public static final SettingsSpec SPEC = new SettingsSpec("pika-standalone", rows(), Map.of());

  private final Settings given;
  private final ClusterDir dir;
  private final Ports ports;
  private final int clientPort;

  StandaloneSettings(Settings given) {
    this(given, given.get(PORT));
  }

  /** For a server whose Redis clients have a port apart from the others. */
  public StandaloneSettings(Settings given, int clientPort) {
    this.clientPort = clientPort;
    this.given = given;
    this.dir = new ClusterDir(given.get(DIR));
    this.ports = new Ports(given.get(PORT));
  }

  /** A name that both have, such as bind, applies to both. */
  private static List<Setting<?>> rows() {
    Map<String, Setting<?>> rows = new LinkedHashMap<>();
    Stream.concat(NodeSettings.SPEC.rows().stream(), ManagerSettings.SPEC.rows().stream())
        .filter(row -> !FIXED.matcher(row.name()).matches())
        .forEach(row -> rows.putIfAbsent(row.name(), row));
    return Stream.concat(Stream.<Setting<?>>of(DIR, PORT, OBJECT_STORE), rows.values().stream()).toList();
  }

  ClusterDir dir() {
    return dir;
  }

  /** What the directory has to describe. */
  ClusterDir.Description description() throws IOException {
    Optional<ClusterDir.Description> found = dir.description();
    if (found.isPresent() && !found.get().isStandalone()) {
      throw new IOException(
          dir.root() + " holds a cluster, which cannot run standalone; start it with ./pika up");
    }
    ServerlessSetup before = found.map(ClusterDir.Description::serverless).orElse(ServerlessSetup.DEFAULT);
    String named = given.get(OBJECT_STORE).strip().replaceFirst("(?<=.)/+$", "");
    String location = named.startsWith(StoreSetup.S3_SCHEME)
        ? named
        : Path.of(named).toAbsolutePath().normalize().toString();
    boolean isSame = named.isEmpty() || location.equals(before.store().location(dir));
    if (found.isPresent() && !isSame) {
      throw new IOException(
          "object-store cannot be changed: the tables are in " + before.store().location(dir));
    }
    return ClusterDir.Description.standalone(ports.base(),
        new ServerlessSetup(isSame ? before.objectStore() : location,
            isGiven(NodeSettings.S3_ENDPOINT) ? given.get(NodeSettings.S3_ENDPOINT) : before.s3Endpoint(),
            before.pool(),
            before.storageCache(), before.computeCache(), null));
  }

  Settings manager() throws SettingsException {
    Map<String, Object> fixed = new TreeMap<>(
        Map.of("dir", dir.data(new Member.Manager()), "port", ports.managerRest(),
            "rpc-port", ports.managerRpc(), "cluster-secret-file", dir.secret(), "wal-mode", "block",
            "pool-size", 0, "max-compute-nodes", 1));
    if (dir.masterKey().exists()) {
      fixed.put("master-key-file", dir.masterKey().path());
    }
    fixed.put("bind", given.get(NodeSettings.BIND).strip().split("[\\s,]+", -1)[0]);
    return load(ManagerSettings.SPEC, Map.of("wal-groups", 1, "shared-node-tenants", 10_000), _ -> true,
        fixed);
  }

  /** The gateway, the WAL and storage. It has the directory of a cluster's first node, which it becomes. */
  Settings node(StoreSetup store) throws SettingsException {
    Member member = new Member.StorageNode(1);
    Map<String, Object> fixed = new TreeMap<>(
        Map.of("name", member.name(), "roles", "gateway,wal,storage", "dir", dir.data(member),
            "port", clientPort, "peer-port", ports.peer(0), "admin-port", ports.admin(0), "service-port",
            ports.service(1),
            "raft-port", ports.raft(1), "manager", managerAddress(), "cluster-secret-file", dir.secret()));
    fixed.putAll(Map.of("object-store", store.location(dir), "s3-endpoint", store.s3Endpoint()));
    return load(NodeSettings.SPEC, Map.of("http-port", ports.httpApi()), _ -> true, fixed);
  }

  /** Its peer port is always the same, by which the manager knows at once that its predecessor has ended. */
  Settings compute(Path ticket) throws SettingsException {
    Member member = new Member.Compute(1);
    // Half of the gateway's default, because both hold large replies on the same heap.
    long tenantBytes = NodeMemory.planned(given.get(NodeMemory.SETTING)).directBytes() / 4;
    return load(NodeSettings.SPEC,
        Map.of("compute-cache", given.get(NodeMemory.SETTING), "compute-rehearsal", "0s", "maxmemory-clients",
            tenantBytes),
        name -> !OF_GATEWAY.matcher(name).matches(),
        Map.of("name", member.name(), "roles", "compute", "dir", dir.data(member), "port", 0, "peer-port",
            ports.peer(1),
            "admin-port", ports.admin(1), "manager", managerAddress(), "compute-ticket-file", ticket));
  }

  private String managerAddress() {
    return "127.0.0.1:" + ports.managerRpc();
  }

  private Settings load(SettingsSpec spec, Map<String, ?> defaults, Predicate<String> passed,
      Map<String, ?> fixed) throws SettingsException {
    Map<String, Object> values = new TreeMap<>(defaults);
    for (Setting<?> row : SPEC.rows()) {
      if (isGiven(row) && spec.find(row.name()) != null && !FIXED.matcher(row.name()).matches()
          && passed.test(row.name())) {
        values.put(row.name(), text(row));
      }
    }
    values.putAll(fixed);
    return Settings.load(spec, null,
        values.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList());
  }

  private boolean isGiven(Setting<?> row) {
    return !given.origin(row).equals("default");
  }

  private <T> String text(Setting<T> row) {
    return row.format(given.get(row));
  }
}
