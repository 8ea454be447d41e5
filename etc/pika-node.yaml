# Node settings with their defaults. Start it with: pika server node --config etc/pika-node.yaml
# Uncomment a line to change it. --set name=value overrides this file. docs/generated/settings.md describes every setting.
# CONFIG SET from the node's own machine changes the settings marked (changeable) until the next restart.

# --- Data --------------------------------------------------------------------------------------------------------
# One process per directory. A directory stays bound to one node of one cluster.
#dir: data

# --- Roles -----------------------------------------------------------------------------------------------------
# Any of data, gateway, wal and storage, separated by commas; or compute alone. pika-ROLE.yaml shows each by itself.
#roles: data
#name: ""                                        # shown by the CLI and the console
#wake-timeout: 30s                               # how long a command waits for its serverless table
#metering: yes                                   # count usage and apply rate limits and storage quotas
#throttle-max-delay: 1s                          # how long a rate limit delays a request before it refuses it
#service-port: 29221                             # wal and storage: their gRPC services, on peer-bind
#raft-port: 28221                                # wal: traffic between WAL servers, on peer-bind
#wal-table-limit: 256mb                          # wal: a table's log that may wait for upload
#storage-cache: 2gb                              # storage: local disk for hot data and temporary files
#cache-directory-store: auto                     # storage: auto caches only a directory on a network file system
#compute-cache: 1gb                              # compute: cache of the data read from storage servers
#vector-cache: 0                                 # heap for approximate vector search; 0: an eighth
#unit-millicores: 250                            # compute: CPU time of one capacity unit
#unit-cache: 64mb                                # compute: page cache of one capacity unit
#host-units: 0                                   # compute: capacity units of the machine; 0: by its CPUs
#object-store: ""                                # storage: a directory or s3://bucket/prefix
#s3-endpoint: ""                                 # storage: an S3-compatible server; empty: Amazon S3
#s3-region: ""                                   # storage: empty: AWS_REGION or the AWS profile
#s3-ca-file: ""                                  # storage: CA certificates for the S3 server
#s3-single-writer: no                            # only for a standalone server
#upload-interval: 10s                            # storage: how long records may wait for upload
#small-upload-interval: 5m                       # storage: the same for less than 1 MB
#history-ratio: 10                               # storage: a table's history, as a multiple of its size; 0: no limit
#history-allowance: 1gb                          # storage: history that even a small table may keep

# --- Network -----------------------------------------------------------------------------------------------------
# Listening beyond loopback needs credentials: require-password for bind, cluster-secret-file for peer-bind,
# and admin-token-file for admin-bind.
#bind: 127.0.0.1
#port: 9221
# An additional TLS port. To require TLS of remote clients, keep bind on loopback and set tls-bind.
# The certificate and key are PEM files, and are reloaded when they change.
#tls-port: 0
#tls-bind: ""
#tenant-domain: ""                               # with example.com, the server name acme.example.com selects tenant acme
#tls-cert-file: ""
#tls-key-file: ""

# The HTTP API (docs/http-api.md), on bind and on tls-bind.
#http-port: 0
#https-port: 0
#announce-http-url: ""                           # what connection details show, such as the URL of a reverse proxy

# Sentinel clients (docs/gateway.md), on bind and on tls-bind.
#sentinel-port: 0
#sentinel-tls-port: 0
#sentinel-masters: mymaster

# Relays to and from the gateways of other regions (docs/gateway.md#regions).
#region-secret-file: ""
#region-ca-file: ""
#peer-bind: 127.0.0.1
#peer-port: 19221
#admin-bind: 127.0.0.1
#admin-port: 8221
# The name by which clients and other nodes reach this node. Required when bind is 0.0.0.0.
#advertise-host: ""

# --- The cluster -------------------------------------------------------------------------------------------------
# RPC addresses of all managers, separated by commas.
#manager: 127.0.0.1:9301
# The CA of the managers' certificates (PEM), if they use TLS.
#manager-ca-file: ""
# One word of at least 16 characters, the same for all processes of the cluster.
#cluster-secret-file: ""
# Compute nodes have a single-use ticket instead; see pika-compute.yaml.
#compute-ticket-file: ""
# Mutual TLS within the cluster. Set all three on every process, or on none. See docs/security.md.
#cluster-cert-file: ""
#cluster-key-file: ""
#cluster-ca-file: ""
# Rack or data centre. Replicas are spread over zones.
#zone: ""
# Machine that this process runs on, if its address does not tell.
#host-label: ""
# Software revision of a compute node.
#revision: ""
# How long a node waits after SIGTERM for other nodes to take over its work.
#shutdown-timeout: 20s
# How long it still accepts clients, so that a load balancer notices its failing readiness check first.
#shutdown-delay: 0s

# --- Authentication ----------------------------------------------------------------------------------------------
# yes: tables without a password are not served. no: they are served to local clients only.
#require-password: no
# The tenant of Redis clients that send no user name. Local clients then need no password, unless require-password is set.
#implicit-tenant: ""
# Host names that requests to the HTTP API may have in Host and Origin, such as localhost. Empty allows all.
#allowed-hosts: ""
# The bearer token for /metrics, /health and /ready.
#admin-token-file: ""

# --- Durability --------------------------------------------------------------------------------------------------
# always: sync before each reply. everysec: a machine crash can lose a second of writes, a process crash none.
# no: leave syncing to the operating system. (changeable)
#fsync: everysec
# Log retained for replicas that reconnect. A replica that is further behind needs a full sync. (changeable)
#repl-log-size: 256mb

# --- Memory ------------------------------------------------------------------------------------------------------
# Budget of the whole process. pika server and pika up derive the JVM sizes from it. See docs/storage.md.
#memory: 1536mb

# --- Client limits -----------------------------------------------------------------------------------------------
#maxclients: 10000                               # (changeable)
#connection-rate-limit: 0                        # new connections per second from one address; 0: no limit (changeable)
#timeout: 0                                      # close idle clients after this many seconds; 0: never (changeable)
#tcp-keepalive: 300                              # seconds; 0: no probes (changeable)
#tcp-backlog: 511
#proto-max-bulk-len: 512mb                       # longest argument (changeable)
#client-query-buffer-limit: 1gb                  # pending requests per client (changeable)
#client-output-buffer-limit: normal 1gb 256mb 60 pubsub 32mb 8mb 60  # unread replies and messages (changeable)
#maxmemory-clients: 0                            # requests and replies of all tenants; 0: half of direct memory (changeable)
#long-reply-bytes: 1mb                           # larger replies are streamed (changeable)
#long-reply-timeout: 60s                         # close a client that stops reading a streamed reply (changeable)
#request-timeout: 5s                             # how long a command waits for another node
#broadcast-timeout: 500ms                        # how long PUBLISH and similar commands wait for each node

# --- Threads and scripts -----------------------------------------------------------------------------------------
#io-threads: 0                                   # 0: number of cores minus one, at most 4
#io-uring: yes                                   # use io_uring if the kernel allows it; no: epoll
#long-command-threads: 0                         # workers for long commands; 0: one per core, 2 to 8
#long-command-queue: 256                         # long commands that may wait for a worker
#lua-time-limit: 5000                            # milliseconds that a script may run (changeable)
#lua-memory-limit: 64mb                          # memory that a script may take (changeable)

# --- Events and logs ---------------------------------------------------------------------------------------------
#notify-keyspace-events: ""                      # keyspace notifications, such as KEA or Ex (changeable)
#slowlog-log-slower-than: 10000                  # microseconds; -1: none (changeable)
#slowlog-max-len: 128                            # for each table (changeable)
#loglevel: notice                                # debug, verbose, notice, warning (changeable)
#log-format: text                                # or json
