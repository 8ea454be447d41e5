# The chart's production form, with requests that fit two cores. node.sh runs the etcd and MinIO, and secrets.sh creates the Secrets.
image: {tag: first}
clusterTls: {secret: cluster-tls, computeSecret: compute-tls}
objectStore: {url: "s3://pika/data", endpoint: "https://10.244.0.1:9000", caSecret: s3-ca, credentialsSecret: s3}
manager:
  replicas: 3
  etcdEndpoints: ["http://10.244.0.1:12379"]
  masterKeySecret: keys
  resources: &small
    requests: {cpu: 100m}
gateway: {tlsSecret: clients, resources: *small}
compute: {metricsSecret: compute-metrics, resources: *small}
wal: {allowSameMachine: true, resources: *small}
storage: {resources: *small}
