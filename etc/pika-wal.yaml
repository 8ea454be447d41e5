# A WAL server: a member of the raft groups that make writes to serverless tables durable. Run at least three, on separate machines.
# Start it with: pika server node --config etc/pika-wal.yaml. Other settings: pika-node.yaml and docs/generated/settings.md.
roles: wal
name: wal-1

# Holds acknowledged writes until they are uploaded. Writes wait for fsync on this disk.
dir: data/wal
# The members of a group are spread over zones.
#zone: rack-1

# Compute and storage nodes connect to service-port, other WAL servers to raft-port. Both are on peer-bind.
service-port: 29231
raft-port: 28231
port: 9231
peer-port: 19231
admin-port: 8231

# How much of a table's log may wait for upload before its writes get WALFULL. Use the same value on all WAL servers.
#wal-table-limit: 256mb

# The cluster. On a machine of its own, name the real managers and set the next three as well.
manager: 127.0.0.1:9301
#cluster-secret-file: /etc/pika/cluster.secret
#peer-bind: 0.0.0.0
#advertise-host: wal-1.example
