package io.pika.manager;

import io.pika.core.net.AllowedHosts;
import io.pika.core.settings.Setting;
import io.pika.core.settings.SettingsSpec;
import io.pika.manager.control.provision.ProvisionerSettings;
import io.pika.manager.control.usage.UsageSettings;
import io.pika.manager.kubernetes.KubernetesSettings;
import io.pika.manager.metadata.etcd.EtcdCompactor;
import io.pika.manager.plan.serverless.WalMode;
import io.pika.manager.rest.sso.OidcSettings;
import io.pika.manager.state.table.ComputeClass;
import java.nio.file.Path;
import java.time.Duration;

/** Every setting of the manager. */
public final class ManagerSettings {
  public static final Setting<Path> DIR = Setting.path("dir", "data/manager",
      "Directory for the embedded metadata store and admin.token. Only one process can use it at a time.");
  public static final Setting<String> BIND = Setting.string("bind", "127.0.0.1",
      "Listen address for port and rpc-port. A non-loopback address needs cluster-secret-file, and either"
          + " tls-cert-file or allow-plain-http.")
      .check(text -> !text.isBlank(), "an address or a host name of this machine");
  public static final Setting<Integer> PORT = Setting.port("port", 9300,
      "HTTP port of the console, REST API, metrics and health checks.");
  public static final Setting<Integer> RPC_PORT = Setting.port("rpc-port", 9301,
      "Port that nodes connect to.");
  public static final Setting<String> ADVERTISE_URL = Setting.string("advertise-url", "",
      "URL at which REST clients reach this manager, such as https://manager-1.example:9300. Standby managers"
          + " redirect to it. Derived from bind and port if empty.")
      .check(text -> text.isEmpty() || text.matches("https?://[^/?#]+"), "empty or like http://host:port");
  public static final Setting<MetadataStores.Kind> STORE = Setting.choice("store",
      MetadataStores.Kind.EMBEDDED,
      "Metadata store. The embedded store lives in dir and supports one manager. With etcd, several managers elect a"
          + " leader.");
  public static final Setting<String> ETCD_ENDPOINTS = Setting
      .string("etcd-endpoints", "http://127.0.0.1:2379",
          "Client URLs of the etcd members.")
      .check(MetadataStores::areEndpoints,
          "comma-separated URLs such as http://host:port, all http or all https");
  public static final Setting<String> ETCD_PREFIX = Setting.string("etcd-prefix", "/pika/",
      "Prefix of all keys in etcd. If clusters share an etcd, no cluster's prefix may start with another's.")
      .check(text -> !text.isBlank(), "not empty");
  public static final Setting<String> ETCD_USER = Setting.string("etcd-user", "",
      "User name for etcd authentication. It needs read and write access to etcd-prefix.");
  public static final Setting<Path> ETCD_PASSWORD_FILE = Setting.path("etcd-password-file", "",
      "File with the password of etcd-user.");
  public static final Setting<Path> ETCD_CA_FILE = Setting.path("etcd-ca-file", "",
      "PEM CA certificates for verifying etcd. Required for https endpoints.");
  public static final Setting<Path> ETCD_CERT_FILE = Setting.path("etcd-cert-file", "",
      "PEM client certificate for etcd.");
  public static final Setting<Path> ETCD_KEY_FILE = Setting.path("etcd-key-file", "",
      "Private key for etcd-cert-file: unencrypted PKCS #8 PEM.");
  public static final Setting<Duration> ETCD_TIMEOUT = Setting.duration("etcd-timeout", "2s",
      "Timeout of a call to etcd. Must be less than half of election-lease.").between("100ms", "1m");
  public static final Setting<EtcdCompactor.Mode> ETCD_COMPACTION = Setting.choice("etcd-compaction",
      EtcdCompactor.Mode.AUTO,
      "Whether managers compact etcd's history every 5 minutes. This affects all users of that etcd, so auto does it only"
          + " if etcd has no keys outside etcd-prefix.")
      .since("0.3");
  public static final Setting<String> CLUSTER_SECRET_FILE = Setting.string("cluster-secret-file", "",
      "File with the secret shared by all processes of the cluster, at least 16 characters long. Optional on"
          + " loopback.");
  public static final Setting<String> MASTER_KEY_FILE = Setting.string("master-key-file", "",
      "File with master keys, one per line, each 32 bytes in base64. The first wraps the tenants' keys. With it, WAL records"
          + " and objects are encrypted, and they cannot be read or recovered without it.")
      .since("0.2");
  public static final Setting<Path> TLS_CERT_FILE = Setting.path("tls-cert-file", "",
      "PEM certificate chain, server certificate first. With it, port and rpc-port accept only TLS and nodes need"
          + " manager-ca-file. Reloaded when it changes.");
  public static final Setting<Path> TLS_KEY_FILE = Setting.path("tls-key-file", "",
      "Private key for tls-cert-file: unencrypted PKCS #8 PEM.");
  public static final Setting<Path> CLUSTER_CERT_FILE = Setting.path("cluster-cert-file", "",
      "PEM certificate for mutual TLS on rpc-port, where it replaces tls-cert-file. Reloaded when it changes.");
  public static final Setting<Path> CLUSTER_KEY_FILE = Setting.path("cluster-key-file", "",
      "Private key for cluster-cert-file: unencrypted PKCS #8 PEM.");
  public static final Setting<Path> CLUSTER_CA_FILE = Setting.path("cluster-ca-file", "",
      "PEM CA certificates for verifying nodes.");
  public static final Setting<Boolean> BEHIND_PROXY = Setting.bool("behind-proxy", false,
      "Trust X-Forwarded-For and X-Forwarded-Proto. Enable it only if port is reachable solely through a reverse"
          + " proxy.");
  public static final Setting<String> ALLOWED_HOSTS = AllowedHosts.SETTING;
  public static final Setting<Boolean> ALLOW_PLAIN_HTTP = Setting.bool("allow-plain-http", false,
      "Allow HTTP without TLS on a non-loopback address. Tokens and passwords then travel unencrypted, so use it only"
          + " behind a TLS proxy or on a trusted network.");
  public static final Setting<Boolean> DEFAULT_TABLE = Setting.bool("default-table", false,
      "Create the table named default once nodes have joined. It has index 0, 64 slots and no password, so only"
          + " loopback clients can use it.");
  public static final Setting<Integer> MIN_NODES = Setting.integer("min-nodes", 1,
      "Number of live nodes required before tables are placed.").between("1", "10000");
  public static final Setting<Duration> HEARTBEAT = Setting.duration("heartbeat-interval", "500ms",
      "Interval between a node's heartbeats.").between("100ms", "30s");
  public static final Setting<Duration> BALANCE_INTERVAL = Setting.duration("balance-interval", "10s",
      "Interval between measurements for automatic splits, merges and moves.").between("100ms", "1h")
      .since("0.2");
  public static final Setting<Duration> FAILOVER_AFTER = Setting.duration("failover-after", "2s",
      "Time without heartbeats before a node's replicated slots fail over, provided that all other nodes stop"
          + " extending its lease. At least twice heartbeat-interval. Set it to node-lease or more to always wait for the"
          + " lease.")
      .between("200ms", "5m");
  public static final Setting<Duration> NODE_LEASE = Setting.duration("node-lease", "6s",
      "How long a node may lead replicated slots after its last heartbeat. After that it is suspect, gets no new"
          + " slots, and fails over without confirmation from other nodes. At least twice heartbeat-interval.")
      .between("500ms", "5m");
  public static final Setting<Duration> NODE_DEAD = Setting.duration("node-dead-after", "30s",
      "Time without heartbeats before a node is dead. Tables being created on it are placed elsewhere, and a spare"
          + " takes its place in WAL groups. At least node-lease.")
      .between("1s", "1h");
  public static final Setting<Duration> ELECTION_LEASE = Setting.duration("election-lease", "5s",
      "Lease of the leading manager. A standby takes over when it expires.").between("2s", "5m");

  public static final Setting<Integer> POOL_SIZE = Setting.integer("pool-size", 2,
      "Idle compute nodes that the provisioner keeps running. With 0, every wake waits for a process to start.")
      .between("0", "1000").since("0.2");
  public static final Setting<Integer> MAX_POOL_SIZE = Setting.integer("max-pool-size", 0,
      "If above pool-size, the number of idle compute nodes follows recent demand between the two.")
      .between("0", "1000").since("0.2");
  public static final Setting<Integer> MAX_COMPUTE_NODES = Setting.integer("max-compute-nodes", 16,
      "Maximum number of compute nodes that the provisioner runs, idle, shared and dedicated together.")
      .between("1", "1000").since("0.2");
  public static final Setting<Duration> AUTOSCALE_WINDOW = Setting.duration("autoscale-window", "5m",
      "Period over which the autoscaler takes the average and the peak of the load. Nothing shrinks sooner after it has grown.")
      .between("2s", "1h").since("0.2");
  public static final Setting<ComputeClass> DEFAULT_COMPUTE = Setting.choice("default-compute",
      ComputeClass.AUTO,
      "Compute class of new tenants. Read only when the cluster is created; change it later with tenant set default --compute.")
      .since("0.3");
  public static final Setting<Integer> SHARED_NODE_TENANTS = Setting.integer("shared-node-tenants", 1000,
      "Maximum number of awake tenants on one shared compute node. Each table of the default tenant counts as one.")
      .between("1", "100000").since("0.3");
  public static final Setting<Integer> PROMOTE_UNITS = Setting.integer("promote-units", 1,
      "CPU use, in capacity units, at which a tenant of the class auto is busy. It is quiet below a quarter of that.")
      .between("1", "256").since("0.3");
  public static final Setting<Duration> PROMOTE_AFTER = Setting.duration("promote-after", "30s",
      "How long a tenant must be busy to get a dedicated node, and a shared node to be relieved.")
      .between("1s", "1h").since("0.3");
  public static final Setting<Duration> DEMOTE_AFTER = Setting.duration("demote-after", "10m",
      "How long a promoted tenant must be quiet to return to a shared node, and a surplus shared node waits to be drained.")
      .between("1s", "24h").since("0.3");
  public static final Setting<Integer> WAL_GROUPS = Setting.integer("wal-groups", 2,
      "Raft groups of the WAL service for three servers. More servers get more in proportion. New groups take new tables, and none is ever removed.")
      .between("1", "64").since("0.2");
  public static final Setting<Boolean> WAL_ALLOW_SAME_MACHINE = Setting.bool("wal-allow-same-machine", false,
      "Raise no alert when members of a WAL group share a machine. For trials.").since("0.3");
  public static final Setting<WalMode> WAL_MODE = Setting.choice("wal-mode", WalMode.RAFT,
      "Members of a new WAL group. raft: three servers. block: one server, whose directory must be on a replicated volume."
          + " With raft, a group of one grows to three.")
      .since("0.2");
  public static final Setting<Duration> STANDBY_INTERVAL = Setting.duration("standby-interval", "1m",
      "How often a primary region writes a checkpoint, and its standby catches up with it.")
      .between("1s", "10m").since("0.3");
  public static final Setting<Duration> COMPUTE_TIMEOUT = Setting.duration("compute-timeout", "1500ms",
      "Time without heartbeats before an active serverless table fails over to an idle compute node. The effective"
          + " value is at least three times heartbeat-interval.")
      .between("300ms", "5m").since("0.2");

  public static final Setting<LogFormat> LOG_FORMAT = Setting.choice("log-format", LogFormat.TEXT,
      "Log as plain text, or as one JSON object per line.");

  public static final Setting<String> GRAFANA_URL = Setting.string("grafana-url", "",
      "Base URL of a Grafana server that has the dashboard from etc/grafana. The console links to it.")
      .check(text -> text.isEmpty() || text.matches("https?://[A-Za-z0-9._~:/\\[\\]-]+"),
          "empty or like https://host/path");

  /** How log lines look. */
  public enum LogFormat {
    TEXT, JSON
  }

  public static final SettingsSpec SPEC = SettingsSpec.of("pika-manager", DIR, BIND, PORT, RPC_PORT,
      CLUSTER_SECRET_FILE, MASTER_KEY_FILE, TLS_CERT_FILE, TLS_KEY_FILE, CLUSTER_CERT_FILE, CLUSTER_KEY_FILE,
      CLUSTER_CA_FILE,
      BEHIND_PROXY, ALLOWED_HOSTS, ALLOW_PLAIN_HTTP, DEFAULT_TABLE, MIN_NODES, BALANCE_INTERVAL, HEARTBEAT,
      FAILOVER_AFTER,
      NODE_LEASE,
      NODE_DEAD,
      ELECTION_LEASE, STORE, ADVERTISE_URL, ETCD_ENDPOINTS, ETCD_PREFIX, ETCD_USER, ETCD_PASSWORD_FILE,
      ETCD_CA_FILE, ETCD_CERT_FILE, ETCD_KEY_FILE, ETCD_TIMEOUT, ETCD_COMPACTION, LOG_FORMAT, GRAFANA_URL,
      OidcSettings.ISSUER, OidcSettings.CLIENT_ID, OidcSettings.CLIENT_SECRET_FILE, OidcSettings.CONSOLE_URL,
      OidcSettings.SCOPES, OidcSettings.ROLES_CLAIM, OidcSettings.ROLE_MAP,
      POOL_SIZE, MAX_POOL_SIZE, MAX_COMPUTE_NODES, WAL_GROUPS, WAL_MODE, WAL_ALLOW_SAME_MACHINE,
      STANDBY_INTERVAL, COMPUTE_TIMEOUT, AUTOSCALE_WINDOW,
      DEFAULT_COMPUTE, SHARED_NODE_TENANTS, PROMOTE_UNITS, PROMOTE_AFTER, DEMOTE_AFTER,
      UsageSettings.INTERVAL,
      UsageSettings.RETENTION, UsageSettings.BASELINE, UsageSettings.MAX_TABLE_SIZE,
      UsageSettings.CURRENCY, UsageSettings.REQUEST_PRICE,
      UsageSettings.COMPUTE_PRICE, UsageSettings.STORAGE_PRICE, UsageSettings.EGRESS_PRICE,
      UsageSettings.STORE_WRITE_PRICE, UsageSettings.STORE_READ_PRICE,
      ProvisionerSettings.PROVISIONER,
      ProvisionerSettings.DIR, ProvisionerSettings.COMMAND_FILE,
      KubernetesSettings.URL, KubernetesSettings.TOKEN_FILE, KubernetesSettings.CA_FILE,
      KubernetesSettings.NAMESPACE, KubernetesSettings.RELEASE, KubernetesSettings.MIN_GATEWAYS,
      KubernetesSettings.MAX_GATEWAYS, KubernetesSettings.GATEWAY_CONNECTIONS,
      KubernetesSettings.GATEWAY_COMMANDS, KubernetesSettings.SCALE_DOWN_DELAY);

  private ManagerSettings() {}
}
