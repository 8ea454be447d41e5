# A cluster on Kubernetes: two managers on an etcd that is there already (http://etcd:2379, change it below), three nodes.
#   kubectl create secret generic pika-cluster --from-literal=secret="$(openssl rand -base64 32)"
#   kubectl apply -f etc/kubernetes/pika.yaml
#   kubectl exec pika-manager-0 -- cat /data/admin.token        (or pika-manager-1: whoever led first has it)
# Clients connect to the service pika:9221. Only tables with a password are served. Inside, tokens and data cross the network in the
# clear: keep others out by a NetworkPolicy, or encrypt between machines.

# Every process has a name of its own, by which the others find it, also before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: pika-manager
spec:
  clusterIP: None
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
  publishNotReadyAddresses: true
  selector: {app: pika-node}
  ports:
    - {name: redis, port: 9221}
    - {name: peer, port: 19221}
---
# For clients: any node answers for every key.
apiVersion: v1
kind: Service
metadata:
  name: pika
spec:
  selector: {app: pika-node}
  ports:
    - {name: redis, port: 9221}
---
# No Deployment: nodes name all managers, so these need names that stay. A node that is refused by one that stands by goes to the next.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pika-manager
spec:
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
          image: pika
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          args:
            - "@/opt/pika/jvm/pika-manager.options"
            - -cp
            - /opt/pika/lib/*
            - io.pika.manager.ManagerMain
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
          # Ready is who leads or stands by.
          readinessProbe:
            httpGet: {path: /ready, port: rest}
            periodSeconds: 5
          # It answers without etcd too, so a restart would mend nothing else.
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
        # RocksDB's library is unpacked there.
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
      # Two nodes on one machine would go together.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: pika-node}
      containers:
        - name: node
          image: pika
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          args:
            - "@/opt/pika/jvm/pika-node.options"
            # For memory=1536mb; see pika-node.service.
            - -Xmx688m
            - -XX:MaxDirectMemorySize=344m
            - "@/opt/pika/jvm/installed-node.options"
            - io.pika.node.NodeMain
            - --set=dir=/data
            - --set=memory=1536mb
            - --set=bind=0.0.0.0
            - --set=peer-bind=0.0.0.0
            - --set=require-password=yes
            - --set=advertise-host=$(POD).pika-node
            - --set=manager=pika-manager-0.pika-manager:9301,pika-manager-1.pika-manager:9301
            - --set=cluster-secret-file=/secrets/secret
          ports:
            - {name: redis, containerPort: 9221}
            - {name: peer, containerPort: 19221}
          # Metrics and health stay on loopback: beyond it they need admin-bind and admin-token-file.
          readinessProbe:
            exec:
              command: [bash, -c, "exec 3<>/dev/tcp/127.0.0.1/8221 && printf 'GET /ready HTTP/1.0\\r\\n\\r\\n' >&3 && head -1 <&3 | grep -q 200"]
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
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 20Gi}}
---
# Machines are emptied one after the other: slots with several replicas are led by another one meanwhile.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: pika-node
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: pika-node}
