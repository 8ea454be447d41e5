# Settings of the manager, with their defaults. Start it with: pika-manager --config etc/pika-manager.yaml
# One setting can be given on the command line instead: --set port=9400. All are in docs/settings.md.

# Metadata and the file admin.token. Back up this directory; one process at a time works in it.
dir: data/manager

# Where to listen. Beyond loopback more is needed: cluster-secret-file, and tls-cert-file or allow-plain-http.
bind: 127.0.0.1
# REST API, metrics and health.
port: 9300
# Nodes connect here.
rpc-port: 9301

# File with one word of 16 characters or more that manager and nodes share, for example from
# "openssl rand -base64 32". Empty: none, possible on loopback only.
cluster-secret-file: ""
# Certificate and key, PEM; both ports then speak TLS only, and nodes need manager-ca-file. New files are taken without a restart.
tls-cert-file: ""
tls-key-file: ""
# Certificate, its key and who vouches for the nodes' certificates, PEM: then rpc-port lets in only nodes that have one.
cluster-cert-file: ""
cluster-key-file: ""
cluster-ca-file: ""
# People reach the port only through a proxy, which says who they are (X-Forwarded-For, X-Forwarded-Proto).
behind-proxy: no
# Tokens and passwords cross the network in the clear: only behind a proxy with TLS, or in a network that you trust.
allow-plain-http: no

# Makes the table "default" (index 0, 64 slots, no password) once nodes are there.
default-table: no
# Tables are placed only when so many nodes are alive.
min-nodes: 1

# How often nodes report; silence after which a leader is replaced if no other node keeps it going, after which a node is suspect
# and its slots with several replicas go to others in any case, and after which it is dead.
heartbeat-interval: 500ms
failover-after: 2s
node-lease: 6s
node-dead-after: 30s

# How long after the silence of the leading manager another one takes over.
election-lease: 5s

# Where metadata is kept: embedded (in dir, one manager) or etcd (several managers, one of which leads; docs/etcd.md).
store: embedded
# Address of the REST API by which people and other managers reach this manager. Empty: http, bind and port.
advertise-url: ""
# Members of etcd, and what all keys there begin with.
etcd-endpoints: http://127.0.0.1:2379
etcd-prefix: /pika/
# Where etcd asks for a user.
etcd-user: ""
etcd-password-file: ""
# With https: what etcd's certificates are checked against, and this manager's own where etcd asks for one.
etcd-ca-file: ""
etcd-cert-file: ""
etcd-key-file: ""
# How long a call to etcd may take; at most half of election-lease.
etcd-timeout: 2s

# Lines for people, or json: one object to a line.
log-format: text

# A Grafana with the board of etc/grafana, such as https://grafana.example: the console then has links to it.
grafana-url: ""

# Serverless tables (docs/serverless.md).
# Raft groups of the WAL service. They are created once three nodes with the wal role run.
wal-groups: 2
# Silence after which an active table fails over to an idle compute node.
compute-timeout: 1500ms
# Who starts compute nodes: none (you or a service manager) or local (the leading manager, on its own machine).
provisioner: none
# Idle compute nodes that the provisioner keeps running, and its limit for idle and assigned ones together.
pool-size: 2
max-compute-nodes: 16
# For local: the directory for data, logs and pid files, and a file with the node's command, one argument per line.
provisioner-dir: data/pool
provisioner-command-file: ""
