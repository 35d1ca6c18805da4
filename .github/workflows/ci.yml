name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch: # before a release

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  stages:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    # The stages install Debian's packages, and create network namespaces.
    container:
      image: debian:12
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      - name: Install a JDK
        run: |
          apt-get update -q
          apt-get install -q -y bzip2 curl git openjdk-17-jdk-headless unzip
          # Maven's wrapper uses $HOME, and Java the home of the user.
          mkdir -p "$HOME/.m2"
          ln -s "$HOME/.m2" /root/.m2
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the stage "upgrade" builds an earlier commit
      - uses: mamba-org/setup-micromamba@v2
      - uses: actions/cache@v4
        with:
          path: |
            ~/.m2
            ~/.cache/go-build
            ~/go/pkg/mod
          key: libraries-${{ hashFiles('**/pom.xml', '**/go.sum') }}
          restore-keys: libraries-
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run
        if: github.event_name == 'push' || github.event_name == 'pull_request'
      - run: .ci/run --all
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
      - uses: actions/upload-artifact@v4
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        with:
          name: site
          path: target/site/html
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs
          path: |
            target/ci/*.log
            */target/*-reports
            */*/target/*-reports
            */*/*/target/*-reports
