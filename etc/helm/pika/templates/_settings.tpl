{{/* The settings of each role as YAML. These templates take (dict "root" $ "role" ROLE). */}}

{{- define "pika.domain" -}}
{{ .root.Release.Name }}-{{ .role }}.{{ .root.Release.Namespace }}.svc.{{ .root.Values.clusterDomain }}
{{- end }}

{{- define "pika.settings.clusterTls" -}}
{{- if (.root.Values.clusterTls).secret }}
cluster-cert-file: /secrets/cluster-tls/tls.crt
cluster-key-file: /secrets/cluster-tls/tls.key
cluster-ca-file: /secrets/cluster-tls/ca.crt
{{- end }}
{{- end }}

{{- define "pika.settings.objects" -}}
{{- with .root.Values.objectStore }}
{{- if or .url .claim }}
object-store: {{ .url | default "/objects/pika" | quote }}
{{- end }}
s3-endpoint: {{ quote .endpoint }}
s3-region: {{ quote .region }}
{{- if .caSecret }}
s3-ca-file: /secrets/s3/ca.crt
{{- end }}
{{- end }}
{{- end }}

{{- define "pika.announcedHost" -}}
{{ (.Values.gateway.announce).host | default (printf "%s.%s.svc" .Release.Name .Release.Namespace) }}
{{- end }}

{{- define "pika.settings.clients" -}}
{{- $gateway := .root.Values.gateway }}
announce-host: {{ include "pika.announcedHost" .root | quote }}
announce-{{ if $gateway.tlsSecret }}tls-{{ end }}port: {{ ($gateway.announce).port | default $gateway.service.port }}
{{- if $gateway.tlsSecret }}
tls-port: 9222
tls-cert-file: /secrets/tls/tls.crt
tls-key-file: /secrets/tls/tls.key
{{- end }}
{{- $http := ($gateway.http).port }}
http-port: {{ if and $http (not $gateway.tlsSecret) }}9290{{ else }}0{{ end }}
{{- if $http }}
{{- $scheme := empty $gateway.tlsSecret | ternary "http" "https" }}
announce-http-url: {{ $gateway.http.url | default (printf "%s://%s:%d" $scheme (include "pika.announcedHost" .root) (int $http)) | quote }}
{{- if $gateway.tlsSecret }}
https-port: 9290
{{- end }}
{{- end }}
{{- end }}

{{- define "pika.settings.standalone" -}}
dir: /data/standalone
bind: 0.0.0.0
advertise-host: {{ .root.Release.Name }}.{{ .root.Release.Namespace }}.svc
require-password: true
allow-plain-http: true
{{- include "pika.settings.objects" . }}
{{- include "pika.settings.clients" . }}
{{- end }}

{{- define "pika.settings.manager" -}}
{{- $values := .root.Values }}
dir: /data/manager
bind: 0.0.0.0
port: 9300
rpc-port: 9301
allow-plain-http: true
advertise-url: http://$(POD_NAME).{{ include "pika.domain" . }}:9300
cluster-secret-file: /secrets/cluster/secret
min-nodes: {{ max 1 (min 3 $values.data.replicas) }}
{{- with $values.manager.etcdEndpoints }}
store: etcd
etcd-endpoints: {{ join "," . | quote }}
{{- end }}
{{- if $values.manager.masterKeySecret }}
master-key-file: /secrets/encryption/master-key
{{- end }}
{{- if $values.wal.allowSameMachine }}
wal-allow-same-machine: true
{{- end }}
{{- include "pika.settings.clusterTls" . }}
provisioner: kubernetes
kubernetes-url: https://kubernetes.default.svc
kubernetes-token-file: /var/run/secrets/kubernetes.io/serviceaccount/token
kubernetes-ca-file: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
kubernetes-namespace: {{ quote .root.Release.Namespace }}
kubernetes-release: {{ quote .root.Release.Name }}
pool-size: {{ $values.compute.poolSize }}
max-compute-nodes: {{ $values.compute.maxPods }}
min-gateways: {{ $values.gateway.minReplicas }}
max-gateways: {{ $values.gateway.maxReplicas }}
{{- end }}

{{- define "pika.settings.node" -}}
{{- $values := .root.Values }}
{{- $managers := list }}
{{- range until (int $values.manager.replicas) }}
{{- $domain := include "pika.domain" (dict "root" $.root "role" "manager") }}
{{- $managers = append $managers (printf "%s-manager-%d.%s:9301" $.root.Release.Name . $domain) }}
{{- end }}
roles: {{ .role }}
name: $(POD_NAME)
host-label: $(NODE_NAME)
{{- if eq .role "wal" }}
zone: $(ZONE)
{{- end }}
{{- include "pika.settings.clusterTls" . }}
# A subdirectory, because a new volume may contain lost+found.
dir: /data/node
manager: {{ join "," $managers }}
bind: {{ has .role (list "gateway" "data") | ternary "0.0.0.0" "127.0.0.1" }}
port: 9221
require-password: true
peer-bind: 0.0.0.0
peer-port: 19221
admin-port: 8221
{{- if has .role (list "gateway" "compute") }}
# These pods serve at once, while DNS caches could still deny their names.
advertise-host: $(POD_IP)
{{- else }}
advertise-host: $(POD_NAME).{{ include "pika.domain" . }}
service-port: 29221
raft-port: 28221
{{- end }}
{{- if eq .role "compute" }}
compute-ticket-file: /secrets/ticket/ticket
# An evicted pod serves until its successor has started.
shutdown-timeout: 90s
{{- if $values.compute.metricsSecret }}
admin-bind: 0.0.0.0
admin-token-file: /secrets/metrics/metrics-token
{{- else }}
admin-bind: 127.0.0.1
{{- end }}
{{- else }}
cluster-secret-file: /secrets/cluster/secret
admin-bind: 0.0.0.0
admin-token-file: /secrets/cluster/metrics-token
{{- end }}
{{- if has .role (list "storage" "data") }}
{{- include "pika.settings.objects" . }}
{{- end }}
{{- if eq .role "gateway" }}
# Keeps accepting connections until the Service has stopped sending them.
shutdown-delay: 5s
{{- include "pika.settings.clients" . }}
{{- end }}
{{- end }}

{{- define "pika.args" -}}
{{- $program := has .role (list "manager" "standalone") | ternary .role "node" }}
{{- $settings := include (print "pika.settings." $program) . | fromYaml }}
{{- range $name, $value := (index .root.Values .role).settings }}
{{- $_ := set $settings $name $value }}
{{- end -}}
- server
- {{ $program }}
{{- range $name, $value := $settings }}
{{- /* toJson keeps a large number from becoming 1e+06. */}}
- {{ printf "--set=%s=%s" $name (kindIs "string" $value | ternary $value (toJson $value)) | quote }}
{{- end }}
{{- end }}
