{{- if not (.Values.standalone).enabled }}
{{- range $role := list "manager" "gateway" "wal" "storage" "data" "compute" }}
{{- $context := dict "root" $ "role" $role }}
{{- /* A budget for a single compute pod would block node drains. */}}
{{- if or (eq $role "gateway") (index $.Values $role).replicas (and (eq $role "compute") (gt (int $.Values.compute.poolSize) 1)) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "pika.metadata" $context }}
spec:
  {{- if eq $role "compute" }}
  # Kubernetes supports maxUnavailable only for pods of a scalable workload.
  minAvailable: {{ sub $.Values.compute.poolSize 1 }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- else }}
  maxUnavailable: 1
  {{- end }}
  selector:
    matchLabels: {{ include "pika.labels" $context }}
{{- end }}
{{- end }}
{{- end }}
