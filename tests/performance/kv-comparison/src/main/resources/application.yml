# The driver adds addresses and directories. All else has its default.
spring.main.banner-mode: off
spring.main.register-shutdown-hook: false # the data is deleted anyway
spring.application.name: comparison
# Only the other products use Spring Integration.
spring.autoconfigure.exclude: dev.kvserver.spring.boot.autoconfigure.KvIntegrationAutoConfiguration
kv.cache.caches.shared.shared: true
server.port: -1 # a web application, for Spring Session, that does not listen
logging.threshold.console: off # the output is for the driver
---
spring.config.activate.on-profile: redis | hazelcast | jdbc
kv.server.mode: external
spring.autoconfigure.exclude: dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration
