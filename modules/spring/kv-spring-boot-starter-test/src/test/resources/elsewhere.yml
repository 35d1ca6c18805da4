kv:
  backup:
    location: file:target/backups-of-the-application
    restore: if-empty
  server:
    mode: external
  cluster:
    size: 2
    autopilot: false
    force-new-cluster: a
    start-timeout: 1h
    members:
    - a=http://a.example.com:2380
    - b=http://b.example.com:2380
  client:
    endpoints: kv.example.com:2379
    username: application
    password: secret
