kv:
  server:
    mode: external
  cluster:
    members:
    - a=http://a.example.com:2380
    - b=http://b.example.com:2380
  client:
    endpoints: kv.example.com:2379
    username: application
    password: secret
