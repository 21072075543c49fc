#!/usr/bin/env bash
# Runs the tests with nothing but Go installed. ROLLCALL_RACE=1 adds the race detector,
# which needs a C compiler. Arguments go to `go test`; without any: all packages but
# test/e2e, which kills, pauses and partitions real processes and takes as long as the rest. --all adds it.
# Many tests wait more than they work, so that more packages run side by side than there
# are cores; $ROLLCALL_TEST_PACKAGES sets about how many. ROLLCALL_E2E=long asks for full sizes.
set -euo pipefail
cd "$(dirname "$0")/.."
export GIN_MODE=release # or every server lists its routes, and buries a failure
. scripts/goflags.sh
go_test=(go test -shuffle=on -vet=off) # CI runs vet as a step of its own
least=6
if [ "${ROLLCALL_RACE:-0}" != 0 ]; then
  export CGO_ENABLED=1
  command -v "$(go env CC)" >/dev/null 2>&1 || { echo "test.sh: ROLLCALL_RACE needs a C compiler" >&2; exit 2; }
  # bcrypt's cipher shares nothing between goroutines, and takes a second a password when it is instrumented.
  # Tests that build a binary do so as for a release.
  go_test+=(-race -gcflags=golang.org/x/crypto/blowfish=-race=false -exec 'env CGO_ENABLED=0')
  least=4
fi
at_once=$(getconf _NPROCESSORS_ONLN 2>/dev/null || echo 1)
[ "$at_once" -ge $least ] || at_once=$least
at_once=${ROLLCALL_TEST_PACKAGES:-$at_once}
timeout=20m
# Property tests have a fixed seed, so that a result can be repeated. Long runs try new ones.
if [ "${ROLLCALL_E2E:-}" = long ]; then timeout=2h; else export RAPID_SEED=${RAPID_SEED:-1}; fi
# The race detector would sleep for a second at the end of each package.
export GORACE="atexit_sleep_ms=0 ${GORACE:-}"
go_test+=(-timeout "$timeout")
all=false
if [ "${1:-}" = --all ] || [ "${ROLLCALL_E2E:-}" = long ]; then all=true; fi
[ "${1:-}" != --all ] || shift
[ $# -eq 0 ] || exec "${go_test[@]}" -p "$at_once" "$@"

# The packages that mostly wait for clusters, longest first, leave the cores idle half of the time.
# The others mostly cost compiling and linking, which runs in those gaps at the lowest priority.
# All tests run at normal priority.
waiting=(./test/e2e ./raftnode ./test/integration/leases ./client ./test/integration/...)
others=$(go list ./... | grep -vxF "$(go list "${waiting[@]}")")
$all || waiting=("${waiting[@]:1}")
out=$(mktemp)
trap 'rm -f "$out"' EXIT
status=0
# Both are parts of one pipeline so that an interrupt ends both. Their output is not interleaved.
# shellcheck disable=SC2086 # one word per package
"${go_test[@]}" -p $(((at_once + 1) / 2)) -toolexec "nice -n 19 $go_tools" $others >"$out" 2>&1 |
  "${go_test[@]}" -p $((at_once > 1 ? at_once - 1 : 1)) "${waiting[@]}" || status=1
cat "$out"
exit $status
