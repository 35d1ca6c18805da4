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
  verify:
    strategy:
      fail-fast: false
      matrix:
        # actionlint, which checks this file, knows no later Ubuntu.
        os: [ubuntu-24.04, ubuntu-24.04-arm, macos-26, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B -ntp verify
      - name: Run the slower tests that depend most on the operating system
        if: runner.os == 'Windows'
        shell: bash
        run: .ci/windows-tests
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: reports-${{ matrix.os }}
          path: '**/target/*-reports'

  # A change gets the stages of ".ci/run", and six that only fit because jobs run in parallel. The night gets those of
  # ".ci/run --all".
  select:
    runs-on: ubuntu-24.04
    outputs:
      stages: ${{ steps.select.outputs.stages }}
    steps:
      - uses: actions/checkout@v7
      - id: select
        run: |
          case $GITHUB_EVENT_NAME in
            push | pull_request)
              stages="$(.ci/run --list | sed -n 's/^For each change: //p')"
              stages+=" more-integration more-clients more-samples database one-fault upgrade" ;;
            *) stages=$(cd .ci/stages && echo *) ;;
          esac
          stages=$(jq -cR 'split(" ") - ["verify", "build", "tools", "more-tools", "containers"]' <<<"$stages")
          echo "stages=$stages" >>"$GITHUB_OUTPUT"

  # This stage runs outside of a container, so that it uses the runner's Docker engine with the real base images.
  containers:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/run containers
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs-containers
          path: target/ci/*.log

  stage:
    needs: select
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.select.outputs.stages) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The stages are written for the packages of Debian 12, and create network namespaces.
    container:
      image: debian:12
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      - name: Install what the actions need
        run: |
          apt-get update -q
          apt-get install -q -y bzip2 curl git libatomic1 unzip
          # Maven's wrapper uses $HOME, and Java the home of the user.
          mkdir -p "$HOME/.m2"
          ln -s "$HOME/.m2" /root/.m2
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the stages "api" and "upgrade" build an earlier commit
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v7
        with:
          node-version-file: .ci/linters/package.json
      - uses: mamba-org/setup-micromamba@v3
      - name: Install Python # that of actions/setup-python only runs on Ubuntu
        run: |
          micromamba create -q -y -p /opt/python -c conda-forge "python=$(cat .python-version)"
          echo /opt/python/bin >>"$GITHUB_PATH"
      - uses: actions/cache@v6
        with:
          path: |
            ~/.m2
            ~/.cache/go-build
            ~/go/pkg/mod
          key: ${{ matrix.stage }}-${{ hashFiles('**/pom.xml', '**/go.sum') }}
          restore-keys: ${{ matrix.stage }}-
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run ${{ matrix.stage }}
      - uses: actions/upload-artifact@v7
        if: matrix.stage == 'site'
        with:
          name: site
          path: target/site/html
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs-${{ matrix.stage }}
          path: |
            target/ci/*.log
            target/fuzz
            */target/*-reports
            */*/target/*-reports
            */*/*/target/*-reports
