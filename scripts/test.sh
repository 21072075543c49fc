#!/usr/bin/env bash
# Runs the tests with nothing but Go installed. With a C compiler there, the race
# detector is on as well. Arguments go to `go test`; without any: all packages, those
# that take longest first. Many tests wait more than they work, so that more packages run
# side by side than there are cores; $ROLLCALL_TEST_PACKAGES says how many.
set -euo pipefail
cd "$(dirname "$0")/.."
export GIN_MODE=release # or every server lists its routes, and buries a failure
flags=()
if [ "$(go env CGO_ENABLED)" = 1 ] && command -v "$(go env CC)" >/dev/null 2>&1; then
  # bcrypt's cipher shares nothing between goroutines, and takes a second a password when it is instrumented.
  flags+=(-race -gcflags=golang.org/x/crypto/blowfish=-race=false)
else
  echo "no C compiler: running without the race detector"
fi
at_once=$(getconf _NPROCESSORS_ONLN 2>/dev/null || echo 1)
[ "$at_once" -ge 4 ] || at_once=4
if [ $# -eq 0 ]; then set -- ./test/e2e ./test/integration/... ./raftnode ./client ./httpapi ./...; fi
exec go test -shuffle=on -timeout 20m -p "${ROLLCALL_TEST_PACKAGES:-$at_once}" "${flags[@]}" "$@"
