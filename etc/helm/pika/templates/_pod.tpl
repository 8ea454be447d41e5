{{/* The pod of each role. These templates take (dict "root" $ "role" ROLE). */}}

{{- define "pika.labels" -}}
{app.kubernetes.io/name: pika, app.kubernetes.io/instance: {{ quote .root.Release.Name }}, app.kubernetes.io/component: {{ .role -}} }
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
{{- $usesObjects := has .role (list "storage" "data") }}
{{- $secrets := deepCopy ($own.mounts | default dict) }}
{{- if ne .role "compute" }}{{ $_ := set $secrets "/secrets/cluster" $values.clusterSecret }}{{ end }}
{{- with $own.masterKeySecret }}{{ $_ := set $secrets "/secrets/encryption" . }}{{ end }}
{{- with $own.tlsSecret }}{{ $_ := set $secrets "/secrets/tls" . }}{{ end }}
serviceAccountName: {{ .root.Release.Name }}-{{ eq .role "manager" | ternary "manager" ($usesObjects | ternary "storage" "node") }}
automountServiceAccountToken: {{ eq .role "manager" }}
enableServiceLinks: false
imagePullSecrets: {{ toJson $values.image.pullSecrets }}
# Longer than shutdown-timeout, so that a node can hand over its work.
terminationGracePeriodSeconds: 60
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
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
{{- else }}
ports:
  - {name: peer, containerPort: 19221}
  {{- if ne .role "compute" }}
  - {name: metrics, containerPort: 8221}
  {{- end }}
  {{- if eq .role "gateway" }}
  - {name: redis, containerPort: {{ empty .root.Values.gateway.tlsSecret | ternary 9221 9222 }}}
# Keeps accepting connections until the Service has stopped sending them.
lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
  {{- end }}
readinessProbe:
  exec:
    command: [/opt/pika/etc/docker/ready.sh, "8221"{{ if ne .role "compute" }}, /secrets/cluster/metrics-token{{ end }}]
  periodSeconds: 5
  timeoutSeconds: 3
{{- end }}
{{- end }}
