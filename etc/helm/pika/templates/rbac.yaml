{{- $manager := dict "root" $ "role" "manager" }}
{{- range $role := (.Values.standalone).enabled | default false | ternary (list "storage") (list "manager" "storage" "node") }}
---
apiVersion: v1
kind: ServiceAccount
{{ include "pika.metadata" (dict "root" $ "role" $role) }}
  {{- if eq $role "storage" }}
  annotations: {{ toJson $.Values.objectStore.serviceAccountAnnotations }}
  {{- end }}
{{- end }}
{{- if not (.Values.standalone).enabled }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "pika.metadata" $manager }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [""], resources: [podtemplates], resourceNames: [{{ .Release.Name }}-compute], verbs: [get]}
  # Reads the passwords of tenants and tables, and creates tickets.
  - {apiGroups: [""], resources: [secrets], verbs: [get, create]}
  - {apiGroups: [apps], resources: [deployments/scale], resourceNames: [{{ .Release.Name }}-gateway], verbs: [get, update]}
  - {apiGroups: [pika.io], resources: [tenants, tables], verbs: [get, list, watch, update]}
  - {apiGroups: [pika.io], resources: [tenants/status, tables/status], verbs: [update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "pika.metadata" $manager }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}-manager}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-manager, namespace: {{ quote .Release.Namespace }}}
{{- end }}
