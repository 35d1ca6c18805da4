# A Deployment of an application with kv-spring-boot-starter-jdbc. It can have any number of replicas, also 0 or 1.
# Replace the image, and the URL and the user of your database. Then create the Secret, and apply this file:
#   kubectl create secret generic app-database --from-literal=password="$DATABASE_PASSWORD" \
#     --from-literal=encryption="$(openssl rand -base64 32)"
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
        - name: SPRING_DATASOURCE_URL # must lead to the primary, also after a failover
          value: jdbc:postgresql://database:5432/app
        - name: SPRING_DATASOURCE_USERNAME
          value: app
        - name: SPRING_DATASOURCE_PASSWORD
          valueFrom:
            secretKeyRef: {name: app-database, key: password}
        - name: KV_ENCRYPTION_SECRET # for sessions and shared caches
          valueFrom:
            secretKeyRef: {name: app-database, key: encryption}
        - name: JAVA_TOOL_OPTIONS # each pod has all data of the store in its heap
          value: -XX:MaxRAMPercentage=50
        - name: KV_SERVER_STORE_QUOTA # about a sixth of the heap; change it together with the memory
          value: 90MB
        # For 100,000 sessions, add kv-spring-boot-starter-rocksdb, and keep the values on the node's disk.
        # Add the volume "copy" below, and request "ephemeral-storage: 2Gi". See docs/operate/database.md.
        # - {name: KV_SERVER_STORE_JDBC_COPYDIR, value: /var/cache/kv}
        # - {name: KV_SERVER_STORE_JDBC_KEYQUOTA, value: 130MB} # and raise the quota above to 1GB
        # - {name: KV_SERVER_MEMORY, value: 320MB}
        # - {name: MALLOC_ARENA_MAX, value: "2"}
        lifecycle:
          preStop: # serves until the Service sends no more requests; Spring Boot then finishes the active ones
            sleep: {seconds: 10}
        startupProbe: # the port opens when the store is loaded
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
        # - {name: copy, mountPath: /var/cache/kv}
      volumes:
      - name: temporary
        emptyDir: {}
      # - {name: copy, emptyDir: {}}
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
