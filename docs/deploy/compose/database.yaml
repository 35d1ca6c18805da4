# Two instances of an application with kv-spring-boot-starter-jdbc, and their PostgreSQL. See docs/operate/deployment.md
# Replace the image of the application. Then, in this directory:
#   openssl rand -base64 32 >password && openssl rand -base64 32 >secret
#   docker compose -f database.yaml up --wait
# "docker compose -f database.yaml ps" shows the port of each instance. "up --scale app=5" changes their number.
name: app

services:
  app:
    image: my-application:1
    deploy:
      replicas: 2
    depends_on:
      database: {condition: service_healthy}
    environment:
      SPRING_DATASOURCE_URL: jdbc:postgresql://database:5432/app
      SPRING_DATASOURCE_USERNAME: app
      SPRING_CONFIG_IMPORT: configtree:/run/secrets/
      JAVA_TOOL_OPTIONS: -XX:MaxRAMPercentage=50 # each instance has all data of the store in its heap
      KV_SERVER_STORE_QUOTA: 90MB # about a sixth of the heap; change it together with the memory
    secrets: [spring.datasource.password, kv.encryption.secret]
    ports: ["127.0.0.1::8080"]
    restart: unless-stopped
    stop_grace_period: 1m
    mem_limit: 1g
    read_only: true
    tmpfs: ["/tmp:exec"] # native libraries are unpacked there
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
  database:
    image: postgres:17
    environment:
      POSTGRES_DB: app
      POSTGRES_USER: app
      POSTGRES_PASSWORD_FILE: /run/secrets/spring.datasource.password
    secrets: [spring.datasource.password]
    healthcheck: # over TCP, since the image first starts a server that only has a socket
      test: [CMD, pg_isready, --host=127.0.0.1]
      interval: 2s
      start_period: 1m
    restart: unless-stopped
    volumes: ["database:/var/lib/postgresql/data"]

volumes:
  database:

secrets:
  spring.datasource.password:
    file: password
  kv.encryption.secret:
    file: secret
