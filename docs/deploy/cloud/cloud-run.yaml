# An application with kv-spring-boot-starter-client. See docs/operate/deployment.md
# Replace the image, the network and the endpoint. Then: gcloud run services replace cloud-run.yaml
apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  name: app
spec:
  template:
    metadata:
      annotations:
        run.googleapis.com/cpu-throttling: "false" # leases are renewed and watches are read between requests
        autoscaling.knative.dev/minScale: "1" # jobs and listeners need an instance
        run.googleapis.com/network-interfaces: '[{"network": "default", "subnetwork": "default"}]'
        run.googleapis.com/vpc-access-egress: private-ranges-only
    spec:
      containers:
      - image: my-application:1
        ports:
        - containerPort: 8080
        resources:
          limits: {cpu: "1", memory: 1Gi}
        env:
        - name: KV_CLIENT_ENDPOINTS
          value: https://store.example.internal:2379
        - name: KV_CLIENT_TLS_BUNDLE
          value: store
        - name: KV_CLIENT_NAMESPACE
          value: app/
        - name: KV_CLIENT_USERNAME
          value: app
        - name: KV_CLIENT_PASSWORD
          valueFrom:
            secretKeyRef: {name: app-password, key: "1"}
        - name: KV_ENCRYPTION_SECRET
          valueFrom:
            secretKeyRef: {name: app-encryption, key: "1"}
        - name: SPRING_SSL_BUNDLE_PEM_STORE_TRUSTSTORE_CERTIFICATE
          valueFrom:
            secretKeyRef: {name: store-ca, key: "1"}
        - name: SPRING_LIFECYCLE_TIMEOUTPERSHUTDOWNPHASE # an instance is killed 10 seconds after SIGTERM
          value: 5s
