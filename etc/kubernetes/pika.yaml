# Two managers and three nodes. Needs an existing etcd: set etcd-endpoints below. docs/kubernetes.md has the commands.
# Clients connect to the service pika:9221. Only tables with a password are served.
# Traffic is not encrypted: restrict it with a NetworkPolicy, or configure TLS (docs/security.md).

apiVersion: v1
kind: Service
metadata:
  name: pika-manager
spec:
  clusterIP: None
  # Pods must resolve each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app: pika-manager}
  ports:
    - {name: rest, port: 9300}
    - {name: rpc, port: 9301}
---
apiVersion: v1
kind: Service
metadata:
  name: pika-node
spec:
  clusterIP: None
  # Pods must resolve each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app: pika-node}
  ports:
    - {name: redis, port: 9221}
    - {name: peer, port: 19221}
    - {name: metrics, port: 8221}
---
apiVersion: v1
kind: Service
metadata:
  name: pika
spec:
  selector: {app: pika-node}
  ports:
    - {name: redis, port: 9221}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pika-manager
spec:
  # Nodes list every manager by name, so managers need stable names.
  serviceName: pika-manager
  replicas: 2
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: pika-manager}
  template:
    metadata:
      labels: {app: pika-manager}
    spec:
      terminationGracePeriodSeconds: 30
      securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: manager
          # Prefix it with your registry, or load it on every machine.
          image: pika:0.4.0
          imagePullPolicy: IfNotPresent
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          args:
            - server
            - manager
            - --set=dir=/data
            - --set=bind=0.0.0.0
            - --set=allow-plain-http=yes
            - --set=cluster-secret-file=/secrets/secret
            - --set=min-nodes=3
            - --set=store=etcd
            - --set=etcd-endpoints=http://etcd:2379
            - --set=advertise-url=http://$(POD).pika-manager:9300
          ports:
            - {name: rest, containerPort: 9300}
            - {name: rpc, containerPort: 9301}
          readinessProbe:
            # Both the leader and a standby are ready.
            httpGet: {path: /ready, port: rest}
            periodSeconds: 5
          # /health does not depend on etcd, so an etcd outage causes no restarts.
          livenessProbe:
            httpGet: {path: /health, port: rest}
            initialDelaySeconds: 30
            periodSeconds: 10
            failureThreshold: 6
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 512Mi}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: secrets
          secret: {secretName: pika-cluster, defaultMode: 0440}
        # Native libraries are unpacked here.
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pika-node
spec:
  serviceName: pika-node
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: pika-node}
  template:
    metadata:
      labels: {app: pika-node}
    spec:
      terminationGracePeriodSeconds: 60
      securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      # Nodes on one machine would fail together.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: pika-node}
      containers:
        - name: node
          # Prefix it with your registry, or load it on every machine.
          image: pika:0.4.0
          imagePullPolicy: IfNotPresent
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          args:
            - server
            - node
            - --set=dir=/data
            - --set=memory=1536mb
            - --set=bind=0.0.0.0
            - --set=peer-bind=0.0.0.0
            - --set=admin-bind=0.0.0.0
            - --set=admin-token-file=/secrets/metrics-token
            - --set=require-password=yes
            - --set=advertise-host=$(POD).pika-node
            - --set=manager=pika-manager-0.pika-manager:9301,pika-manager-1.pika-manager:9301
            - --set=cluster-secret-file=/secrets/secret
          ports:
            - {name: redis, containerPort: 9221}
            - {name: peer, containerPort: 19221}
            - {name: metrics, containerPort: 8221}
          readinessProbe:
            # /ready needs the token, which an httpGet probe cannot read from a secret.
            exec:
              command: [/opt/pika/etc/docker/ready.sh, "8221", /secrets/metrics-token]
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            requests: {cpu: 500m, memory: 1700Mi}
            limits: {memory: 1700Mi}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: secrets
          secret: {secretName: pika-cluster, defaultMode: 0440}
        # Native libraries are unpacked here.
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 20Gi}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: pika-node
spec:
  # Evict one node at a time, so that other replicas can lead its slots.
  maxUnavailable: 1
  selector:
    matchLabels: {app: pika-node}
