{{- include "kv-etcd.check" . }}
{{- $name := .Release.Name }}
{{- $domain := printf "%s.%s" $name (include "kv-etcd.domain" .) }}
{{- $peers := ternary "http" "https" (empty .Values.peers.certificates) }}
{{- $clients := include "kv-etcd.clientScheme" . }}
{{- /* All pods that can ever vote, so that another number of replicas restarts none. */}}
{{- $members := list }}
{{- range until 9 }}
{{- $members = append $members (printf "%s-%d=%s://%s-%d.%s:2380" $name . $peers $name . $domain) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "kv-etcd.labels" . | nindent 4 }}
  annotations:
    kv-cluster-size: {{ .Values.size | quote }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  # No pod is ready without a majority.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "kv-etcd.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "kv-etcd.labels" . | nindent 8 }}
    spec:
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: false
      # A Service named etcd would add variables that look like flags.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                {{- include "kv-etcd.selector" . | nindent 16 }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "kv-etcd.selector" . | nindent 18 }}
      topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
        maxSkew: 1
        {{- if eq .Values.zones "required" }}
        whenUnsatisfiable: DoNotSchedule
        minDomains: 3
        {{- else }}
        whenUnsatisfiable: ScheduleAnyway
        {{- end }}
        labelSelector:
          matchLabels:
            {{- include "kv-etcd.selector" . | nindent 12 }}
          # Only voting members count. An even spread of all pods could have all of them in one zone.
          matchExpressions:
          - key: apps.kubernetes.io/pod-index
            operator: In
            values: {{ until (int .Values.size) | toStrings | toJson }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      containers:
      - name: etcd
        image: {{ .Values.image | quote }}
        imagePullPolicy: {{ .Values.imagePullPolicy }}
        command: [etcd]
        args:
        - --name=$(POD)
        - --data-dir=/var/lib/etcd/data
        - --autopilot
        - --cluster-size={{ .Values.size }}
        - --initial-cluster={{ join "," $members }}
        - --initial-advertise-peer-urls={{ $peers }}://$(POD).{{ $domain }}:2380
        - --advertise-client-urls={{ $clients }}://$(POD).{{ $domain }}:2379
        - --listen-peer-urls={{ $peers }}://0.0.0.0:2380
        - --listen-client-urls={{ $clients }}://0.0.0.0:2379
        - --listen-metrics-urls=http://0.0.0.0:2381
        {{- if .Values.peers.certificates }}
        - --peer-cert-file=/etc/etcd/peers/tls.crt
        - --peer-key-file=/etc/etcd/peers/tls.key
        - --peer-trusted-ca-file=/etc/etcd/peers/ca.crt
        - --peer-client-cert-auth
        # Certificates cannot contain the addresses of pods.
        - --peer-skip-client-san-verification
        {{- else }}
        - --peer-secret-file=/etc/etcd/peers/secret
        {{- end }}
        {{- if .Values.peers.previousSecret }}
        - --peer-previous-secret-file=/etc/etcd/previous/secret
        {{- end }}
        {{- if .Values.clients.certificates }}
        - --cert-file=/etc/etcd/clients/tls.crt
        - --key-file=/etc/etcd/clients/tls.key
        {{- end }}
        {{- if .Values.clients.requireCertificates }}
        - --trusted-ca-file=/etc/etcd/clients/ca.crt
        - --client-cert-auth
        {{- end }}
        {{- with .Values.restore.file }}
        - {{ printf "--restore-from=/var/lib/restore/%s" . | quote }}
        - --restore-bump-revision={{ int64 $.Values.restore.bumpRevision }}
        {{- end }}
        {{- if .Values.backup.location }}
        - --backup-restore={{ .Values.backup.restore }}
        {{- end }}
        {{- with .Values.forceNewCluster }}
        - --force-new-cluster={{ . }}
        {{- end }}
        {{- with .Values.discardHistory }}
        - {{ printf "--discard-history=%s" . | quote }}
        {{- end }}
        {{- range .Values.extraArgs }}
        - {{ quote . }}
        {{- end }}
        env:
        - name: POD
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        {{- with .Values.javaOptions }}
        - name: JAVA_OPTS
          value: {{ quote . }}
        {{- end }}
        {{- with .Values.backup.location }}
        # Variables, so that "etcd backup" needs no flags in a pod.
        - name: ETCD_BACKUP_LOCATION
          value: {{ quote . }}
        {{- end }}
        {{- if .Values.backup.keys }}
        - name: ETCD_BACKUP_KEY_FILE
          value: /etc/etcd/backup/keys
        {{- end }}
        {{- with .Values.backup.credentials }}
        envFrom:
        - secretRef:
            name: {{ quote . }}
        {{- end }}
        ports:
        - name: clients
          containerPort: 2379
        - name: peers
          containerPort: 2380
        - name: metrics
          containerPort: 2381
        # Clients that the server sends away must not be led back to it by the Service.
        lifecycle:
          preStop:
            sleep: {seconds: 10}
        # The port opens after a restore or a replay of the log, for which this allows a day.
        startupProbe:
          httpGet: {path: /livez, port: 2381}
          periodSeconds: 2
          timeoutSeconds: 5
          failureThreshold: 43200
        # It also passes without a majority.
        livenessProbe:
          httpGet: {path: /livez, port: 2381}
          timeoutSeconds: 5
          failureThreshold: 6
        # It fails until the pod votes, if it should. A rolling update waits for that.
        readinessProbe:
          httpGet: {path: /readyz, port: 2381}
          periodSeconds: 5
          timeoutSeconds: 10
        resources: {{ toJson .Values.resources }}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
        volumeMounts:
        - {name: data, mountPath: /var/lib/etcd}
        - {name: temporary, mountPath: /tmp}
        - {name: peers, mountPath: /etc/etcd/peers, readOnly: true}
        {{- if .Values.peers.previousSecret }}
        - {name: previous, mountPath: /etc/etcd/previous, readOnly: true}
        {{- end }}
        {{- if .Values.clients.certificates }}
        - {name: clients, mountPath: /etc/etcd/clients, readOnly: true}
        {{- end }}
        {{- if .Values.restore.file }}
        - {name: restore, mountPath: /var/lib/restore, readOnly: true}
        {{- end }}
        {{- if .Values.backup.keys }}
        - {name: backup-keys, mountPath: /etc/etcd/backup, readOnly: true}
        {{- end }}
        {{- if .Values.backup.volume }}
        - {name: backups, mountPath: /var/lib/backups}
        {{- end }}
      volumes:
      - name: temporary
        emptyDir: {}
      - name: peers
        secret:
          secretName: {{ coalesce .Values.peers.certificates .Values.peers.secret (printf "%s-peers" $name) }}
      {{- with .Values.peers.previousSecret }}
      - name: previous
        secret:
          secretName: {{ . }}
      {{- end }}
      {{- with .Values.clients.certificates }}
      - name: clients
        secret:
          secretName: {{ . }}
      {{- end }}
      {{- with .Values.restore.volume }}
      - name: restore
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.backup.keys }}
      - name: backup-keys
        secret:
          secretName: {{ quote . }}
      {{- end }}
      {{- with .Values.backup.volume }}
      - name: backups
        {{- toYaml . | nindent 8 }}
      {{- end }}
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      {{- with .Values.storage.className }}
      storageClassName: {{ . }}
      {{- end }}
      resources:
        requests:
          storage: {{ .Values.storage.size }}
