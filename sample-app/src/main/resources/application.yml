kv:
  server:                             # etcd clients connect to localhost:2379
    store:
      type: auto                      # in memory, or on disk as soon as you add 'data-dir: data'
      quota: 100MB                    # above this size, writes are refused
    interceptors:
      audit: true                     # logs the writes of etcd clients. The bean CallCounter follows it
    grpc:
      keepalive:
        time: 1m                      # pings silent clients, and closes dead connections
        permit.time: 10s              # disconnects clients that ping more often
      expose-on-application-server: true  # Spring Boot's gRPC server serves etcd, too

spring:
  application.name: sample-app
  grpc.server:
    address: localhost
    port: 9090
  mvc.problemdetails.enabled: true    # returns the details of errors as JSON
  task.execution.pool.queue-capacity: 0   # no browser waits for its events behind a slow one

server.address: localhost             # the page has no login

management.endpoints.web.exposure.include: [health, kv, metrics]

---
# On your machine, one instance may have its locks to itself. Remove this part before you run several.
spring.config.activate.on-cloud-platform: none
kv.server.mode: standalone
