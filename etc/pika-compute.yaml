# A compute node: waits in the pool, serves one serverless table, then exits with code 7.
# A service manager has to start it again; see systemd/pika-compute@.service.
# Start it with: pika server node --config etc/pika-compute.yaml. Other settings: pika-node.yaml and docs/generated/settings.md.
roles: compute
name: compute-1

# Scratch space, wiped at every start. One directory per process.
dir: data/compute
#memory: 1536mb
#compute-cache: 1gb
#compute-rehearsal: 10s

# 0 picks a free port, so several processes can share this file. Gateways must be able to reach peer-port.
port: 0
peer-port: 0
admin-port: 0

# The cluster. On a machine of its own, name the real managers and set the next three as well.
# A compute node never has the cluster secret: write a new ticket with pika compute-ticket before each start.
manager: 127.0.0.1:9301
#compute-ticket-file: /run/pika-compute-1/ticket
#peer-bind: 0.0.0.0
#advertise-host: compute-1.example
