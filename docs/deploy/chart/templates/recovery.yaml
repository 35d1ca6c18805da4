# A container reads this at each start. A change of the StatefulSet would need a new pod, which has a new emptyDir.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-recovery
  labels:
    {{- include "kv-etcd.labels" . | nindent 4 }}
data:
  ETCD_FORCE_NEW_CLUSTER: {{ quote .Values.forceNewCluster }}
  ETCD_DISCARD_HISTORY: {{ quote .Values.discardHistory }}
