{{- define "kv-etcd.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "kv-etcd.labels" -}}
{{ include "kv-etcd.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "kv-etcd.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "kv-etcd.clientScheme" -}}
{{ if .Values.clients.certificates }}https{{ else }}http{{ end }}
{{- end }}

{{- define "kv-etcd.check" -}}
{{- $replicas := int .Values.replicas }}
{{- if lt $replicas (int .Values.size) }}
{{- fail "replicas must be at least size" }}
{{- end }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $voters := int (dig "metadata" "annotations" "kv-cluster-size" "0" $running) }}
{{- if lt $replicas $voters }}
{{- fail (printf "%d pods vote. Lower size first, and replicas when that is rolled out" $voters) }}
{{- end }}
{{- $member := printf "^%s-[0-8]$" (regexQuoteMeta .Release.Name) }}
{{- if and .Values.forceNewCluster (not (regexMatch $member .Values.forceNewCluster)) }}
{{- fail (printf "forceNewCluster must be the name of a pod that has voted, such as %s-0" .Release.Name) }}
{{- end }}
{{- if ne (empty .Values.restore.file) (empty .Values.restore.volume) }}
{{- fail "restore.file and restore.volume must be set together" }}
{{- end }}
{{- with .Values.backup }}
{{- if and (not .location) (or .credentials .keys .volume (ne .restore "never")) }}
{{- fail "the other values of backup require backup.location" }}
{{- end }}
{{- if and .location (not (regexMatch (ternary "^s3://" "^file:/var/lib/backups(/|$)" (empty .volume)) .location)) }}
{{- fail "backup.location must be s3://bucket/prefix, or file:/var/lib/backups together with backup.volume" }}
{{- end }}
{{- end }}
{{- if hasKey .Values.storage "persistent" }}
{{- fail `storage.persistent is not supported, since each member needs a persistent volume. Remove the value.
Without volumes, keep the store in a database, see docs/operate/deployment.md` }}
{{- end }}
{{- if eq .Values.clients.serviceType "LoadBalancer" }}
{{- if not .Values.clients.certificates }}
{{- fail "clients.serviceType=LoadBalancer requires clients.certificates" }}
{{- end }}
{{- if and .Values.networkPolicy.enabled (not .Values.networkPolicy.clients) }}
{{- fail "clients.serviceType=LoadBalancer requires an ipBlock with the clients' addresses in networkPolicy.clients" }}
{{- end }}
{{- end }}
{{- if and .Values.peers.certificates (or .Values.peers.secret .Values.peers.previousSecret) }}
{{- fail "peers.certificates cannot be combined with peers.secret or peers.previousSecret" }}
{{- end }}
{{- if and .Values.peers.certificates (eq .Values.peers.certificates .Values.clients.certificates)
  .Values.clients.requireCertificates }}
{{- fail "peers.certificates needs a CA of its own, or the certificate of any client would be that of a member" }}
{{- end }}
{{- if and .Values.clients.requireCertificates (not .Values.clients.certificates) }}
{{- fail "clients.requireCertificates requires clients.certificates" }}
{{- end }}
{{- end }}
