# docs/kubernetes.md explains the installation. Besides the values below, each role takes:
#   settings  any setting from docs/settings.md
#   pod       more fields of the pod spec, such as nodeSelector, tolerations or runtimeClassName
#   mounts    Secrets to mount, as {directory: secret name}

image:
  # Built from etc/docker/Dockerfile. The tag defaults to the chart's appVersion.
  repository: pika
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# An existing Secret with the keys secret and metrics-token.
clusterSecret: pika-cluster
clusterDomain: cluster.local

# Set either url or claim.
objectStore:
  # s3://bucket/prefix
  url: ""
  endpoint: ""
  region: ""
  # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or annotations that give the storage and data pods a workload identity.
  credentialsSecret: ""
  serviceAccountAnnotations: {}
  # An existing ReadWriteMany PersistentVolumeClaim.
  claim: ""

manager:
  # More than one needs etcdEndpoints.
  replicas: 1
  etcdEndpoints: []
  # A Secret with the key master-key. Turns on encryption of the WAL and the object store.
  masterKeySecret: ""
  disk: {size: 2Gi, storageClass: ""}
  resources:
    requests: {cpu: 200m, memory: 640Mi}
    limits: {memory: 640Mi}

gateway:
  # The manager scales between these. maxReplicas 0 leaves the number to you or to another autoscaler.
  minReplicas: 2
  maxReplicas: 8
  # A kubernetes.io/tls Secret with a PKCS #8 key. The Service then accepts TLS only.
  tlsSecret: ""
  service: {type: ClusterIP, port: 6379, annotations: {}}
  # Keep each role's memory setting about 10% below its limit.
  settings: {memory: 896mb}
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}

compute:
  # Idle pods, and the limit for idle and active ones together.
  poolSize: 2
  maxPods: 16
  # With a CPU limit, also set host-units to the capacity units of a whole Kubernetes node.
  settings: {memory: 896mb}
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 1Gi, ephemeral-storage: 4Gi}

wal:
  replicas: 3
  disk: {size: 20Gi, storageClass: ""}
  settings: {memory: 1536mb}
  resources:
    requests: {cpu: 500m, memory: 1700Mi}
    limits: {memory: 1700Mi}

storage:
  replicas: 2
  disk: {size: 10Gi, storageClass: ""}
  settings: {memory: 1536mb}
  resources:
    requests: {cpu: 500m, memory: 1700Mi}
    limits: {memory: 1700Mi}

# Nodes for classic tables.
data:
  replicas: 0
  disk: {size: 20Gi, storageClass: ""}
  settings: {memory: 1536mb}
  resources:
    requests: {cpu: 500m, memory: 1700Mi}
    limits: {memory: 1700Mi}

# The lists hold NetworkPolicy peers.
networkPolicy:
  enabled: true
  # Who may connect to gateways. Empty: anyone.
  clients: []
  # Who may reach the REST API, the console and the metrics. Empty: only kubectl port-forward.
  operators: []
  # The name servers of compute pods. Add an ipBlock for a node-local DNS cache.
  dns:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: kube-system}
