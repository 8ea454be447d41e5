# Settings of a node, each with its default. Take away the # to change one; --set name=value on the command line
# wins over this file. What each means in full: docs/settings.md, or pika-node --help. Settings marked (changeable)
# can be changed while the node runs, with CONFIG SET from the node's own machine, until its next start.

# --- Where the data is -------------------------------------------------------------------------------------------
# One process at a time; a directory belongs to one node of one cluster for good.
#dir: data

# --- Roles -----------------------------------------------------------------------------------------------------
# Any of data, gateway, wal and storage, separated by commas; or compute alone. pika-ROLE.yaml shows each by itself.
#roles: data
#name: ""                                        # shown by the CLI and the console
#wake-timeout: 30s                               # how long a command waits for its serverless table
#service-port: 29221                             # wal and storage: their gRPC services, on peer-bind
#raft-port: 28221                                # wal: traffic between WAL servers, on peer-bind
#wal-table-limit: 256mb                          # wal: a table's log that may wait for upload
#object-store: ""                                # storage: a directory or s3://bucket/prefix
#s3-endpoint: ""                                 # storage: an S3-compatible server; empty: Amazon S3
#s3-region: ""                                   # storage: empty: AWS_REGION or the AWS profile
#upload-interval: 10s                            # storage: how long records may wait for upload

# --- Where the node listens --------------------------------------------------------------------------------------
# Nothing listens beyond this machine without credentials: bind needs require-password, peer-bind needs
# cluster-secret-file, admin-bind needs admin-token-file.
#bind: 127.0.0.1
#port: 9221
# With TLS, beside port: bind to this machine and tls-bind beyond it, and nobody from outside sends passwords in the clear.
# Certificate and key are PEM files; new ones are taken without a restart.
#tls-port: 0
#tls-bind: ""
#tls-cert-file: ""
#tls-key-file: ""
#peer-bind: 127.0.0.1
#peer-port: 19221
#admin-bind: 127.0.0.1
#admin-port: 8221
# By which clients and other nodes reach this node; needed when bind is 0.0.0.0.
#advertise-host: ""

# --- The cluster -------------------------------------------------------------------------------------------------
# Internal addresses of the managers, with commas between.
#manager: 127.0.0.1:9301
# Where managers have tls-cert-file: what their certificates are checked against, PEM.
#manager-ca-file: ""
# One word, at least 16 characters, the same for all processes of the cluster.
#cluster-secret-file: ""
# Certificates that nodes and managers show each other beside the secret: all of them, or none. docs/security.md shows how to make them.
#cluster-cert-file: ""
#cluster-key-file: ""
#cluster-ca-file: ""
# Rack or data centre; replicas are spread over zones.
#zone: ""

# --- Who may connect ---------------------------------------------------------------------------------------------
# yes: a table without a password is served to nobody. no: it is served to clients on this machine.
#require-password: no
# What /metrics and /health ask for as Authorization: Bearer.
#admin-token-file: ""

# --- Durability --------------------------------------------------------------------------------------------------
# always: a write is answered when it is on the disk. everysec: when the operating system has it; a crash of the
# machine may lose a second, a crash of the process nothing. no: the operating system decides. (changeable)
#fsync: everysec
# How much of its log a node with replicas keeps for those that come back: who was away for more is copied anew. (changeable)
#repl-log-size: 256mb

# --- Memory ------------------------------------------------------------------------------------------------------
# Of the whole process: the JVM itself, its heap, clients' requests and replies, and data. ./pika up reckons the JVM's
# limits from it. docs/storage.md says who gets what.
#memory: 1536mb

# --- Limits of clients -------------------------------------------------------------------------------------------
#maxclients: 10000                               # (changeable)
#timeout: 0                                      # seconds of silence; 0: never (changeable)
#tcp-keepalive: 300                              # seconds; 0: no probes (changeable)
#tcp-backlog: 511
#proto-max-bulk-len: 512mb                       # longest argument (changeable)
#client-query-buffer-limit: 1gb                  # unanswered requests of one client (changeable)
#client-output-buffer-limit: normal 1gb 256mb 60 pubsub 32mb 8mb 60  # replies and messages that are not fetched (changeable)
#maxmemory-clients: 0                            # unanswered requests of all; 0: half of -XX:MaxDirectMemorySize (changeable)
#long-reply-bytes: 1mb                           # memory of a reply from which on it is sent in pieces (changeable)
#long-reply-timeout: 60s                         # who takes no more of such a reply for so long goes (changeable)
#request-timeout: 5s                             # how long a command waits for another node

# --- Work --------------------------------------------------------------------------------------------------------
#io-threads: 0                                   # 0: one for each core but one, at most 4
#io-uring: yes                                   # sockets by io_uring where the kernel allows it; no: by epoll
#long-command-threads: 0                         # for commands that take long; 0: one for each core, 2 to 8
#long-command-queue: 256                         # long commands that wait for such a thread
#lua-time-limit: 5000                            # milliseconds that a script may run (changeable)
#lua-memory-limit: 64mb                          # memory that a script may take (changeable)

# --- What it tells -----------------------------------------------------------------------------------------------
#notify-keyspace-events: ""                      # events of keys as messages, as in KEA or Ex; on every node (changeable)
#slowlog-log-slower-than: 10000                  # microseconds; -1: none (changeable)
#slowlog-max-len: 128                            # for each table (changeable)
#loglevel: notice                                # debug, verbose, notice, warning (changeable)
#log-format: text                                # or json
