# This file replaces sample-app's application.yml.
spring:
  application:
    name: cluster-sample              # also the name of the service, and of the member in 'etcdctl member list'
  config:
    import: 'optional:kv:'            # reads properties from keys below config/cluster-sample/, and follows their changes
  grpc:
    server:
      address: localhost
      port: 0                         # any free port, since the instances find each other in the store
  lifecycle:
    timeout-per-shutdown-phase: 10s   # for web requests; KV Server has its own timeout
  task:
    execution:
      pool:
        queue-capacity: 0             # a slow browser does not delay the events of other browsers
  mvc:
    problemdetails:
      enabled: true                   # returns error details as JSON
  netty:
    leak-detection: disabled          # by default, Netty tracks one buffer in 128, which takes 5% of the server's CPU time

server:
  address: localhost                  # '0.0.0.0' allows access from other machines. There is no authentication

management:
  metrics:
    distribution:
      slo:                            # the histograms that the alerts and the dashboard need
        kv.requests: &buckets 1ms,5ms,10ms,25ms,50ms,100ms,150ms,250ms,500ms,1s,5s
        kv.applies: *buckets
        kv.log.syncs: *buckets
        kv.store.commits: *buckets
        kv.peers.roundtrips: *buckets
  endpoints:
    web:
      exposure:
        # /actuator/kv shows the state of the server. /actuator/prometheus has the meters for docs/monitoring/.
        include: [health, info, kv, prometheus]
  endpoint:
    health:
      show-details: always            # /actuator/health/kv, with the reason if it is down

sample:
  coordination:
    enabled: true                     # 'false' leaves the store empty: no scheduled leader, no registration

# The server listens on localhost:2379, and keeps its data in memory.
# docs/reference/properties.md lists all properties.
kv:
  server:
    # A single instance need not share its store. Remove this line before you deploy several instances. The application
    # then only starts if its instances share a store, see docs/operate/deployment.md.
    mode: standalone
    store:
      type: auto                      # in memory, or on disk with --kv.server.store.data-dir=data
    interceptors:
      audit: true                     # logs the writes of etcd clients. The profile 'secure' adds more interceptors
      exclude: callCounter            # Prometheus already counts calls, and watches are cheaper without this bean
    grpc:
      services: identityService       # the client port also serves this @GrpcService bean
  config:
    allow: sample.read-only           # the only property that the store may set, apart from log levels
  leader:
    # The name of this instance on the pages. Unlike the default, which has the process ID, it survives a restart.
    identity: ${spring.application.name}@${kv.server.name:${HOSTNAME:localhost}}:${server.port:8080}
  registration:
    enabled: ${sample.coordination.enabled}   # registers the web and the gRPC server in the store

---
# With --spring.profiles.active=jdbc, all instances share one store in PostgreSQL, see docs/operate/database.md. They
# need the same secret for their sessions in KV_ENCRYPTION_SECRET. Generate it with 'openssl rand -base64 32'.
# The profile is in this file, since the import above is read before application-jdbc.yml would be.
spring:
  config:
    activate:
      on-profile: jdbc
  datasource:
    url: jdbc:postgresql://localhost/sample   # or SPRING_DATASOURCE_URL
    username: sample                  # or SPRING_DATASOURCE_USERNAME, with SPRING_DATASOURCE_PASSWORD

kv:
  server:
    store:
      type: jdbc                      # the default with kv-spring-boot-starter-jdbc, but 'auto' above overrides it
