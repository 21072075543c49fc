# The simulation, with a thousand seeds that no earlier night has played, and the fleet test with a new seed.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  simulate:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27" # go.mod would select 1.27.0, without the later security fixes
          check-latest: true
      - run: make simulate SEEDS=1000 FLAGS="-first-seed $((GITHUB_RUN_NUMBER % 1000 * 1000 + 1))"
        env:
          ROLLCALL_NO_SKIPS: "1" # a failure that cannot be replayed is of little use

  # In the container of ci.yml. The name of the last step in the output has the seed.
  fleet:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: golang:1.27-bookworm
      options: --privileged --init --shm-size 2g
    env:
      DEBIAN_FRONTEND: noninteractive
      ROLLCALL_E2E: long # draws the seed
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Let root use the runner's checkout
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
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
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: .ci/run fleet
