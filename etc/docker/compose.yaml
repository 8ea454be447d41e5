# A trial cluster on one machine: etcd, MinIO, two managers, and three nodes for serverless and classic tables.
# Compute nodes run in the leading manager's container, so use it only with tenants that you trust. docs/deployment.md has the commands.
# On 127.0.0.1: Redis clients at 9221 to 9223, the HTTP API at 9290, node metrics at 8221 to 8223, the console at 9300 and 9310.
# Only tables with a password are served.

x-pika: &pika
  image: pika:0.4.0
  # The image is built locally; see the Dockerfile.
  pull_policy: never
  restart: unless-stopped
  read_only: true
  tmpfs: ["/tmp:exec"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  secrets: [cluster-secret, metrics-token]
  stop_grace_period: 60s

x-manager: &manager
  <<: *pika
  depends_on: [etcd]
  healthcheck: &ready
    test: [CMD, /opt/pika/etc/docker/ready.sh, "9300"]
    interval: 5s
    timeout: 3s
    start_period: 20s

x-node: &node
  <<: *pika
  depends_on: [manager-1, manager-2, minio]
  environment:
    AWS_ACCESS_KEY_ID: pika
    AWS_SECRET_ACCESS_KEY: ${MINIO_PASSWORD:-pika-trial-secret}
    AWS_EC2_METADATA_DISABLED: "true"
  # The memory setting (1536mb by default) plus headroom.
  mem_limit: 1700m
  ulimits: {nofile: 100000}
  healthcheck:
    <<: *ready
    test: [CMD, /opt/pika/etc/docker/ready.sh, "8221", /run/secrets/metrics-token]

services:
  etcd:
    # One member is enough for a trial. Production needs three.
    image: quay.io/coreos/etcd:v3.5.21
    restart: unless-stopped
    command:
      - etcd
      - --data-dir=/etcd-data
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://etcd:2379
      - --auto-compaction-retention=1h
    volumes: ["etcd:/etcd-data"]

  minio:
    # Its port is not published.
    image: quay.io/minio/minio:RELEASE.2025-04-22T22-12-26Z
    restart: unless-stopped
    entrypoint: [sh, -c, "mkdir -p /data/pika && exec minio server /data"]
    environment:
      MINIO_ROOT_USER: pika
      MINIO_ROOT_PASSWORD: ${MINIO_PASSWORD:-pika-trial-secret}
      MINIO_UPDATE: "off"
    volumes: ["minio:/data"]

  manager-1:
    <<: *manager
    command:
      - server
      - manager
      - --set=dir=/data
      - --set=bind=0.0.0.0
      - --set=allow-plain-http=yes
      - --set=cluster-secret-file=/run/secrets/cluster-secret
      - --set=min-nodes=3
      - --set=provisioner=local
      - --set=provisioner-dir=/data/pool
      - --set=provisioner-command-file=/opt/pika/etc/docker/compute.command
      - --set=store=etcd
      - --set=etcd-endpoints=http://etcd:2379
      # The standby redirects browsers and the CLI here, so the host must be able to reach it.
      - --set=advertise-url=http://127.0.0.1:9300
    ports: ["127.0.0.1:9300:9300"]
    volumes: ["manager-1:/data"]

  manager-2:
    <<: *manager
    command:
      - server
      - manager
      - --set=dir=/data
      - --set=bind=0.0.0.0
      - --set=allow-plain-http=yes
      - --set=cluster-secret-file=/run/secrets/cluster-secret
      - --set=min-nodes=3
      - --set=provisioner=local
      - --set=provisioner-dir=/data/pool
      - --set=provisioner-command-file=/opt/pika/etc/docker/compute.command
      - --set=store=etcd
      - --set=etcd-endpoints=http://etcd:2379
      # The standby redirects browsers and the CLI here, so the host must be able to reach it.
      - --set=advertise-url=http://127.0.0.1:9310
    ports: ["127.0.0.1:9310:9300"]
    volumes: ["manager-2:/data"]

  node-1:
    <<: *node
    command:
      - server
      - node
      - --set=dir=/data
      - --set=bind=0.0.0.0
      - --set=peer-bind=0.0.0.0
      - --set=admin-bind=0.0.0.0
      - --set=admin-token-file=/run/secrets/metrics-token
      - --set=require-password=yes
      - --set=roles=data,wal,storage
      - --set=object-store=s3://pika
      - --set=s3-endpoint=http://minio:9000
      - --set=advertise-host=node-1
      - --set=manager=manager-1:9301,manager-2:9301
      - --set=cluster-secret-file=/run/secrets/cluster-secret
      - --set=http-port=9290
      - --set=announce-http-url=http://127.0.0.1:9290
    ports: ["127.0.0.1:9221:9221", "127.0.0.1:8221:8221", "127.0.0.1:9290:9290"]
    volumes: ["node-1:/data"]

  node-2:
    <<: *node
    command:
      - server
      - node
      - --set=dir=/data
      - --set=bind=0.0.0.0
      - --set=peer-bind=0.0.0.0
      - --set=admin-bind=0.0.0.0
      - --set=admin-token-file=/run/secrets/metrics-token
      - --set=require-password=yes
      - --set=roles=data,wal,storage
      - --set=object-store=s3://pika
      - --set=s3-endpoint=http://minio:9000
      - --set=advertise-host=node-2
      - --set=manager=manager-1:9301,manager-2:9301
      - --set=cluster-secret-file=/run/secrets/cluster-secret
    ports: ["127.0.0.1:9222:9221", "127.0.0.1:8222:8221"]
    volumes: ["node-2:/data"]

  node-3:
    <<: *node
    command:
      - server
      - node
      - --set=dir=/data
      - --set=bind=0.0.0.0
      - --set=peer-bind=0.0.0.0
      - --set=admin-bind=0.0.0.0
      - --set=admin-token-file=/run/secrets/metrics-token
      - --set=require-password=yes
      - --set=roles=data,wal,storage
      - --set=object-store=s3://pika
      - --set=s3-endpoint=http://minio:9000
      - --set=advertise-host=node-3
      - --set=manager=manager-1:9301,manager-2:9301
      - --set=cluster-secret-file=/run/secrets/cluster-secret
    ports: ["127.0.0.1:9223:9221", "127.0.0.1:8223:8221"]
    volumes: ["node-3:/data"]

secrets:
  cluster-secret:
    file: cluster.secret
  metrics-token:
    file: metrics.token

volumes:
  etcd:
  minio:
  manager-1:
  manager-2:
  node-1:
  node-2:
  node-3:
