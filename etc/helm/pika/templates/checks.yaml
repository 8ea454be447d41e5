{{- if not (regexMatch "^[a-z][-a-z0-9]{0,35}$" .Release.Name) }}
{{- fail "the release name must start with a letter and have at most 36 letters, digits and hyphens" }}
{{- end }}
{{- if or (and .Values.objectStore.url .Values.objectStore.claim) (not (or .Values.objectStore.url .Values.objectStore.claim (.Values.standalone).enabled)) }}
{{- fail "set either objectStore.url or objectStore.claim" }}
{{- end }}
{{- if and (gt (int .Values.manager.replicas) 1) (empty .Values.manager.etcdEndpoints) }}
{{- fail "more than one manager needs manager.etcdEndpoints" }}
{{- end }}
{{- if and (lt (int .Values.wal.replicas) 3) (ne (dig "settings" "wal-mode" "raft" .Values.manager) "block") }}
{{- fail "wal.replicas must be at least 3, unless manager.settings.wal-mode is block" }}
{{- end }}
{{- if and .Values.gateway.maxReplicas (lt (int .Values.gateway.maxReplicas) (int .Values.gateway.minReplicas)) }}
{{- fail "gateway.maxReplicas must be 0 or at least gateway.minReplicas" }}
{{- end }}
{{- with .Values.clusterTls }}
{{- if and (or .secret .computeSecret) (or (not .secret) (not .computeSecret) (eq .secret .computeSecret)) }}
{{- fail "mutual TLS needs clusterTls.secret and a different clusterTls.computeSecret" }}
{{- end }}
{{- end }}
{{- if eq (.Values.compute.metricsSecret | default "") .Values.clusterSecret }}
{{- fail "compute.metricsSecret must not be the cluster's Secret, because compute pods are not trusted" }}
{{- end }}
