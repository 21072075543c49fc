#!/usr/bin/env bash
# Runs the tests with nothing but Go installed.
#
#   scripts/test.sh                   --quick
#   scripts/test.sh --quick [FLAGS]   the unit tests with -short, and one test of three nodes
#   scripts/test.sh --rest [FLAGS]    what --full has and --quick leaves out or shortens
#   scripts/test.sh --full [FLAGS]    all but test/e2e, which kills, pauses and partitions real processes
#   scripts/test.sh --all [FLAGS]     with test/e2e, which takes as long as the rest
#   scripts/test.sh FLAGS             --full, so that -run NAME finds a test in any package
#   scripts/test.sh PACKAGES [FLAGS]  only these, as in ./fsm -run NAME. FLAGS go to `go test`
#
#   ROLLCALL_RACE=1            adds the race detector, which needs a C compiler
#   ROLLCALL_RACE=core         if no package is named, adds it only for core_packages below, as CI does
#   ROLLCALL_E2E=long          asks for full sizes and new seeds, and makes --all the default
#   ROLLCALL_TEST_PACKAGES=N   runs N packages at once; the default is at least 5, because some tests mostly wait
#   ROLLCALL_KEEP_BINARIES=0   keeps no test binaries in the build cache (about 3 GB), and so links each at every run
set -euo pipefail
cd "$(dirname "$0")/.."
command -v go >/dev/null || { echo "test.sh: Go is not in the PATH" >&2; exit 2; }
export GIN_MODE=release # or every server lists its routes, and buries a failure
. scripts/goflags.sh
race=${ROLLCALL_RACE:-0}
if [ "$race" != 0 ]; then
  command -v "$(go env CC)" >/dev/null 2>&1 || { echo "test.sh: ROLLCALL_RACE needs a C compiler" >&2; exit 2; }
fi
cores=$(getconf _NPROCESSORS_ONLN 2>/dev/null || echo 1)
at_once=${ROLLCALL_TEST_PACKAGES:-$((cores > 5 ? cores : 5))}
export ROLLCALL_E2E=${ROLLCALL_E2E:-short} # without it, test/e2e runs nothing
timeout=20m
order=1 # of the tests in a package
selection=--full
[ $# -gt 0 ] || selection=--quick
if [ "$ROLLCALL_E2E" = long ]; then
  timeout=2h
  order=on
  selection=--all
fi
case ${1:-} in
  --quick | --rest | --full | --all) selection=$1 && shift ;;
  -h | -help | --help) sed -n '2,16p' scripts/test.sh | cut -c3- && exit ;;
esac

flags=(-shuffle="$order" -vet=off -timeout "$timeout" -p "$at_once") # CI runs vet as a step of its own
[ "${ROLLCALL_KEEP_BINARIES:-1}" = 0 ] || flags+=(-toolexec "\"$PWD/scripts/link-once.sh\" \"$(go env GOCACHE)/rollcall-test-binaries\"")

plain() { go test "${flags[@]}" "$@"; }

# bcrypt's cipher shares nothing between goroutines, and takes a second a password when it is instrumented. The same holds for the
# arithmetic of TLS, which would make each connection between nodes more than twice as costly. The detector would sleep
# for a second at the end of each package. Tests that build a binary do so as for a release.
with_detector() {
  CGO_ENABLED=1 GORACE="atexit_sleep_ms=0 ${GORACE:-}" plain -race -exec 'env CGO_ENABLED=0' \
    -gcflags=golang.org/x/crypto/blowfish=-race=false -gcflags=crypto/internal/fips140/{mlkem,edwards25519/field,sha3}=-race=false "$@"
}

# core_packages prints the packages that start a goroutine or synchronize. The detector makes a test four times as
# costly, so this leaves out the commands and the largest suites. The other cluster suites still run fsm, httpapi and server.
core_packages() {
  local costly=(./cmd/... ./examples/... ./fsm ./httpapi ./server ./test/{arch,e2e,faults,internal,perf,powercut}/...
    ./internal/testkit/{harness,netns,nodes,retry}
    ./test/integration/{api,consensus,grpc,leases,releases,requests,restart})
  go list -f '{{.ImportPath}} {{.Dir}}' ./... | while read -r package folder; do
    if [[ $package == */test/integration/* ]] || grep -qE '^[[:space:]]*go .*\(|\.Go\(|"sync(/atomic)?"' "$folder"/*.go; then
      echo "$package"
    fi
  done | grep -vxF "$(go list "${costly[@]}")"
}

# classify prints each package that has tests, after one of three words:
#   other       --quick leaves it out. It tests a tool or an example, or its test binary contains a Raft node. Such a
#               binary takes seconds to link even if every test in it is skipped.
#   shortened   --quick runs it, and -short makes it do less. rapid then plays a fifth of its rounds.
#   whole       --quick runs all of it.
classify() {
  local module package has_node has_rapid folder
  module=$(go list -m)
  drop_goflags "$test_only_flags" # only in this subshell
  go list -test -f '{{.ImportPath}} {{join .Deps " "}} ' ./... |
    awk -v node=" $module/raftnode " 'sub(/\.test$/, "", $1) { $0 = $0 " "; print $1, index($0, node), index($0, " pgregory.net/rapid ") }' |
    while read -r package has_node has_rapid; do
      folder=${package#"$module"/}
      if [ "$folder" = test/internal/smoke ]; then
        echo "whole $package"
      elif [[ $has_node != 0 || $folder =~ ^(test|examples)/|^internal/testkit/(harness|netns|nodes)$ ]]; then
        echo "other $package"
      elif [ "$has_rapid" != 0 ] || grep -qF 'testing.Short()' "$folder"/*_test.go; then
        echo "shortened $package"
      else
        echo "whole $package"
      fi
    done
}
of_class() { awk -v class="^($1)$" '$1 ~ class { print $2 }' <<<"$classes"; }
count() { grep -c . <<<"$1"; }

run=plain
[ "$race" = 0 ] || run=with_detector
for argument; do
  case $argument in . | ./* | ../* | "$PWD"* | all | github.com/*) $run "$@"; exit ;; esac
done

echo "Listing the packages."
# The longest come first, so that the others are compiled while those wait.
packages=$(go list ./test/e2e ./cmd/rollcall/internal/clitest ./test/integration/grpc ./cmd/rollcall/internal/simulation \
  ./raftnode ./httpapi ./server ./cmd/rollcall ./client ./test/integration/... ./...)
[ "$selection" = --all ] || packages=$(grep -v '/test/e2e$' <<<"$packages")
case $selection in
  --quick)
    classes=$(classify)
    packages=$(grep -xF "$(of_class 'whole|shortened')" <<<"$packages")
    flags+=(-short)
    drop_goflags "$test_only_flags" # these tests import none of those packages
    ;;
  --rest)
    classes=$(classify)
    packages=$(grep -vxF "$(of_class whole)" <<<"$packages")
    ;;
esac
echo "Compiling and testing $(count "$packages") packages ($selection). Each prints a line when it is done; the first run takes minutes."

status=0
# shellcheck disable=SC2046,SC2086 # one word per package
if [ "$race" = core ]; then
  core=$(core_packages)
  plain $(grep -vxF "$core" <<<"$packages") "$@" || status=1
  with_detector $(grep -xF "$core" <<<"$packages") "$@" || status=1
else
  $run $packages "$@" || status=1
fi

if [ "$selection" = --quick ]; then
  if [ $status = 0 ]; then echo "Passed in $SECONDS s."; else echo "FAILED: see the lines with FAIL above."; fi
  echo "Left out: $(count "$(of_class other)") packages with tests of whole nodes, such as httpapi, raftnode, client and cmd," \
    "and the longest tests and further rounds in $(count "$(of_class shortened)"). Run one with scripts/test.sh ./httpapi, or all with scripts/test.sh --all"
fi
exit $status
