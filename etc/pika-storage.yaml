# A storage server: applies the WAL, uploads it to the object store, and serves the reads of compute nodes. Run two or more for failover.
# Start it with: pika server node --config etc/pika-storage.yaml. Other settings: pika-node.yaml and docs/generated/settings.md.
roles: storage
name: storage-1

# Can be rebuilt from the object store and the WAL.
dir: data/storage
#storage-cache: 2gb

# The same store for all storage servers: s3://bucket/prefix, or a directory that they share.
# S3 credentials come from the standard AWS chain (environment, profile, instance role), never from this file.
object-store: data/objects
# With a directory: auto reads it in place, unless it is on a network file system. always and never override that.
#cache-directory-store: auto
# With s3://: the URL of an S3-compatible server such as MinIO, and the bucket's region.
#s3-endpoint: ""
#s3-region: ""
#s3-ca-file: ""
#upload-interval: 10s
#small-upload-interval: 5m

# Compute nodes connect to service-port, on peer-bind.
service-port: 29241
port: 9241
peer-port: 19241
admin-port: 8241

# The cluster. On a machine of its own, name the real managers and set the next three as well.
manager: 127.0.0.1:9301
#cluster-secret-file: /etc/pika/cluster.secret
#peer-bind: 0.0.0.0
#advertise-host: storage-1.example
