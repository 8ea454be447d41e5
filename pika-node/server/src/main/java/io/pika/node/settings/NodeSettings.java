package io.pika.node.settings;

import io.pika.core.model.NodeProfile;
import io.pika.core.net.AllowedHosts;
import io.pika.core.net.Cidr;
import io.pika.core.settings.HostPort;
import io.pika.core.settings.NodeMemory;
import io.pika.core.settings.Setting;
import io.pika.core.settings.SettingsSpec;
import io.pika.node.log.FsyncMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Every setting of a node, in the order of etc/pika-node.yaml. Names are Redis's where Redis has the thing. */
public final class NodeSettings {
  public static final Setting<Path> DIR = Setting.path("dir", "data",
      "Data directory. It belongs to one node of one cluster, and only one process can use it at a time.");
  public static final Setting<String> NAME = Setting.string("name", "",
      "Name of this process in the CLI and the console, such as gateway-1.")
      .check(name -> name.matches("[A-Za-z0-9._-]{0,63}"),
          "at most 63 letters, digits, dots, hyphens and underscores")
      .since("0.2");
  public static final Setting<String> ROLES = Setting.string("roles", "data",
      "Roles of this process. Roles other than data need feature level 2.")
      .check(RoleList::isValid,
          "one or more of data, gateway, wal and storage, separated by commas; or compute alone")
      .since("0.2");
  public static final Setting<String> BIND = Setting.string("bind", "127.0.0.1",
      "Listen addresses for clients, separated by spaces. A non-loopback address needs require-password.");
  public static final Setting<Integer> PORT = Setting.port("port", 9221, "Port that clients connect to.");
  public static final Setting<Integer> TLS_PORT = Setting.integer("tls-port", 0,
      "Port for TLS clients; 0 disables it.").between("0", "65535");
  public static final Setting<String> TLS_BIND = Setting.string("tls-bind", "",
      "Listen addresses for tls-port, separated by spaces; defaults to bind. A non-loopback address needs"
          + " require-password.");
  public static final Setting<Integer> HTTP_PORT = Setting.integer("http-port", 0,
      "Port of the HTTP API, on bind; 0 disables it.").between("0", "65535").since("0.3");
  public static final Setting<Integer> HTTPS_PORT = Setting.integer("https-port", 0,
      "Port of the HTTP API over TLS, on tls-bind and with tls-cert-file; 0 disables it.")
      .between("0", "65535").since("0.3");
  public static final Setting<Integer> SENTINEL_PORT = Setting.integer("sentinel-port", 0,
      "Port for Sentinel clients, on bind; usually 26379. 0 disables it.").between("0", "65535").since("0.4");
  public static final Setting<Integer> SENTINEL_TLS_PORT = Setting.integer("sentinel-tls-port", 0,
      "The same over TLS, on tls-bind. It sends clients to tls-port.").between("0", "65535").since("0.4");
  public static final Setting<String> SENTINEL_MASTERS = Setting.string("sentinel-masters", "mymaster",
      "The master names that Sentinel clients ask for, the same on all gateways. Anybody who can connect may list them.")
      .check(names -> names.matches("[\\w.-]{1,64}(, *[\\w.-]{1,64}){0,99}"),
          "up to 100 names, separated by commas")
      .since("0.4");
  public static final Setting<String> TENANT_DOMAIN = Setting.string("tenant-domain", "",
      "Domain of tenant endpoints: with example.com, the TLS server name acme.example.com selects tenant acme.")
      .check(domain -> domain.matches("([A-Za-z0-9-]+(\\.[A-Za-z0-9-]+)*)?"),
          "a DNS name without a wildcard")
      .since("0.2");
  public static final Setting<String> PROXY_PROTOCOL_FROM = Setting.string("proxy-protocol-from", "",
      "Networks of load balancers, separated by spaces or commas. Their connections must begin with a PROXY protocol header, which names the client.")
      .check(NodeSettings::areNetworks, "addresses or networks such as 10.0.0.0/24").since("0.3");
  public static final Setting<Path> REGION_SECRET_FILE = Setting.path("region-secret-file", "",
      "File with the secret that the gateways of all regions share. Without it, the node neither opens nor accepts relays.")
      .since("0.2");
  public static final Setting<Path> REGION_CA_FILE = Setting.path("region-ca-file", "",
      "PEM file of the CA certificates for relays over TLS. Empty: Java's trust store.").since("0.2");
  public static final Setting<Path> TLS_CERT_FILE = Setting.path("tls-cert-file", "",
      "PEM certificate chain for tls-port, server certificate first. Reloaded when it changes.");
  public static final Setting<Path> TLS_KEY_FILE = Setting.path("tls-key-file", "",
      "Private key for tls-cert-file: unencrypted PKCS #8 PEM.");
  public static final Setting<String> PEER_BIND = Setting.string("peer-bind", "127.0.0.1",
      "Listen address for other nodes. A non-loopback address needs cluster-secret-file or compute-ticket-file.");
  public static final Setting<Integer> PEER_PORT = Setting.port("peer-port", 19221,
      "Port that other nodes connect to.");
  public static final Setting<Integer> SERVICE_PORT = Setting.port("service-port", 29221,
      "Roles wal and storage: port of their gRPC services, on peer-bind.").since("0.2");
  public static final Setting<Integer> RAFT_PORT = Setting.port("raft-port", 28221,
      "Role wal: port for raft traffic between WAL servers, on peer-bind.").since("0.2");
  public static final Setting<String> ADMIN_BIND = Setting.string("admin-bind", "127.0.0.1",
      "Listen address for /metrics, /health and /ready. A non-loopback address needs admin-token-file.");
  public static final Setting<Integer> ADMIN_PORT = Setting.port("admin-port", 8221,
      "Port of /metrics, /health and /ready (HTTP).");
  public static final Setting<String> ADVERTISE_HOST = Setting.string("advertise-host", "",
      "Host at which clients and other nodes reach this node; defaults to the first address of bind.");
  public static final Setting<String> ANNOUNCE_HOST = Setting.string("announce-host", "",
      "Host that CLUSTER SLOTS, SHARDS and NODES give to clients, such as that of a load balancer; defaults to advertise-host.")
      .check(host -> host.matches("[A-Za-z0-9._:-]{0,253}"), "a host name or an address").since("0.3");
  public static final Setting<Integer> ANNOUNCE_PORT = Setting.integer("announce-port", 0,
      "Port that they give to the clients of port; 0 gives port.").between("0", "65535").since("0.3");
  public static final Setting<Integer> ANNOUNCE_TLS_PORT = Setting.integer("announce-tls-port", 0,
      "Port that they give to the clients of tls-port; 0 gives tls-port.").between("0", "65535").since("0.3");
  public static final Setting<String> ANNOUNCE_HTTP_URL = Setting.string("announce-http-url", "",
      "URL of the HTTP API that connection details show, such as that of a reverse proxy; defaults to announce-host and its port.")
      .check(url -> url.matches("(https?://[A-Za-z0-9._:\\[\\]/-]{1,253})?"),
          "a URL such as https://redis.example.com")
      .since("0.3");
  public static final Setting<String> ZONE = Setting.string("zone", "",
      "Failure domain, such as a rack or a data centre; replicas are spread over zones.");
  public static final Setting<String> HOST_LABEL = Setting.string("host-label", "",
      "Machine that this process runs on; defaults to its address. A table's compute nodes are spread over machines.")
      .check(NodeProfile::isLabel, NodeProfile.LABEL_RULE).since("0.2");
  public static final Setting<String> REVISION = Setting.string("revision", "",
      "Software revision of a compute node. Rollout rules choose a revision for each table.")
      .check(NodeProfile::isLabel, NodeProfile.LABEL_RULE).since("0.2");

  public static final Setting<List<HostPort>> MANAGER = Setting.addresses("manager", "127.0.0.1:9301",
      "RPC addresses (rpc-port) of all managers.");
  public static final Setting<Path> MANAGER_CA_FILE = Setting.path("manager-ca-file", "",
      "PEM CA certificates for verifying managers. Set it if they use tls-cert-file.");
  public static final Setting<Path> CLUSTER_SECRET_FILE = Setting.path("cluster-secret-file", "",
      "File with the secret shared by all processes of the cluster, at least 16 characters long. Compute nodes must not have it.");
  public static final Setting<Path> COMPUTE_TICKET_FILE = Setting.path("compute-ticket-file", "",
      "File with the single-use ticket that a compute node registers with. Write a new one with pika compute-ticket before each start.")
      .since("0.2");
  public static final Setting<Path> CLUSTER_CERT_FILE = Setting.path("cluster-cert-file", "",
      "PEM certificate for mutual TLS with other nodes and managers. Set it on all processes of the cluster or on"
          + " none. Reloaded when it changes.");
  public static final Setting<Path> CLUSTER_KEY_FILE = Setting.path("cluster-key-file", "",
      "Private key for cluster-cert-file: unencrypted PKCS #8 PEM.");
  public static final Setting<Path> CLUSTER_CA_FILE = Setting.path("cluster-ca-file", "",
      "PEM CA certificates for verifying other nodes, and managers too unless manager-ca-file is set.");
  public static final Setting<Path> ADMIN_TOKEN_FILE = Setting.path("admin-token-file", "",
      "File with the bearer token that /metrics and /health require. Optional on loopback.");
  public static final Setting<Boolean> REQUIRE_PASSWORD = Setting.bool("require-password", false,
      "Serve only tables that have a password. Otherwise loopback clients can use tables without one.");
  public static final Setting<String> IMPLICIT_TENANT = Setting.string("implicit-tenant", "",
      "Tenant of Redis clients that send no user name. Loopback clients of port get all its data without a password, unless require-password is set.")
      .check(name -> name.matches("[a-z0-9-]{0,63}") && !name.equals("default"), "the name of a tenant")
      .since("0.4");
  public static final Setting<String> ALLOWED_HOSTS = AllowedHosts.SETTING;

  public static final Setting<Integer> MAXCLIENTS = Setting.integer("maxclients", 10_000,
      "Maximum number of client connections.").between("1", "1000000").changeable();
  public static final Setting<Integer> CONNECTION_RATE_LIMIT = Setting.integer("connection-rate-limit", 0,
      "New client connections per second from one address; 0 disables the limit.").between("0", "1000000")
      .changeable().since("0.2");
  public static final Setting<Integer> TIMEOUT = Setting.integer("timeout", 0,
      "Seconds after which an idle client is disconnected; 0 disables the timeout.").between("0", "2147483")
      .changeable();
  public static final Setting<Integer> TCP_KEEPALIVE = Setting.integer("tcp-keepalive", 300,
      "TCP keepalive interval in seconds; 0 disables it. A change applies to new connections.")
      .between("0", "2147483").changeable();
  public static final Setting<Integer> TCP_BACKLOG = Setting.integer("tcp-backlog", 511,
      "Length of the TCP accept queue.").between("1", "65535");
  public static final Setting<Integer> IO_THREADS = Setting.integer("io-threads", 0,
      "Event loop threads, which read requests and run commands. 0 uses the core count minus one, from 1 to 4, to"
          + " leave a core for flushing, compaction and networking.")
      .between("0", "128");
  public static final Setting<Boolean> IO_URING = Setting.bool("io-uring", true,
      "Use io_uring for sockets, which needs less CPU than epoll. Falls back to epoll if the kernel or container does"
          + " not allow it.");
  public static final Setting<Integer> LONG_COMMAND_THREADS = Setting.integer("long-command-threads", 0,
      "Worker threads for long commands, at least 2. One table can use half of them. 0 uses the core count, up to 8.")
      .between("0", "128");
  public static final Setting<Integer> LONG_COMMAND_QUEUE = Setting.integer("long-command-queue", 256,
      "Maximum number of long commands waiting for a worker; more get TRYAGAIN. One table can fill half of the queue.")
      .between("2", "65536");
  public static final Setting<Long> PROTO_MAX_BULK_LEN = Setting.bytes("proto-max-bulk-len", "512mb",
      "Maximum size of one command argument.").between("1mb", "1gb").changeable();
  public static final Setting<Long> CLIENT_QUERY_BUFFER_LIMIT = Setting
      .bytes("client-query-buffer-limit", "1gb",
          "Maximum size of one client's pending requests. A client that exceeds it is disconnected.")
      .between("1mb", "2047mb").changeable();
  public static final Setting<String> CLIENT_OUTPUT_BUFFER_LIMIT = Setting.string(
      "client-output-buffer-limit",
      "normal 1gb 256mb 60 pubsub 32mb 8mb 60",
      "Limits on a client's unread replies and messages. It is disconnected above the hard limit, or after the given"
          + " seconds above the soft limit. 0 disables a limit.")
      .check(OutputLimit::isValid,
          "a class (normal or pubsub), hard limit, soft limit and seconds, as in normal 1gb 256mb 60 pubsub 32mb 8mb 60")
      .changeable();
  public static final Setting<Long> MAXMEMORY_CLIENTS = Setting.bytes("maxmemory-clients", "0",
      "Memory for the requests, replies and results of all tenants. A tenant that holds more than is still free waits, and clients"
          + " that stall meanwhile are disconnected. 0 means half of the memory for network buffers.")
      .changeable();
  public static final Setting<Long> LONG_REPLY_BYTES = Setting.bytes("long-reply-bytes", "1mb",
      "Reply size from which HGETALL, LRANGE, SMEMBERS, ZRANGE, XRANGE and similar commands stream their reply.")
      .between("1", "64mb").changeable();
  public static final Setting<Duration> LONG_REPLY_TIMEOUT = Setting.duration("long-reply-timeout", "60s",
      "How long a client may stop reading a streamed reply before it is disconnected.")
      .between("1s", "1h").changeable();
  public static final Setting<Duration> REQUEST_TIMEOUT = Setting.duration("request-timeout", "5s",
      "How long a command may wait for another node before the client gets an error.").between("100ms", "5m");

  public static final Setting<Duration> BROADCAST_TIMEOUT = Setting.duration("broadcast-timeout", "500ms",
      "How long a command that goes to all nodes, such as PUBLISH, waits for each. The reply leaves out slower nodes.")
      .between("100ms", "5m").since("0.2");

  public static final Setting<FsyncMode> FSYNC = Setting.choice("fsync", FsyncMode.EVERYSEC,
      "When the node log is synced to disk: before a write is acknowledged (always), once a second (everysec), or"
          + " when the operating system decides (no). Serverless writes are always synced by the WAL service.")
      .changeable();

  public static final Setting<Duration> ACKS_TIMEOUT = Setting.duration("acks-timeout", "3s",
      "How long a reply waits for the followers that its table's acks require. A slot that lacks enough followers for"
          + " this long refuses writes with NOREPLICAS. Keep it below request-timeout.")
      .between("10ms", "4m").changeable();
  public static final Setting<Long> REPL_LOG_SIZE = Setting.bytes("repl-log-size", "256mb",
      "Amount of node log retained for followers. A follower that falls further behind needs a full sync.")
      .between("1mb", "1024gb").changeable();

  public static final Setting<Long> REPL_COPY_RATE = Setting.bytes("repl-copy-rate", "64mb",
      "Maximum bytes per second that this node sends for all full syncs together; 0 is unlimited. Throttling never"
          + " goes below 200 KB per 10 seconds.")
      .between("0", "1024gb").changeable();

  public static final Setting<Duration> REPL_COPY_LATENCY = Setting.duration("repl-copy-latency", "5ms",
      "The earlier name of background-latency. It applies if it is set and background-latency is not.")
      .between("0ms", "1m").changeable();

  public static final Setting<Duration> BACKGROUND_LATENCY = Setting.duration("background-latency", "1ms",
      "How long the event loops may wait to run before full syncs, compactions, backups and other background work slow"
          + " down. 0ms prefers speed: background work never yields to clients.")
      .between("0ms", "1m").changeable().since("0.3");

  public static final Setting<Integer> BACKGROUND_MIN_CPU = Setting.integer("background-min-cpu", 5,
      "Percent of one core that each kind of background work keeps under any load.")
      .between("1", "100").changeable().since("0.3");

  public static final Setting<Long> REPL_COMPARE_RATE = Setting.bytes("repl-compare-rate", "8mb",
      "Maximum bytes per second that this node reads to verify replicas; 0 is unlimited.")
      .between("0", "1024gb").changeable();

  public static final Setting<String> OBJECT_STORE = Setting.string("object-store", "",
      "Role storage, and data for backups: a directory or s3://bucket/prefix, the same for all these nodes. S3 credentials come from the standard AWS chain.")
      .since("0.2");
  public static final Setting<String> S3_ENDPOINT = Setting.string("s3-endpoint", "",
      "URL of an S3-compatible server, such as MinIO; empty: Amazon S3.").since("0.2");
  public static final Setting<String> S3_REGION = Setting.string("s3-region", "",
      "Region of the bucket; empty: AWS_REGION or the AWS profile, else us-east-1.").since("0.2");
  public static final Setting<Path> S3_CA_FILE = Setting.path("s3-ca-file", "",
      "PEM CA certificates for verifying the S3 server. Empty: Java's trust store.").since("0.3");
  public static final Setting<Boolean> S3_SINGLE_WRITER = Setting.bool("s3-single-writer", false,
      "Standalone only: accept a bucket without create-only writes, such as Garage's. No second server may run with a copy of the directory.")
      .since("0.4");
  public static final Setting<Duration> UPLOAD_INTERVAL = Setting.duration("upload-interval", "10s",
      "Role storage: how long committed records may wait before they are uploaded. With over 20 tables of shared compute nodes,"
          + " those wait longer in proportion, up to 90 s.")
      .between("100ms", "1h").since("0.2");
  public static final Setting<Duration> SMALL_UPLOAD_INTERVAL = Setting.duration("small-upload-interval",
      "5m",
      "Role storage: how long less than 1 MB of an awake table may wait instead, if its WAL group has three members. Needs feature level 3."
          + " If only upload-interval is set, that applies to all sizes.")
      .between("100ms", "1h").since("0.3");
  public static final Setting<Integer> HISTORY_RATIO = Setting.integer("history-ratio", 10,
      "Role storage: a table's oldest history expires early above this multiple of the table's size. 0: never, even if the store's disk fills.")
      .between("0", "1000000").since("0.3");
  public static final Setting<Long> HISTORY_ALLOWANCE = Setting.bytes("history-allowance", "1gb",
      "Role storage: history that a table may keep whatever its size. A small storage quota lowers it.")
      .between("1mb", "1048576gb").since("0.3");
  public static final Setting<Long> STORAGE_CACHE = Setting.bytes("storage-cache", "2gb",
      "Role storage: local disk space for cached blocks, the index of recent writes, and temporary files.")
      .between("1mb", "1024gb").since("0.2");
  public static final Setting<DirectoryCaching> CACHE_DIRECTORY_STORE = Setting.choice(
      "cache-directory-store", DirectoryCaching.AUTO,
      "Role storage: whether the objects of a directory store are copied to the disk cache, or read in place. auto copies them only from a"
          + " network file system.")
      .since("0.4");
  public static final Setting<Long> COMPUTE_CACHE = Setting.bytes("compute-cache", "1gb",
      "Role compute: memory for the read caches, at most what the memory setting leaves for them. A standalone server"
          + " defaults to all of that.")
      .between("64kb", "1024gb").since("0.2");
  public static final Setting<Long> VECTOR_CACHE = Setting.bytes("vector-cache", "0",
      "Heap for the vectors that approximate searches have read, at most a quarter of it. 0 means an eighth.")
      .since("0.4");
  public static final Setting<Duration> COMPUTE_REHEARSAL = Setting.duration("compute-rehearsal", "10s",
      "Role compute: how long a process in the pool runs a sample workload, so that its first table finds compiled code. It"
          + " pauses while the machine is busy, and ends when a table is assigned. 0s disables it.")
      .between("0s", "10m").since("0.3");
  public static final Setting<Integer> UNIT_MILLICORES = Setting.integer("unit-millicores", 250,
      "Role compute: CPU time of one capacity unit, in thousandths of a core.").between("1", "64000")
      .since("0.2");
  public static final Setting<Long> UNIT_CACHE = Setting.bytes("unit-cache", "64mb",
      "Role compute: page cache of one capacity unit.").between("64kb", "64gb").since("0.2");
  public static final Setting<Integer> HOST_UNITS = Setting.integer("host-units", 0,
      "Role compute: capacity units of the whole machine. Beyond them, tables move to other hosts. 0: those of the CPUs that"
          + " this process can use.")
      .between("0", "1000000").since("0.2");
  public static final Setting<Long> WAL_TABLE_LIMIT = Setting.bytes("wal-table-limit", "256mb",
      "Role wal: how much of a table's log may wait for upload. Beyond it, writes to the table get WALFULL.")
      .between("64kb", "64gb").since("0.2");
  public static final Setting<Duration> WAKE_TIMEOUT = Setting.duration("wake-timeout", "30s",
      "How long a command waits for its serverless table to wake before the client gets an error.")
      .between("100ms", "1h").since("0.2");
  public static final Setting<Boolean> METERING = Setting.bool("metering", true,
      "Count the request units and egress of this node's clients, and apply rate limits and storage quotas to them.")
      .since("0.2");
  public static final Setting<Duration> THROTTLE_MAX_DELAY = Setting.duration("throttle-max-delay", "1s",
      "How long a rate limit delays a request or pipeline before it replies THROTTLED.")
      .between("10ms", "1m").since("0.2");
  public static final Setting<Duration> SHUTDOWN_TIMEOUT = Setting.duration("shutdown-timeout", "20s",
      "How long a node waits after SIGTERM for other nodes to take over its work. Slots that it still leads then fail over.")
      .between("100ms", "1h").since("0.2");
  public static final Setting<Duration> SHUTDOWN_DELAY = Setting.duration("shutdown-delay", "0s",
      "How long a node still accepts clients after SIGTERM, while its readiness check fails. Set it to the time that a load balancer needs to notice.")
      .between("0s", "1h").since("0.4");
  public static final Setting<Long> MEMORY = NodeMemory.SETTING;

  public static final Setting<String> NOTIFY_KEYSPACE_EVENTS = Setting.string("notify-keyspace-events", "",
      "Default keyspace notification classes, such as KEA or Ex; empty disables them. Use the same value on all"
          + " nodes. At feature level 2, CONFIG SET overrides it for the caller's table.")
      .check(EventClasses::isValid, "letters from Ag$lshzxeKEtmdn").changeable();
  public static final Setting<Integer> LUA_TIME_LIMIT = Setting.integer("lua-time-limit", 5000,
      "Milliseconds after which a script or function is aborted and rolled back. Its slot is blocked while it runs.")
      .between("1", "60000").changeable();
  public static final Setting<Long> LUA_MEMORY_LIMIT = Setting.bytes("lua-memory-limit", "64mb",
      "Memory use at which a script or function is aborted and rolled back. Up to long-command-threads scripts can"
          + " use this much at once.")
      .between("1mb", "1gb").changeable();

  public static final Setting<Integer> SLOWLOG_LOG_SLOWER_THAN = Setting.integer("slowlog-log-slower-than",
      10_000,
      "SLOWLOG threshold in microseconds, from reading a command to its reply. 0 logs every command; -1 logs none.")
      .between("-1", "2147483647").changeable();
  public static final Setting<Integer> SLOWLOG_MAX_LEN = Setting.integer("slowlog-max-len", 128,
      "Maximum number of SLOWLOG entries per table.").between("0", "10000").changeable();
  public static final Setting<LogLevel> LOGLEVEL = Setting.choice("loglevel", LogLevel.NOTICE,
      "Log verbosity.").alias("info", LogLevel.NOTICE)
      .alias("warn", LogLevel.WARNING).alias("trace", LogLevel.DEBUG).changeable();
  public static final Setting<LogFormat> LOG_FORMAT = Setting.choice("log-format", LogFormat.TEXT,
      "Log as plain text, or as one JSON object per line.");

  public static final SettingsSpec SPEC = SettingsSpec.of("pika-node", DIR, NAME, ROLES, BIND, PORT, TLS_PORT,
      TLS_BIND, HTTP_PORT, HTTPS_PORT, SENTINEL_PORT, SENTINEL_TLS_PORT, SENTINEL_MASTERS, TENANT_DOMAIN,
      PROXY_PROTOCOL_FROM, REGION_SECRET_FILE, REGION_CA_FILE,
      TLS_CERT_FILE, TLS_KEY_FILE, PEER_BIND, PEER_PORT, SERVICE_PORT, RAFT_PORT,
      ADMIN_BIND, ADMIN_PORT, ADVERTISE_HOST, ANNOUNCE_HOST, ANNOUNCE_PORT, ANNOUNCE_TLS_PORT,
      ANNOUNCE_HTTP_URL, ZONE,
      HOST_LABEL, REVISION, MANAGER, MANAGER_CA_FILE,
      CLUSTER_SECRET_FILE,
      COMPUTE_TICKET_FILE,
      CLUSTER_CERT_FILE, CLUSTER_KEY_FILE, CLUSTER_CA_FILE, ADMIN_TOKEN_FILE,
      REQUIRE_PASSWORD, IMPLICIT_TENANT, ALLOWED_HOSTS,
      MAXCLIENTS, CONNECTION_RATE_LIMIT, TIMEOUT, TCP_KEEPALIVE, TCP_BACKLOG, IO_THREADS, IO_URING,
      LONG_COMMAND_THREADS,
      LONG_COMMAND_QUEUE,
      PROTO_MAX_BULK_LEN,
      CLIENT_QUERY_BUFFER_LIMIT,
      CLIENT_OUTPUT_BUFFER_LIMIT, MAXMEMORY_CLIENTS, LONG_REPLY_BYTES, LONG_REPLY_TIMEOUT, REQUEST_TIMEOUT,
      BROADCAST_TIMEOUT,
      FSYNC, ACKS_TIMEOUT, REPL_LOG_SIZE, REPL_COPY_RATE, REPL_COPY_LATENCY, REPL_COMPARE_RATE,
      BACKGROUND_LATENCY, BACKGROUND_MIN_CPU, OBJECT_STORE,
      S3_ENDPOINT, S3_REGION, S3_CA_FILE, S3_SINGLE_WRITER, UPLOAD_INTERVAL, SMALL_UPLOAD_INTERVAL,
      HISTORY_RATIO,
      HISTORY_ALLOWANCE,
      STORAGE_CACHE, CACHE_DIRECTORY_STORE, COMPUTE_CACHE, VECTOR_CACHE, WAL_TABLE_LIMIT, WAKE_TIMEOUT,
      METERING, THROTTLE_MAX_DELAY, UNIT_MILLICORES, UNIT_CACHE, HOST_UNITS, COMPUTE_REHEARSAL,
      SHUTDOWN_TIMEOUT, SHUTDOWN_DELAY, MEMORY,
      NOTIFY_KEYSPACE_EVENTS,
      LUA_TIME_LIMIT, LUA_MEMORY_LIMIT, SLOWLOG_LOG_SLOWER_THAN,
      SLOWLOG_MAX_LEN, LOGLEVEL, LOG_FORMAT);

  /** Redis's names for how much is logged. */
  public enum LogLevel {
    DEBUG, VERBOSE, NOTICE, WARNING
  }

  public enum LogFormat {
    TEXT, JSON
  }

  private NodeSettings() {}

  /** The value of {@link #PROXY_PROTOCOL_FROM}. */
  public static List<Cidr> networks(String text) {
    return Arrays.stream(text.split("[\\s,]+")).filter(word -> !word.isEmpty()).map(Cidr::parse).toList();
  }

  private static boolean areNetworks(String text) {
    try {
      networks(text);
      return true;
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }
}
