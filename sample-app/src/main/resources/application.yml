kv:
  server:                             # etcd clients connect to localhost:2379
    # A single instance need not share its store. Remove this line before you run a second instance. The application
    # then only starts if its instances share a store, see docs/operate/deployment.md.
    mode: standalone
    store:
      type: auto                      # in memory, or on disk as soon as you add 'data-dir: data'
      quota: 100MB                    # above this size, writes are rejected
    interceptors:
      audit: true                     # logs the writes of etcd clients. The CallCounter bean runs next
    grpc:
      keepalive:
        time: 1m                      # pings silent clients, and closes dead connections
        permit.time: 5s               # disconnects clients that ping more often
      expose-on-application-server: true  # Spring Boot's gRPC server serves etcd, too

spring:
  application.name: sample-app
  grpc.server:
    address: localhost
    port: 9090
  mvc.problemdetails.enabled: true    # returns the details of errors as JSON
  task.execution.pool.queue-capacity: 0   # a slow browser does not delay the events of other browsers

server.address: localhost             # the page has no login

management.endpoints.web.exposure.include: [health, kv, metrics]
