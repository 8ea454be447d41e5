{{- if not (.Values.standalone).enabled }}
{{- $context := dict "root" $ "role" "compute" }}
# The manager creates compute pods from this template. It owns them, so deleting it deletes them.
apiVersion: v1
kind: PodTemplate
{{ include "pika.metadata" $context }}
template:
  {{- include "pika.pod" $context | nindent 2 }}
{{- end }}
