version: 2
updates:
  - package-ecosystem: maven
    directory: /
    # These projects test old versions on purpose.
    exclude-paths: ['tests/consumers/**']
    schedule:
      interval: weekly
    groups:
      libraries:
        update-types: [minor, patch]

  # The etcd that the tests compare with, and its own tests.
  - package-ecosystem: gomod
    directories: ['/tests/system/kv-conformance/etcd', '/tests/system/kv-conformance/etcd-tests']
    schedule:
      interval: weekly
    allow:
      - dependency-name: 'go.etcd.io/*'
    groups:
      etcd:
        patterns: ['*']

  - package-ecosystem: npm
    directories: ['/modules/server/kv-console', '/.ci/linters']
    schedule:
      interval: monthly

  - package-ecosystem: pip
    directories: ['/docs/.site', '/.ci/linters']
    schedule:
      interval: monthly

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
