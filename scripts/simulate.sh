#!/usr/bin/env bash
# Runs the simulation with exact replay: the same seed gives the same run. `make simulate` calls this.
#
#   scripts/simulate.sh [FLAGS]   the fixed seeds, or what FLAGS ask for; cmd/rollcall/internal/simulation/simulation_test.go has them
#
# It builds with an overlay of Go's runtime (internal/testkit/replay). If that does not fit the installed Go, it says so
# and uses the stock runtime, or fails under ROLLCALL_NO_SKIPS=1. ROLLCALL_RACE=1 always uses the stock runtime.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/goflags.sh
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

flags=(-count 1 -v -timeout 0 -run TestSimulation)
if [ "${ROLLCALL_RACE:-0}" != 1 ]; then
  export ROLLCALL_RACE=0
  go build -o "$dir/overlay" ./internal/testkit/replay/overlay
  if overlay=$("$dir/overlay" "$dir"); then
    flags+=(-overlay "$overlay")
  elif [ "${ROLLCALL_NO_SKIPS:-}" = 1 ]; then
    echo "simulate.sh: ROLLCALL_NO_SKIPS=1 allows no run without exact replay. See internal/testkit/replay/DESIGN.md." >&2
    exit 1
  else
    echo "simulate.sh: going on with the stock runtime, so a failing seed may pass when it is repeated." >&2
  fi
fi
# An interrupted seed leaves its files in this folder, which the trap removes.
TMPDIR=$dir scripts/test.sh ./cmd/rollcall/internal/simulation "${flags[@]}" "$@"
