package io.pika.manager;

import io.pika.core.settings.Setting;
import io.pika.core.settings.SettingsSpec;
import io.pika.manager.provision.ProvisionerSettings;
import java.nio.file.Path;
import java.time.Duration;

/** Every setting of the manager. */
public final class ManagerSettings {
  public static final Setting<Path> DIR = Setting.path("dir", "data/manager",
      "Directory of the metadata and of the file admin.token; used by one process at a time.");
  public static final Setting<String> BIND = Setting.string("bind", "127.0.0.1",
      "Address to listen on, for people and nodes alike. Beyond loopback, cluster-secret-file is needed, and"
          + " tls-cert-file or allow-plain-http.")
      .check(text -> !text.isBlank(), "an address or a host name of this machine");
  public static final Setting<Integer> PORT = Setting.port("port", 9300, "REST API, metrics and health.");
  public static final Setting<Integer> RPC_PORT = Setting.port("rpc-port", 9301, "Nodes connect here.");
  public static final Setting<String> ADVERTISE_URL = Setting.string("advertise-url", "",
      "Address of the REST API by which people and other managers reach this manager, such as"
          + " https://manager-1.example:9300. Empty: http or https, bind and port.")
      .check(text -> text.isEmpty() || text.matches("https?://[^/?#]+"), "empty or like http://host:port");
  public static final Setting<MetadataStores.Kind> STORE = Setting.choice("store",
      MetadataStores.Kind.EMBEDDED,
      "Where metadata is kept. Embedded: in dir, by the one manager there is. Etcd: several managers work with one etcd,"
          + " one of them leads, the others stand by.");
  public static final Setting<String> ETCD_ENDPOINTS = Setting
      .string("etcd-endpoints", "http://127.0.0.1:2379",
          "Addresses of the members of etcd, with commas between.")
      .check(MetadataStores::areEndpoints,
          "http://host:port, several with commas between, all http or all https");
  public static final Setting<String> ETCD_PREFIX = Setting.string("etcd-prefix", "/pika/",
      "What all keys in etcd begin with. Clusters that share an etcd need different ones, none of which another one begins with.")
      .check(text -> !text.isBlank(), "not empty");
  public static final Setting<String> ETCD_USER = Setting.string("etcd-user", "",
      "User of etcd, where it asks for one; it needs to read and write below etcd-prefix.");
  public static final Setting<Path> ETCD_PASSWORD_FILE = Setting.path("etcd-password-file", "",
      "File with the password of etcd-user.");
  public static final Setting<Path> ETCD_CA_FILE = Setting.path("etcd-ca-file", "",
      "Certificates, PEM, that etcd's are checked against; needed with https.");
  public static final Setting<Path> ETCD_CERT_FILE = Setting.path("etcd-cert-file", "",
      "This manager's own certificate, PEM, where etcd asks for one.");
  public static final Setting<Path> ETCD_KEY_FILE = Setting.path("etcd-key-file", "",
      "The key of etcd-cert-file, PEM (PKCS 8).");
  public static final Setting<Duration> ETCD_TIMEOUT = Setting.duration("etcd-timeout", "2s",
      "How long a call to etcd may take; less than half of election-lease.").between("100ms", "1m");
  public static final Setting<String> CLUSTER_SECRET_FILE = Setting.string("cluster-secret-file", "",
      "File with the secret that the processes of one cluster share, 16 characters or more. Empty: none, possible on"
          + " loopback only.");
  public static final Setting<Path> TLS_CERT_FILE = Setting.path("tls-cert-file", "",
      "Certificate of this manager, PEM, with those that vouch for it below. port and rpc-port then speak TLS only: nodes need"
          + " manager-ca-file. A new one is taken without a restart.");
  public static final Setting<Path> TLS_KEY_FILE = Setting.path("tls-key-file", "",
      "The key of tls-cert-file, PEM (PKCS 8).");
  public static final Setting<Path> CLUSTER_CERT_FILE = Setting.path("cluster-cert-file", "",
      "Certificate, PEM, which this manager shows to nodes. With it rpc-port speaks TLS, whatever port does, and lets in only nodes that have"
          + " one, too. A new one is taken without a restart.");
  public static final Setting<Path> CLUSTER_KEY_FILE = Setting.path("cluster-key-file", "",
      "The key of cluster-cert-file, PEM (PKCS 8).");
  public static final Setting<Path> CLUSTER_CA_FILE = Setting.path("cluster-ca-file", "",
      "Certificates, PEM, of those who vouch for the nodes of this cluster.");
  public static final Setting<Boolean> BEHIND_PROXY = Setting.bool("behind-proxy", false,
      "People reach port only through a proxy, which says in X-Forwarded-For and X-Forwarded-Proto who they are and whether they came by"
          + " TLS.");
  public static final Setting<Boolean> ALLOW_PLAIN_HTTP = Setting.bool("allow-plain-http", false,
      "Lets REST listen beyond loopback without TLS: tokens and passwords then cross the network in the"
          + " clear, so only behind a proxy with TLS or in a network that you trust.");
  public static final Setting<Boolean> DEFAULT_TABLE = Setting.bool("default-table", false,
      "Makes the table default (index 0, 64 slots, no password: for clients on loopback only) once nodes are there.");
  public static final Setting<Integer> MIN_NODES = Setting.integer("min-nodes", 1,
      "Tables are placed only when so many nodes are alive.").between("1", "10000");
  public static final Setting<Duration> HEARTBEAT = Setting.duration("heartbeat-interval", "500ms",
      "How often nodes report.").between("100ms", "30s");
  public static final Setting<Duration> FAILOVER_AFTER = Setting.duration("failover-after", "2s",
      "Silence after which the leader of slots with several replicas is replaced, if all other nodes answer that they do not keep it"
          + " going; at least twice heartbeat-interval. From node-lease on: only after that.")
      .between("200ms", "5m");
  public static final Setting<Duration> NODE_LEASE = Setting.duration("node-lease", "6s",
      "How long nodes lead such slots without a manager. Silence after which a node is suspect, is given nothing new, and is replaced"
          + " whatever others say; at least twice heartbeat-interval.")
      .between("500ms", "5m");
  public static final Setting<Duration> NODE_DEAD = Setting.duration("node-dead-after", "30s",
      "Silence after which a node is dead: tables that are being created go elsewhere. At least node-lease.")
      .between("1s", "1h");
  public static final Setting<Duration> ELECTION_LEASE = Setting.duration("election-lease", "5s",
      "How long after the silence of the leading manager another one takes over.").between("2s", "5m");

  public static final Setting<Integer> POOL_SIZE = Setting.integer("pool-size", 2,
      "Idle compute nodes that the provisioner keeps running. With 0, every wake waits for a process to start.")
      .between("0", "1000");
  public static final Setting<Integer> MAX_COMPUTE_NODES = Setting.integer("max-compute-nodes", 16,
      "The most compute nodes that the provisioner runs, idle and assigned together. Each active serverless table needs one.")
      .between("1", "1000");
  public static final Setting<Integer> WAL_GROUPS = Setting.integer("wal-groups", 2,
      "Raft groups of the WAL service, with three members each. Raising it adds groups for new tables; lowering it removes none.")
      .between("1", "64");
  public static final Setting<Duration> COMPUTE_TIMEOUT = Setting.duration("compute-timeout", "1500ms",
      "Silence after which an active serverless table fails over to an idle compute node. Values below three times"
          + " heartbeat-interval count as that.")
      .between("300ms", "5m");

  public static final Setting<LogFormat> LOG_FORMAT = Setting.choice("log-format", LogFormat.TEXT,
      "Lines for people, or one JSON object to a line.");

  public static final Setting<String> GRAFANA_URL = Setting.string("grafana-url", "",
      "Address of a Grafana with the board of etc/grafana, such as https://grafana.example. The console then has links to it.")
      .check(text -> text.isEmpty() || text.matches("https?://[A-Za-z0-9._~:/\\[\\]-]+"),
          "empty or like https://host/path");

  /** How log lines look. */
  public enum LogFormat {
    TEXT, JSON
  }

  public static final SettingsSpec SPEC = SettingsSpec.of("pika-manager", DIR, BIND, PORT, RPC_PORT,
      CLUSTER_SECRET_FILE, TLS_CERT_FILE, TLS_KEY_FILE, CLUSTER_CERT_FILE, CLUSTER_KEY_FILE, CLUSTER_CA_FILE,
      BEHIND_PROXY, ALLOW_PLAIN_HTTP, DEFAULT_TABLE, MIN_NODES, HEARTBEAT, FAILOVER_AFTER, NODE_LEASE,
      NODE_DEAD,
      ELECTION_LEASE, STORE, ADVERTISE_URL, ETCD_ENDPOINTS, ETCD_PREFIX, ETCD_USER, ETCD_PASSWORD_FILE,
      ETCD_CA_FILE, ETCD_CERT_FILE, ETCD_KEY_FILE, ETCD_TIMEOUT, LOG_FORMAT, GRAFANA_URL,
      POOL_SIZE, MAX_COMPUTE_NODES, WAL_GROUPS, COMPUTE_TIMEOUT, ProvisionerSettings.PROVISIONER,
      ProvisionerSettings.DIR, ProvisionerSettings.COMMAND_FILE);

  private ManagerSettings() {}
}
