spring.config.import: "kv:"
kv:
  server:
    name: ${POD_NAME}
    store:
      data-dir: target/of-the-application
      restore-from: missing.db
      restore-bump-revision: 1000
    grpc.services: orders
    interceptors:
      include: tenants
      deny.methods: app.Orders/Cancel
  encryption:
    secret: ${SESSION_SECRET}
    previous-secrets:
    - ${OLD_SESSION_SECRET}
  cluster:
    secret: ${CLUSTER_SECRET}
    peer-urls: http://${POD_NAME}:2380
    members: a=http://a.example.com:2380,b=http://b.example.com:2380
---
spring.config.activate.on-profile: external
kv.server.mode: external
