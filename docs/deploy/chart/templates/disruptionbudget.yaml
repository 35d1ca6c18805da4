apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "kv-etcd.labels" . | nindent 4 }}
spec:
  # A share of the replicas, or a minimum of them, could be met without any voting member.
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "kv-etcd.selector" . | nindent 6 }}
