# Three or more instances of an application with kv-server-raft, each with a volume. See docs/operate/deployment.md
# Replace the image, and create the secret first:
#   kubectl create secret generic app-kv --from-literal=secret="$(openssl rand -base64 32)"
apiVersion: v1
kind: Service
metadata:
  name: app-http # for web traffic
spec:
  selector:
    app: app
  ports:
  - {name: http, port: 80, targetPort: 8080}
---
apiVersion: v1
kind: Service
metadata:
  name: app # for the members
spec:
  clusterIP: None
  publishNotReadyAddresses: true # members are ready when they have found each other
  selector:
    app: app
  ports:
  - name: etcd-server
    port: 2380
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: app
spec:
  serviceName: app
  replicas: 3
  podManagementPolicy: Parallel # no pod is ready without a majority
  selector:
    matchLabels:
      app: app
  template:
    metadata:
      labels:
        app: app
        kv-cluster: app
    spec:
      enableServiceLinks: false # the variables of a Service named kv would look like properties
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity: # make it required if there is a node for each pod
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: app
      topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway # to require three zones: DoNotSchedule, and add "minDomains: 3"
        labelSelector:
          matchLabels:
            app: app
          matchExpressions: # the voting members
          - {key: apps.kubernetes.io/pod-index, operator: In, values: ["0", "1", "2"]}
      containers:
      - name: app
        image: my-application:1
        env:
        - name: KV_CLUSTER_SECRET
          valueFrom:
            secretKeyRef: {name: app-kv, key: secret}
        - name: KV_CLUSTER_SIZE
          value: "3"
        - name: JAVA_TOOL_OPTIONS # a restarted pod has a new address
          value: -Dsun.net.inetaddr.ttl=5 -XX:MaxRAMPercentage=50
        ports:
        - containerPort: 8080
        - containerPort: 2380
        lifecycle:
          preStop: # serves until the Service sends no more requests; Spring Boot then finishes the active ones
            sleep: {seconds: 10}
        startupProbe: # allows a day for a restore, or for a majority
          tcpSocket: {port: 8080} # without a web server, use 2381
          periodSeconds: 2
          timeoutSeconds: 5
          failureThreshold: 43200
        livenessProbe:
          httpGet: {path: /livez, port: 2381}
          timeoutSeconds: 5
          failureThreshold: 6
        readinessProbe: # a rolling update waits until the pod votes again
          httpGet: {path: /readyz, port: 2381}
          periodSeconds: 5
          timeoutSeconds: 10 # without a majority, the reason is known after 7
        resources:
          requests: {cpu: 500m, memory: 1Gi}
          limits: {memory: 1Gi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /var/lib/kv}
        - {name: temporary, mountPath: /tmp} # RocksDB unpacks its native library there
      volumes:
      - name: temporary
        emptyDir: {}
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests:
          storage: 10Gi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: app
spec:
  maxUnavailable: 1 # a share of the replicas, or a minimum of them, could be met without any voting member
  selector:
    matchLabels:
      app: app
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: app
spec:
  podSelector:
    matchLabels:
      kv-cluster: app
  policyTypes: [Ingress]
  ingress:
  - ports:
    - port: 2380
    from:
    - podSelector:
        matchLabels:
          kv-cluster: app
  - ports: # those of the application; add 2381 for metrics, and 2379 for etcd clients
    - port: 8080
