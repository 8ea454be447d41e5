{{- range $role := (.Values.standalone).enabled | default false | ternary (list "standalone") (list "manager" "wal" "storage" "data") }}
{{- $own := index $.Values $role }}
{{- $context := dict "root" $ "role" $role }}
{{- $replicas := eq $role "standalone" | ternary 1 $own.replicas }}
{{- if $replicas }}
---
apiVersion: v1
kind: Service
{{ include "pika.metadata" $context }}
spec:
  clusterIP: None
  # Pods must resolve each other before they are ready.
  publishNotReadyAddresses: true
  selector: {{ include "pika.labels" $context }}
  ports:
    {{- if has $role (list "manager" "standalone") }}
    - {name: rest, port: 9300}
    {{- else }}
    - {name: metrics, port: 8221}
    {{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
{{ include "pika.metadata" $context }}
spec:
  serviceName: {{ $.Release.Name }}-{{ $role }}
  replicas: {{ $replicas }}
  podManagementPolicy: Parallel
  minReadySeconds: {{ $.Values.minReadySeconds | default 0 }}
  selector:
    matchLabels: {{ include "pika.labels" $context }}
  template:
    {{- include "pika.pod" $context | nindent 4 }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $own.disk.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote $own.disk.size }}}
{{- end }}
{{- end }}
