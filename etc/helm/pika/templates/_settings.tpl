{{/* The settings of each role as YAML. These templates take (dict "root" $ "role" ROLE). */}}

{{- define "pika.domain" -}}
{{ .root.Release.Name }}-{{ .role }}.{{ .root.Release.Namespace }}.svc.{{ .root.Values.clusterDomain }}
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
admin-bind: 127.0.0.1
{{- else }}
cluster-secret-file: /secrets/cluster/secret
admin-bind: 0.0.0.0
admin-token-file: /secrets/cluster/metrics-token
{{- end }}
{{- if has .role (list "storage" "data") }}
object-store: {{ $values.objectStore.url | default "/objects/pika" | quote }}
s3-endpoint: {{ quote $values.objectStore.endpoint }}
s3-region: {{ quote $values.objectStore.region }}
{{- end }}
{{- if and (eq .role "gateway") $values.gateway.tlsSecret }}
tls-port: 9222
tls-cert-file: /secrets/tls/tls.crt
tls-key-file: /secrets/tls/tls.key
{{- end }}
{{- end }}

{{- define "pika.args" -}}
{{- $program := eq .role "manager" | ternary "manager" "node" }}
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
