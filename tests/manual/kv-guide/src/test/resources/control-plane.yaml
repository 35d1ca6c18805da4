spring.application.name: control-plane
kv.server:
  mode: standalone
  auth:
    enabled: true
    users.root.password: ${KV_ROOT_PASSWORD}
  store.prefix-quotas:
    "[tenants/*/]": 10MB
    "[agents/*/]": 1MB
