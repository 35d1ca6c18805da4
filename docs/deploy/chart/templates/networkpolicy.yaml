{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "kv-etcd.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "kv-etcd.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
  - ports:
    - port: 2380
    from:
    - podSelector:
        matchLabels:
          {{- include "kv-etcd.selector" . | nindent 10 }}
  - ports:
    - port: 2379
    from:
    - podSelector:
        matchLabels:
          {{ .Release.Name }}-client: "true"
    {{- with .Values.networkPolicy.clients }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .Values.networkPolicy.monitoring }}
  - ports:
    - port: 2381
    from:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
