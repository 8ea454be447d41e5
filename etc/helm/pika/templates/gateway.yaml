{{- $context := dict "root" $ "role" (include "pika.clientRole" $) }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "pika.labels" $context }}
  annotations: {{ toJson .Values.gateway.service.annotations }}
spec:
  type: {{ .Values.gateway.service.type }}
  {{- if ne .Values.gateway.service.type "ClusterIP" }}
  externalTrafficPolicy: {{ .Values.gateway.service.externalTrafficPolicy | default "Local" }}
  {{- end }}
  selector: {{ include "pika.labels" $context }}
  ports:
    - {name: redis, port: {{ .Values.gateway.service.port }}, targetPort: redis}
    {{- with (.Values.gateway.http).port }}
    - {name: http, port: {{ . }}, targetPort: 9290}
    {{- end }}
{{- if not (.Values.standalone).enabled }}
---
apiVersion: apps/v1
kind: Deployment
{{ include "pika.metadata" $context }}
spec:
  # The manager sets replicas. A value here would reset it at every upgrade.
  # The old pod's clients all log in at once, so the new one first finishes its start.
  minReadySeconds: {{ add (.Values.minReadySeconds | default 0) 10 }}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {{ include "pika.labels" $context }}
  template:
    {{- include "pika.pod" $context | nindent 4 }}
{{- end }}
