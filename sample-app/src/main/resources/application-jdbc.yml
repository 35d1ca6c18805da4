# All instances share one store in PostgreSQL, see docs/operate/database.md. They also need the same secret for their
# sessions, in the environment variable KV_ENCRYPTION_SECRET. Generate it with 'openssl rand -base64 32'.
spring:
  datasource:
    url: jdbc:postgresql://localhost/sample   # or the environment variable SPRING_DATASOURCE_URL
    username: sample                          # SPRING_DATASOURCE_USERNAME, and SPRING_DATASOURCE_PASSWORD

kv:
  server:
    store:
      type: jdbc                              # the starter's default, which application.yml turns off
