name: Bug report
description: Something fails, or differs from etcd or from the manual
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Do not report a vulnerability here. Follow the security policy of this repository instead.
  - type: textarea
    attributes:
      label: What happened, and what did you expect?
      description: Include the error and the log. If you have tried the same on etcd, add its version and its result.
    validations:
      required: true
  - type: textarea
    attributes:
      label: How can we reproduce it?
      description: Give the steps or a small test, and your `kv.*` properties or flags without their secrets.
    validations:
      required: true
  - type: dropdown
    attributes:
      label: Where is the data?
      options: [In memory, In a data directory, In a Raft cluster, In a database, In a separate etcd]
  - type: input
    attributes:
      label: Versions
      description: Those of KV Server, the JDK, Spring Boot and the operating system, and of any client or database.
    validations:
      required: true
