# A Deployment of an application with kv-spring-boot-starter-client, beside the chart's release "store".
# Replace the image. docs/operate/deployment.md creates the cluster, the user and the secrets.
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
apiVersion: apps/v1
kind: Deployment
metadata:
  name: app
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxUnavailable: 0}
  selector:
    matchLabels:
      app: app
  template:
    metadata:
      labels:
        app: app
        store-client: "true" # for the NetworkPolicy of the chart
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway # to require different zones: DoNotSchedule, and add "minDomains: 2"
        matchLabelKeys: [pod-template-hash]
        labelSelector:
          matchLabels:
            app: app
      containers:
      - name: app
        image: my-application:1
        env:
        - name: KV_CLIENT_ENDPOINTS
          value: store-client:2379
        - name: KV_CLIENT_NAMESPACE # the prefix that the user may read and write
          value: app/
        - name: KV_CLIENT_USERNAME
          value: app
        - name: KV_CLIENT_PASSWORD
          valueFrom:
            secretKeyRef: {name: app-store, key: password}
        - name: KV_ENCRYPTION_SECRET # for sessions and shared caches
          valueFrom:
            secretKeyRef: {name: app-store, key: encryption}
        lifecycle:
          preStop: # serves until the Service sends no more requests; Spring Boot then finishes the active ones
            sleep: {seconds: 10}
        startupProbe:
          tcpSocket: {port: 8080}
          periodSeconds: 2
          failureThreshold: 300
        readinessProbe: # with the Actuator, get /actuator/health/readiness
          tcpSocket: {port: 8080}
        resources:
          requests: {cpu: 250m, memory: 1Gi}
          limits: {memory: 1Gi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: temporary, mountPath: /tmp}
      volumes:
      - name: temporary
        emptyDir: {}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: app
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: app
