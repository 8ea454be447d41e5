# A gateway: holds client connections, wakes serverless tables and routes commands. Several can run behind a TCP load balancer.
# Start it with: pika server node --config etc/pika-gateway.yaml. Other settings: pika-node.yaml and docs/generated/settings.md.
roles: gateway
name: gateway-1

# Holds the node's identity and a copy of the topology, but no keys.
dir: data/gateway

# Clients connect to port. Listening beyond loopback needs require-password.
port: 9220
peer-port: 19220
admin-port: 8220
#bind: 0.0.0.0
#require-password: yes
#maxclients: 10000

# How long a command waits for its table to wake.
#wake-timeout: 30s
# How long a rate limit delays a request before it refuses it.
#throttle-max-delay: 1s

# The cluster. On a machine of its own, name the real managers and set the next three as well.
manager: 127.0.0.1:9301
#cluster-secret-file: /etc/pika/cluster.secret
#peer-bind: 0.0.0.0
#advertise-host: gateway-1.example
