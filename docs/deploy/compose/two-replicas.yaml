# Two replicas of an application with kv-server-raft, and the command as the third voter. See docs/operate/deployment.md
# Build the image "etcd" as docs/operate/command.md says, and replace that of the application. The latter needs bash for the
# health check, and a directory /var/lib/kv that its user owns. Then, in this directory:
#   openssl rand -base64 32 >secret && docker compose -f two-replicas.yaml up --wait
# Compose would replace all containers at once, so update one after the other:
#   for each in app-0 app-1 voter; do docker compose -f two-replicas.yaml up --wait $each || break; done
name: app

x-member: &member
  secrets: [kv.cluster.secret]
  restart: unless-stopped
  stop_grace_period: 1m
  read_only: true
  tmpfs: ["/tmp:exec"] # native libraries are unpacked there
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  healthcheck:
    test:
    - CMD
    - bash
    - -c
    - exec 3<>/dev/tcp/127.0.0.1/2381 && printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200 '
    interval: 5s
    timeout: 10s
    start_period: 5m

x-application: &application
  <<: *member
  image: my-application:1
  mem_limit: 1g

x-settings: &settings
  KV_CLUSTER_MEMBERS: &members app-0=http://app-0:2380,app-1=http://app-1:2380,voter=http://voter:2380
  KV_SERVER_STORE_DATADIR: /var/lib/kv/data
  KV_SERVER_LISTEN_METRICSADDRESSES: http://0.0.0.0:2381
  SPRING_CONFIG_IMPORT: configtree:/run/secrets/
  JAVA_TOOL_OPTIONS: -Dsun.net.inetaddr.ttl=5 -XX:MaxRAMPercentage=50

services:
  app-0:
    <<: *application
    environment:
      <<: *settings
      KV_CLUSTER_NAME: app-0
    volumes: ["app-0:/var/lib/kv"]
    ports: ["127.0.0.1:8081:8080"]
  app-1:
    <<: *application
    environment:
      <<: *settings
      KV_CLUSTER_NAME: app-1
    volumes: ["app-1:/var/lib/kv"]
    ports: ["127.0.0.1:8082:8080"]
  voter:
    <<: *member
    image: etcd
    pull_policy: never
    command: [etcd, --autopilot, --voter, --name=voter]
    environment:
      ETCD_INITIAL_CLUSTER: *members
      ETCD_DATA_DIR: /var/lib/etcd/data
      ETCD_PEER_SECRET_FILE: /run/secrets/kv.cluster.secret
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_LISTEN_METRICS_URLS: http://0.0.0.0:2381
      JAVA_OPTS: -Xmx128m
    mem_limit: 512m
    user: "10001:10001"
    volumes: ["voter:/var/lib/etcd"]

volumes:
  app-0:
  app-1:
  voter:

secrets:
  kv.cluster.secret:
    file: secret
