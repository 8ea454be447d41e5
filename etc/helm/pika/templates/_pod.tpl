{{/* The pod of each role. These templates take (dict "root" $ "role" ROLE). */}}

{{- define "pika.labels" -}}
{app.kubernetes.io/name: pika, app.kubernetes.io/instance: {{ quote .root.Release.Name }}, app.kubernetes.io/component: {{ .role -}} }
{{- end }}

{{/* The role that has the clients, and its port. These take the root. */}}
{{- define "pika.clientRole" -}}
{{ (.Values.standalone).enabled | default false | ternary "standalone" "gateway" }}
{{- end }}

{{- define "pika.clientPort" -}}
{{ empty .Values.gateway.tlsSecret | ternary ((.Values.standalone).enabled | default false | ternary 9220 9221) 9222 }}
{{- end }}

{{- define "pika.metadata" -}}
metadata:
  name: {{ .root.Release.Name }}-{{ .role }}
  labels: {{ include "pika.labels" . }}
{{- end }}

{{- define "pika.pod" -}}
metadata:
  labels: {{ include "pika.labels" . }}
  {{- if has .role (list "gateway" "compute") }}
  annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "true"}
  {{- end }}
spec:
  {{- mergeOverwrite (include "pika.podSpec" . | fromYaml) ((index .root.Values .role).pod | default dict) | toYaml | nindent 2 }}
{{- end }}

{{- define "pika.podSpec" -}}
{{- $values := .root.Values }}
{{- $own := index $values .role }}
{{- $usesObjects := has .role (list "storage" "data" "standalone") }}
{{- $secrets := deepCopy ($own.mounts | default dict) }}
{{- if eq .role "compute" }}
{{- with ($values.clusterTls).computeSecret }}{{ $_ := set $secrets "/secrets/cluster-tls" . }}{{ end }}
{{- with $own.metricsSecret }}{{ $_ := set $secrets "/secrets/metrics" . }}{{ end }}
{{- else if ne .role "standalone" }}
{{- $_ := set $secrets "/secrets/cluster" $values.clusterSecret }}
{{- with ($values.clusterTls).secret }}{{ $_ := set $secrets "/secrets/cluster-tls" . }}{{ end }}
{{- end }}
{{- with and $usesObjects $values.objectStore.caSecret }}{{ $_ := set $secrets "/secrets/s3" . }}{{ end }}
{{- with $own.masterKeySecret }}{{ $_ := set $secrets "/secrets/encryption" . }}{{ end }}
{{- with and (eq .role (include "pika.clientRole" .root)) $values.gateway.tlsSecret }}{{ $_ := set $secrets "/secrets/tls" . }}{{ end }}
serviceAccountName: {{ .root.Release.Name }}-{{ eq .role "manager" | ternary "manager" ($usesObjects | ternary "storage" "node") }}
automountServiceAccountToken: {{ eq .role "manager" }}
enableServiceLinks: false
imagePullSecrets: {{ toJson $values.image.pullSecrets }}
# Longer than shutdown-timeout, so that a node can hand over its work.
terminationGracePeriodSeconds: {{ eq .role "compute" | ternary 100 60 }}
securityContext:
  runAsNonRoot: true
  {{- if ne (toString $values.fixedUser) "false" }}
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- if and (eq .role "wal") (not $own.allowSameMachine) }}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels: {{ include "pika.labels" . }}
{{- end }}
{{- $consoleTls := and (eq .role "standalone") $values.gateway.tlsSecret }}
{{- if $consoleTls }}
# The console has the clients' certificate, so the CLI in this pod calls it by that name.
hostAliases: [{ip: 127.0.0.1, hostnames: [{{ include "pika.announcedHost" .root | quote }}]}]
{{- end }}
topologySpreadConstraints:
  {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
  - topologyKey: {{ . }}
    maxSkew: 1
    whenUnsatisfiable: {{ and (has $.role (list "wal" "data")) (hasSuffix "hostname" .) | ternary "DoNotSchedule" "ScheduleAnyway" }}
    nodeTaintsPolicy: Honor
    labelSelector:
      matchLabels: {{ include "pika.labels" $ }}
  {{- end }}
containers:
  - name: {{ .role }}
    image: {{ printf "%s:%s" $values.image.repository ($values.image.tag | default .root.Chart.AppVersion) | quote }}
    imagePullPolicy: {{ $values.image.pullPolicy }}
    args:
      {{- include "pika.args" . | nindent 6 }}
    env:
      - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
      - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
      - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
      {{- if $consoleTls }}
      - {name: PIKA_MANAGER, value: {{ printf "https://%s:9300" (include "pika.announcedHost" .root) | quote }}}
      - {name: PIKA_CA_FILE, value: /secrets/tls/tls.crt}
      {{- end }}
      {{- if eq .role "wal" }}
      # Empty unless Kubernetes copies the label from the node.
      - {name: ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
      {{- end }}
    {{- if and $usesObjects $values.objectStore.credentialsSecret }}
    envFrom:
      - secretRef: {name: {{ quote $values.objectStore.credentialsSecret }}}
    {{- end }}
    {{- include "pika.portsAndProbes" . | nindent 4 }}
    terminationMessagePolicy: FallbackToLogsOnError
    resources: {{ toJson $own.resources }}
    securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
    volumeMounts:
      - {name: data, mountPath: /data}
      - {name: tmp, mountPath: /tmp}
      {{- range $index, $path := keys $secrets | sortAlpha }}
      - {name: secret-{{ $index }}, mountPath: {{ quote $path }}, readOnly: true}
      {{- end }}
      {{- if eq .role "compute" }}
      - {name: ticket, mountPath: /secrets/ticket, readOnly: true}
      {{- else if and $usesObjects $values.objectStore.claim }}
      - {name: objects, mountPath: /objects}
      {{- end }}
volumes:
  # Native libraries are unpacked here.
  - {name: tmp, emptyDir: {}}
  {{- if not $own.disk }}
  - {name: data, emptyDir: {}}
  {{- end }}
  {{- range $index, $path := keys $secrets | sortAlpha }}
  - {name: secret-{{ $index }}, secret: {secretName: {{ get $secrets $path | quote }}, defaultMode: 0440}}
  {{- end }}
  {{- if eq .role "compute" }}
  - {name: ticket, secret: {secretName: set-by-the-manager, defaultMode: 0440}}
  {{- else if and $usesObjects $values.objectStore.claim }}
  - {name: objects, persistentVolumeClaim: {claimName: {{ quote $values.objectStore.claim }}}}
  {{- end }}
{{- end }}

{{- define "pika.portsAndProbes" -}}
{{- if eq .role "manager" }}
ports:
  - {name: rest, containerPort: 9300}
  - {name: rpc, containerPort: 9301}
readinessProbe: {httpGet: {path: /ready, port: rest}, periodSeconds: 5, timeoutSeconds: 3}
startupProbe: {httpGet: {path: /health, port: rest}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 150}
livenessProbe: {httpGet: {path: /health, port: rest}, timeoutSeconds: 3, failureThreshold: 6}
{{- else if eq .role "standalone" }}
ports:
  - {name: redis, containerPort: {{ include "pika.clientPort" .root }}}
  - {name: rest, containerPort: 9300}
readinessProbe: {exec: {command: [/opt/pika/etc/docker/ready.sh, "8220"]}, periodSeconds: 5, timeoutSeconds: 3}
{{- else }}
{{- $token := eq .role "compute" | ternary (empty .root.Values.compute.metricsSecret | ternary "" "metrics") "cluster" }}
ports:
  - {name: peer, containerPort: 19221}
  {{- if $token }}
  - {name: metrics, containerPort: 8221}
  {{- end }}
  {{- if eq .role "gateway" }}
  - {name: redis, containerPort: {{ include "pika.clientPort" .root }}}
  {{- end }}
readinessProbe:
  exec:
    command: [/opt/pika/etc/docker/ready.sh, "8221"{{ with $token }}, /secrets/{{ . }}/metrics-token{{ end }}]
  periodSeconds: 5
  timeoutSeconds: 3
{{- end }}
{{- end }}
