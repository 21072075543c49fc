# The simulation, with a thousand seeds that no earlier night has played.
name: Nightly simulation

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
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26" # go.mod would select 1.26.0, without the later security fixes
          check-latest: true
      - run: make simulate SEEDS=1000 FLAGS="-first-seed $((GITHUB_RUN_NUMBER % 1000 * 1000 + 1))"
