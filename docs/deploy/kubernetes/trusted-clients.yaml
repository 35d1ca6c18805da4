# A Deployment of an application with kv-server-raft that uses the cluster of three-replicas.yaml,
# with the rights of a member. Replace the image, and "default" by the namespace. See docs/operate/deployment.md
apiVersion: v1
kind: Service
metadata:
  name: web # for web traffic
spec:
  selector:
    app: web
  ports:
  - {name: http, port: 80, targetPort: 8080}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 10
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
        kv-cluster: app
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
            app: web
      containers:
      - name: web
        image: my-application:1
        env:
        - name: KV_CLUSTER_SERVICE
          value: app.default.svc.cluster.local
        - name: KV_CLUSTER_SECRET
          valueFrom:
            secretKeyRef: {name: app-kv, key: secret}
        - name: JAVA_TOOL_OPTIONS
          value: -Dsun.net.inetaddr.ttl=5
        lifecycle:
          preStop: # serves until the Service sends no more requests; Spring Boot then finishes the active ones
            sleep: {seconds: 10}
        startupProbe:
          tcpSocket: {port: 8080}
          periodSeconds: 2
          failureThreshold: 300
        readinessProbe:
          httpGet: {path: /readyz, port: 2381}
          timeoutSeconds: 10
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: temporary, mountPath: /tmp}
      volumes:
      - name: temporary
        emptyDir: {}
