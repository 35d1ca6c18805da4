# Three members that run themselves. Build the image "etcd" as docs/operate/command.md says. Then, in this directory:
#   test -s secret || openssl rand -base64 32 >secret
#   docker compose -f cluster.yaml up --wait
# Once the cluster runs, add ETCD_INITIAL_CLUSTER_STATE=existing to the file .env, so that it never forms again.
# After the majority was lost, name the member that continues, and then run the command again without the variable:
#   ETCD_FORCE_NEW_CLUSTER=etcd-0 docker compose -f cluster.yaml up --wait
name: kv-etcd

x-member: &member
  image: etcd
  pull_policy: never
  environment:
    ETCD_AUTOPILOT: "true"
    ETCD_INITIAL_CLUSTER: etcd-0=http://etcd-0:2380,etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380
    ETCD_DATA_DIR: /var/lib/etcd/data
    ETCD_PEER_SECRET_FILE: /run/secrets/peers
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_INITIAL_CLUSTER_STATE:
    ETCD_FORCE_NEW_CLUSTER:
    ETCD_DISCARD_HISTORY:
  secrets: [peers]
  restart: unless-stopped
  stop_grace_period: 1m
  mem_limit: 1g
  user: "10001:10001"
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  healthcheck:
    # The image has no HTTP client.
    test:
    - CMD
    - bash
    - -c
    - exec 3<>/dev/tcp/127.0.0.1/2379 && printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200 '
    interval: 5s
    timeout: 10s
    start_period: 5m

services:
  etcd-0:
    <<: *member
    command: [etcd, --name=etcd-0, "--advertise-client-urls=http://etcd-0:2379"]
    volumes: ["etcd-0:/var/lib/etcd"]
    ports: ["127.0.0.1:2379:2379"]
  etcd-1:
    <<: *member
    command: [etcd, --name=etcd-1, "--advertise-client-urls=http://etcd-1:2379"]
    volumes: ["etcd-1:/var/lib/etcd"]
    ports: ["127.0.0.1:22379:2379"]
  etcd-2:
    <<: *member
    command: [etcd, --name=etcd-2, "--advertise-client-urls=http://etcd-2:2379"]
    volumes: ["etcd-2:/var/lib/etcd"]
    ports: ["127.0.0.1:32379:2379"]

volumes:
  etcd-0:
  etcd-1:
  etcd-2:

secrets:
  peers:
    file: secret
