apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "kv-etcd.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Members are ready when they have found each other.
  publishNotReadyAddresses: true
  selector:
    {{- include "kv-etcd.selector" . | nindent 4 }}
  ports:
  - name: peers
    port: 2380
  - name: metrics
    port: 2381
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-client
  labels:
    {{- include "kv-etcd.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.clients.serviceAnnotations }}
spec:
  type: {{ .Values.clients.serviceType }}
  {{- if eq .Values.clients.serviceType "LoadBalancer" }}
  # Keeps the addresses of clients, which the NetworkPolicy checks.
  externalTrafficPolicy: Local
  {{- end }}
  selector:
    {{- include "kv-etcd.selector" . | nindent 4 }}
  ports:
  - name: clients
    port: 2379
