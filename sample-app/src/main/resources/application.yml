spring:
  application:
    name: sample-app                  # also the name of the service, and of the member in 'etcdctl member list'
  config:
    import: 'optional:kv:'            # reads properties from keys below config/sample-app/, and follows their changes
  grpc:
    server:
      address: localhost
      port: 0                         # any free port, since the instances find each other in the store
  lifecycle:
    timeout-per-shutdown-phase: 10s   # for web requests; the server has its own limit, see below
  task:
    execution:
      pool:
        queue-capacity: 0             # sends to each browser on a thread of its own, so that none waits for a slow one
  mvc:
    problemdetails:
      enabled: true                   # returns error details as JSON
  netty:
    leak-detection: disabled          # Netty tracks one buffer in 128, which takes 5% of the server's CPU time

server:
  address: localhost                  # '0.0.0.0' allows access from other machines. There is no authentication
  port: 8080                          # the web application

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
      probes:
        enabled: true                 # the readiness state changes at the start of a shutdown

sample:
  # Can be changed in all running instances: etcdctl put config/sample-app/sample/read-only true
  read-only: false                    # 'true' rejects changes of flags over HTTP
  coordination:
    enabled: true                     # 'false' leaves the store empty: no leader election, no registration

# The embedded server. Everything is optional: without this section, the server listens on localhost:2379 and
# keeps its data in memory. docs/reference/properties.md lists all properties.
kv:
  server:
    # mode: standalone                # if there is only one instance; 'external' uses another server
    # version: 3.7.0                  # etcd version that is reported to clients
    listen:
      addresses: localhost:2379       # '*:2379' allows access from other machines. Port 0 selects a free port
      # advertise: http://kv.example.com:2379   # address that is reported to clients
      # metrics-addresses: '*:2381'   # a port for metrics and health only
    store:
      type: auto                      # no database. The profile 'jdbc' at the end of this file uses one
      # With a data directory, the data survives a restart, and writes are synced to disk before they are acknowledged.
      # On the command line: --kv.server.store.data-dir=data
      # data-dir: data
      quota: 2GB                      # if keys and current values need more, writes are rejected until some are deleted
    compaction:
      mode: periodic                  # keeps the history of a period of time, or with 'revision' a number of revisions
      retention: 1h                   # less if space runs short. Automatic compaction is disabled when 0
    grpc:
      max-request-size: 1536KB
      max-txn-ops: 128
      services: identityService       # the client port also serves this @GrpcService bean
      reflection: false               # 'true' is required by grpcurl
      keepalive:
        min-time: 5s                  # clients that ping more often are disconnected
    http:
      gateway: true                   # etcd's JSON gateway below /v3/
      metrics: basic                  # 'extensive' adds the duration of calls
      # cors: http://localhost:8080   # allowed origins of web pages
    # TLS, with an SSL bundle of Spring Boot:
    # tls:
    #   bundle: kv                    # spring.ssl.bundle.pem.kv.keystore.certificate=..., .private-key=...
    #   client-auth: require          # requires client certificates
    auth:
      token: simple                   # or jwt. The profile 'secure' declares users
      token-ttl: 5m
    watch:
      progress-notify-interval: 10m   # interval at which idle watches receive the current revision
    election:
      enabled: true                   # etcd's election service
    lock:
      enabled: true                   # etcd's lock service
    warnings:
      apply-duration: 100ms           # slower requests are logged
    interceptors:                     # the profile 'secure' enables several, see application-secure.yml
      audit: false                    # 'true' logs all changes with their users
      read-only: false                # 'true' refuses all changes by clients
    lifecycle:
      shutdown-grace: 5s              # maximum time to wait for active calls at shutdown

  # A cluster of several instances, see docs/operate/cluster.md:
  # cluster:
  #   name: a
  #   members: a=http://a:2380,b=http://b:2380,c=http://c:2380
  #   secret: ${CLUSTER_SECRET}       # gives mutual TLS. Generate it with 'openssl rand -base64 32'

  # Sessions are encrypted. A single server generates the secret, and a cluster uses its own. Otherwise, set one:
  # encryption:
  #   secret: ${SESSION_SECRET}       # the same for all instances, see docs/develop/encryption.md

  # The store can set log levels and the application's own properties. /actuator/kv lists what is refused.
  # config:
  #   allow: server.tomcat.threads    # properties of Spring or the server that it can also set

  leader:
    # The name of this instance on the page. Unlike the default with the process ID, it is the same after a restart.
    identity: ${spring.application.name}@${kv.cluster.name:${HOSTNAME:localhost}}:${server.port}

  registration:
    enabled: ${sample.coordination.enabled}   # registers the web and the gRPC server in the store

  # The KvClient bean. Without endpoints, it uses the embedded server.
  client:
    # endpoints: http://kv-1.example.com:2379   # an external server or etcd, with kv.server.mode=external
    # namespace: sample/              # prefix of all keys
    request-timeout: 5s               # maximum time to wait for a response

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
      type: jdbc                      # the default with kv-spring-boot-starter-jdbc, which this file has turned off
