# Start with --spring.profiles.active=secure, and set the two passwords as environment variables.
kv:
  server:
    interceptors:
      deny:
        methods: [etcdserverpb.KV/Compact]
      rate-limit:
        calls-per-second: 500         # for each user
        burst: 1000
    auth:
      enabled: true
      users:
        root:
          password: ${KV_ROOT_PASSWORD}
        editor:
          password: ${KV_EDITOR_PASSWORD}
          roles: flags
      roles:
        flags:
          read: [flags/]
          write: [flags/]
