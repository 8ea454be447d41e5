{{- if .Values.networkPolicy.enabled }}
{{- $compute := dict "root" $ "role" "compute" }}
{{- $gateway := dict "root" $ "role" (include "pika.clientRole" $) }}
{{- $roles := dict "key" "app.kubernetes.io/component" "operator" "In" "values" (list "manager" "gateway" "wal" "storage" "data" "standalone") }}
{{- $trusted := dict "matchLabels" (dict "app.kubernetes.io/instance" .Release.Name) "matchExpressions" (list $roles) | toJson }}
{{- $computePorts := "[{port: 9301}, {port: 19221}, {port: 29221}]" }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "pika.metadata" (dict "root" $ "role" "trusted") }}
spec:
  podSelector: {{ $trusted }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {{ $trusted }}
    - from:
        - podSelector:
            matchLabels: {{ include "pika.labels" $compute }}
      ports: {{ $computePorts }}
    {{- with .Values.networkPolicy.operators }}
    - from: {{ toJson . }}
      ports: [{port: 9300}, {port: 8221}]
    {{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "pika.metadata" $gateway }}
spec:
  podSelector:
    matchLabels: {{ include "pika.labels" $gateway }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: {{ include "pika.clientPort" $ }}}{{ if (.Values.gateway.http).port }}, {port: 9290}{{ end }}]
      {{- with .Values.networkPolicy.clients }}
      from: {{ toJson . }}
      {{- end }}
---
# Compute pods run tenants' scripts. They reach only DNS and the RPC, peer and service ports of trusted pods.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "pika.metadata" $compute }}
spec:
  podSelector:
    matchLabels: {{ include "pika.labels" $compute }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {{ $trusted }}
      ports: [{port: 19221}]
    {{- with and .Values.compute.metricsSecret .Values.networkPolicy.operators }}
    - from: {{ toJson . }}
      ports: [{port: 8221}]
    {{- end }}
  egress:
    - to:
        - podSelector: {{ $trusted }}
      ports: {{ $computePorts }}
    - to: {{ toJson .Values.networkPolicy.dns }}
      ports:
        {{- range .Values.networkPolicy.dnsPorts | default (list 53) }}
        - {port: {{ . }}, protocol: UDP}
        - {port: {{ . }}, protocol: TCP}
        {{- end }}
{{- end }}
