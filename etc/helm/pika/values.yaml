# docs/kubernetes.md explains the installation. Besides the values below, each role takes:
#   settings  any setting from docs/generated/settings.md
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

# Pods run as user and group 10001. Set false on OpenShift, which assigns its own.
fixedUser: true

# Seconds that a restarted pod must stay ready before the next of its role restarts. Use 35 if the cluster's DNS caches its own names.
minReadySeconds: 5

# Mutual TLS between the pods. Each Secret has tls.crt, tls.key (PKCS #8) and ca.crt; docs/kubernetes.md lists the names that they need.
clusterTls:
  secret: ""
  # For the compute pods, which must not be able to pass for a manager, WAL or storage server.
  computeSecret: ""

# One pod with a volume instead of a cluster. Of the roles' values, only gateway.service, tlsSecret and announce apply.
standalone:
  enabled: false
  disk: {size: 20Gi, storageClass: ""}
  settings: {memory: 1536mb}
  resources:
    requests: {cpu: 500m, memory: 1700Mi}
    limits: {memory: 1700Mi}

# Set either url or claim. A standalone server can also keep the objects on its volume.
objectStore:
  # s3://bucket/prefix
  url: ""
  endpoint: ""
  region: ""
  # A Secret with ca.crt, if a private CA has signed the endpoint's certificate.
  caSecret: ""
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
  # externalTrafficPolicy Cluster hides the clients' addresses from allow lists and login limits, unless the balancer sends the PROXY protocol.
  service: {type: ClusterIP, port: 6379, annotations: {}, externalTrafficPolicy: Local}
  # The address that cluster-mode clients are told to use. Default: the Service's.
  announce: {host: "", port: 0}
  # The Service's port for the HTTP API; 0 turns it off. Set url if clients come through an Ingress.
  http: {port: 0, url: ""}
  # Keep each role's memory setting about 10% below its limit.
  settings: {memory: 896mb}
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}

compute:
  # Idle pods, and the limit for idle and active ones together.
  poolSize: 2
  maxPods: 16
  # A Secret with the key metrics-token, which must differ from the cluster's. Opens the pods' metrics port.
  metricsSecret: ""
  # With a CPU limit, also set host-units to the capacity units of a whole Kubernetes node.
  settings: {memory: 896mb}
  resources:
    requests: {cpu: 250m, memory: 1Gi, ephemeral-storage: 128Mi}
    limits: {memory: 1Gi, ephemeral-storage: 4Gi}

wal:
  replicas: 3
  # Lets WAL pods share a machine, whose failure can then lose acknowledged writes. For trials.
  allowSameMachine: false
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
  dnsPorts: [53]
