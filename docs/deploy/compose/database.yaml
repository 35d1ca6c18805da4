# Two instances of an application with kv-spring-boot-starter-jdbc, and their PostgreSQL. See docs/operate/deployment.md
# Replace the image of the application. Then, in a directory with this file and dns.properties:
#   test -s password || openssl rand -base64 32 >password
#   test -s secret || openssl rand -base64 32 >secret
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
      # Each instance has all data of the store in its heap.
      JAVA_TOOL_OPTIONS: -XX:MaxRAMPercentage=50 -Djava.security.properties=/etc/dns.properties
      KV_SERVER_STORE_QUOTA: 90MB # about a sixth of the heap; change it together with the memory
    secrets: [spring.datasource.password, kv.encryption.secret]
    configs: [{source: dns, target: /etc/dns.properties}]
    ports: ["127.0.0.1::8080"]
    healthcheck: # the port opens when the store is loaded. If your image has no bash, use a program that it has
      test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/8080"]
      interval: 2s
      start_period: 10m
    restart: unless-stopped
    stop_grace_period: 1m
    mem_limit: 1g
    read_only: true
    tmpfs: ["/tmp:exec"] # native libraries are unpacked there
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
  database:
    image: postgres:17 # another major version cannot open an existing volume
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

configs:
  dns:
    file: dns.properties

secrets:
  spring.datasource.password:
    file: password
  kv.encryption.secret:
    file: secret
