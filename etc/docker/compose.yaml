# A whole cluster on one machine, to try it: one etcd, two managers, three nodes. On several machines see docs/deployment.md.
#   ./pika build && openssl rand -base64 32 > cluster.secret && chmod 644 cluster.secret
#   docker compose -f etc/docker/compose.yaml --project-directory . up --build --detach
#   docker compose -f etc/docker/compose.yaml --project-directory . exec manager-1 cat /data/admin.token     (or manager-2)
# Clients connect to 127.0.0.1:9221, 9222 or 9223. Only tables with a password are served.

x-pika: &pika
  image: pika
  build:
    context: .
    dockerfile: etc/docker/Dockerfile
  restart: unless-stopped
  read_only: true
  tmpfs: ["/tmp:exec"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  secrets: [cluster-secret]
  stop_grace_period: 60s

x-manager: &manager
  <<: *pika
  depends_on: [etcd]
  healthcheck: &ready
    # The image has no curl.
    test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/9300 && printf 'GET /ready HTTP/1.0\\r\\n\\r\\n' >&3 && head -1 <&3 | grep -q 200"]
    interval: 5s
    timeout: 3s
    start_period: 20s

x-node: &node
  <<: *pika
  depends_on: [manager-1, manager-2]
  # Of the process: the setting memory, and some room.
  mem_limit: 1700m
  ulimits: {nofile: 100000}
  healthcheck:
    <<: *ready
    test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/8221 && printf 'GET /ready HTTP/1.0\\r\\n\\r\\n' >&3 && head -1 <&3 | grep -q 200"]

services:
  # One member is enough to try it; three on three machines survive one of them.
  etcd:
    image: quay.io/coreos/etcd:v3.5.21
    restart: unless-stopped
    command:
      - etcd
      - --data-dir=/etcd-data
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://etcd:2379
      - --auto-compaction-retention=1h
    volumes: ["etcd:/etcd-data"]

  manager-1:
    <<: *manager
    command:
      - "@/opt/pika/jvm/pika-manager.options"
      - -cp
      - /opt/pika/lib/*
      - io.pika.manager.ManagerMain
      - --set=dir=/data
      - --set=bind=0.0.0.0
      - --set=allow-plain-http=yes
      - --set=cluster-secret-file=/run/secrets/cluster-secret
      - --set=min-nodes=3
      - --set=store=etcd
      - --set=etcd-endpoints=http://etcd:2379
      - --set=advertise-url=http://manager-1:9300
    ports: ["127.0.0.1:9300:9300"]
    volumes: ["manager-1:/data"]

  manager-2:
    <<: *manager
    command:
      - "@/opt/pika/jvm/pika-manager.options"
      - -cp
      - /opt/pika/lib/*
      - io.pika.manager.ManagerMain
      - --set=dir=/data
      - --set=bind=0.0.0.0
      - --set=allow-plain-http=yes
      - --set=cluster-secret-file=/run/secrets/cluster-secret
      - --set=min-nodes=3
      - --set=store=etcd
      - --set=etcd-endpoints=http://etcd:2379
      - --set=advertise-url=http://manager-2:9300
    ports: ["127.0.0.1:9310:9300"]
    volumes: ["manager-2:/data"]

  node-1:
    <<: *node
    command:
      - "@/opt/pika/jvm/pika-node.options"
      - -Xmx688m
      - -XX:MaxDirectMemorySize=344m
      - "@/opt/pika/jvm/installed-node.options"
      - io.pika.node.NodeMain
      - --set=dir=/data
      - --set=bind=0.0.0.0
      - --set=peer-bind=0.0.0.0
      - --set=require-password=yes
      - --set=advertise-host=node-1
      - --set=manager=manager-1:9301,manager-2:9301
      - --set=cluster-secret-file=/run/secrets/cluster-secret
    ports: ["127.0.0.1:9221:9221"]
    volumes: ["node-1:/data"]

  node-2:
    <<: *node
    command:
      - "@/opt/pika/jvm/pika-node.options"
      - -Xmx688m
      - -XX:MaxDirectMemorySize=344m
      - "@/opt/pika/jvm/installed-node.options"
      - io.pika.node.NodeMain
      - --set=dir=/data
      - --set=bind=0.0.0.0
      - --set=peer-bind=0.0.0.0
      - --set=require-password=yes
      - --set=advertise-host=node-2
      - --set=manager=manager-1:9301,manager-2:9301
      - --set=cluster-secret-file=/run/secrets/cluster-secret
    ports: ["127.0.0.1:9222:9221"]
    volumes: ["node-2:/data"]

  node-3:
    <<: *node
    command:
      - "@/opt/pika/jvm/pika-node.options"
      - -Xmx688m
      - -XX:MaxDirectMemorySize=344m
      - "@/opt/pika/jvm/installed-node.options"
      - io.pika.node.NodeMain
      - --set=dir=/data
      - --set=bind=0.0.0.0
      - --set=peer-bind=0.0.0.0
      - --set=require-password=yes
      - --set=advertise-host=node-3
      - --set=manager=manager-1:9301,manager-2:9301
      - --set=cluster-secret-file=/run/secrets/cluster-secret
    ports: ["127.0.0.1:9223:9221"]
    volumes: ["node-3:/data"]

secrets:
  cluster-secret:
    file: cluster.secret

volumes:
  etcd:
  manager-1:
  manager-2:
  node-1:
  node-2:
  node-3:
