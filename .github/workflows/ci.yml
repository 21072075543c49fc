# The parts of .ci/run, each as a job. test/arch fails if one is missing here.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  part:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: [static, staticcheck, tests, console, fleet, drill, robustness, baseline, clients, configs, planted, powercuts, fuzz, deploy, platforms, vulnerabilities, docs]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The scripts install Debian 12's packages as root. The tests make network namespaces, mount small disks and trace
    # processes, which takes a privileged container.
    container:
      image: golang:1.27-bookworm
      options: --privileged --init --shm-size 2g
    env:
      DEBIAN_FRONTEND: noninteractive
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # for the commit in .ci/baseline
          persist-credentials: false
      - name: Let root use the runner's checkout
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Debian's Java, Python and Node.js are too old.
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: astral-sh/setup-uv@v10.4.2 # the builds of setup-python need a newer glibc than the container has
      - name: Install the Python of .python-version
        run: |
          uv python install
          python=$(uv python find)
          dirname "$python" >>"$GITHUB_PATH"
      - uses: dtolnay/rust-toolchain@stable
        with:
          components: rustfmt
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: .ci/run ${{ matrix.part }}

  # On the runner itself, whose Docker daemon publishes the nodes' ports there.
  containers:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27" # go.mod would select 1.27.0, without the later security fixes
          check-latest: true
      - name: Provide Compose under the name that the scripts call
        run: |
          printf '#!/bin/sh\nexec docker compose "$@"\n' >"$RUNNER_TEMP/docker-compose"
          sudo install "$RUNNER_TEMP/docker-compose" /usr/local/bin/
      - run: .ci/run containers
