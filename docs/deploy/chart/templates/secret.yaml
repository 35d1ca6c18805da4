{{- $name := printf "%s-peers" .Release.Name }}
{{- /* It is kept while it is the previous secret. */}}
{{- if or (not (or .Values.peers.secret .Values.peers.certificates)) (eq .Values.peers.previousSecret $name) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels:
    {{- include "kv-etcd.labels" . | nindent 4 }}
data:
  {{- /* With a new secret, a restarted pod would not be accepted by the others. */}}
  secret: {{ lookup "v1" "Secret" .Release.Namespace $name | dig "data" "secret" (randAlphaNum 48 | b64enc) }}
{{- end }}
