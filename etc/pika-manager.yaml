# Manager settings with their defaults. Start it with: pika server manager --config etc/pika-manager.yaml
# --set name=value overrides this file. docs/generated/settings.md describes every setting.

# Holds the metadata and admin.token. Back it up. One process per directory.
dir: data/manager

# Listening beyond loopback needs cluster-secret-file, and either tls-cert-file or allow-plain-http.
bind: 127.0.0.1
# REST API, console, metrics and health.
port: 9300
# Nodes connect here.
rpc-port: 9301

# The secret that managers and nodes share: one word of at least 16 characters, such as the output of
# "openssl rand -base64 32". Optional on loopback.
cluster-secret-file: ""

# Turns on encryption of the WAL and the object store. One key per line, each the output of "openssl rand -base64 32"; the first is
# the current one. Keep a copy: nothing can be recovered without it. See docs/security.md#encryption-at-rest.
master-key-file: ""
# PEM files that switch both ports to TLS. Nodes then need manager-ca-file. Changed files are reloaded.
tls-cert-file: ""
tls-key-file: ""
# PEM files for mutual TLS: rpc-port accepts only nodes with a certificate from this CA.
cluster-cert-file: ""
cluster-key-file: ""
cluster-ca-file: ""
# Trust X-Forwarded-For and X-Forwarded-Proto. Enable it only if all requests come through a proxy.
behind-proxy: no
# Host names that requests may have in Host and Origin, such as localhost. Empty allows all.
allowed-hosts: ""
# Allow unencrypted tokens and passwords: only behind a TLS proxy or on a trusted network.
allow-plain-http: no

# Create the table "default" (index 0, 64 slots, no password) once nodes have joined.
default-table: no
# Number of live nodes required before tables are placed.
min-nodes: 1

# How often nodes report.
heartbeat-interval: 500ms
# Silence after which a leader is replaced, unless other nodes extend its lease.
failover-after: 2s

# Interval between measurements for automatic splits, merges and moves.
balance-interval: 10s
# Silence after which a node is suspect and its replicated slots fail over in any case.
node-lease: 6s
# Silence after which a node is dead.
node-dead-after: 30s

# Silence of the leading manager after which a standby takes over.
election-lease: 5s

# The metadata store: embedded (in dir, one manager) or etcd (several managers; docs/manager.md#several-managers-on-etcd).
store: embedded
# The URL to which standbys redirect while this manager leads. Empty: derived from bind and port.
advertise-url: ""
# The etcd members, and the prefix of this cluster's keys.
etcd-endpoints: http://127.0.0.1:2379
etcd-prefix: /pika/
# For an etcd with authentication.
etcd-user: ""
etcd-password-file: ""
# For https: the CA of etcd's certificates, and a client certificate if etcd requires one.
etcd-ca-file: ""
etcd-cert-file: ""
etcd-key-file: ""
# Timeout of an etcd call. At most half of election-lease.
etcd-timeout: 2s
# Compact etcd's history every 5 minutes: auto (only if etcd has no keys outside etcd-prefix), always or never.
etcd-compaction: auto

# text, or json for one object per line.
log-format: text

# A Grafana that has the dashboard from etc/grafana. The console links to it.
grafana-url: ""

# Single sign-on for the console with OpenID Connect (docs/single-sign-on.md).
oidc-issuer: ""
oidc-client-id: ""
oidc-client-secret-file: ""
oidc-console-url: ""
oidc-scopes: openid profile email
oidc-roles-claim: groups
oidc-role-map: ""

# Serverless tables (docs/serverless.md).
# Raft groups of the WAL service. They are created once three nodes with the wal role run.
wal-groups: 2
# raft: three servers per group. block: one server, whose directory must be on a replicated volume.
wal-mode: raft
# Raise no alert when members of a WAL group share a machine. For trials.
wal-allow-same-machine: false
# How often a primary region writes a checkpoint, and its standby catches up (docs/standby.md).
standby-interval: 1m
# Silence after which an active table fails over to an idle compute node.
compute-timeout: 1500ms
# Who starts compute nodes: none (you or a service manager), local (the leading manager, on its own machine) or kubernetes.
provisioner: none
# Idle compute nodes that the provisioner keeps running, and its limit for idle and assigned ones together.
pool-size: 2
max-compute-nodes: 16
# If above pool-size, the number of idle nodes follows recent demand between the two.
max-pool-size: 0
# The compute class that a new cluster gives its tenants: auto, shared or dedicated.
default-compute: auto
# Awake tenants on one shared compute node.
shared-node-tenants: 1000
# An auto tenant gets a dedicated node after using this many capacity units for this long, and returns after being quiet for this long.
promote-units: 1
promote-after: 30s
demote-after: 10m
# The period over which the autoscaler takes the average and the peak of the load.
autoscale-window: 5m
# For local: the directory for data, logs and pid files, and a file with the node's command, one argument per line.
provisioner-dir: data/pool
provisioner-command-file: ""
# For kubernetes; the Helm chart sets these (docs/kubernetes.md).
kubernetes-url: ""
kubernetes-token-file: ""
kubernetes-ca-file: ""
kubernetes-namespace: default
kubernetes-release: pika
# The number of gateway pods, the load per pod above which it grows, and how long a low load must last before it shrinks.
min-gateways: 2
max-gateways: 8
gateway-target-connections: 5000
gateway-target-commands: 50000
gateway-scale-down-delay: 10m

# Metering (docs/usage.md). Prices are in one currency of your choice; spend limits are in its cents.
usage-interval: 10s
usage-retention: 35d
baseline-request-units: 100
max-table-size: 10tb
price-currency: USD
price-million-request-units: "0.20"
price-compute-hour: "0.10"
price-stored-gb-month: "0.25"
price-egress-gb: "0.05"
# What the object store charges for PUT and LIST, and for GET. Shown with the usage, and not billed.
price-million-store-writes: "5.00"
price-million-store-reads: "0.40"
