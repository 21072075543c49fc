#!/usr/bin/env bash
# What to run before each commit, also as `make check`. It needs only Go, and for the API check the commit in
# .ci/baseline. It goes on after a failure, and ends with the names of the steps that failed.
#
#   scripts/check.sh                   all of: format vet staticcheck api tests; arch is a part of tests
#   scripts/check.sh PART...           only these
#   scripts/check.sh [PART...] ARG...  the rest goes to scripts/test.sh, as in -count=1 or ./fsm -run NAME
set -uo pipefail
cd "$(dirname "$0")/.." || exit
usage() { sed -n '2,7p' scripts/check.sh | cut -c3- >&2; exit 2; }
parts=
while [ $# -gt 0 ]; do
  case $1 in
    format | vet | staticcheck | arch | api | tests) parts+=" $1" && shift ;;
    -h | -help | --help) usage ;;
    -* | ./*) break ;;
    *) echo "check.sh: there is no part '$1'" >&2; usage ;;
  esac
done
command -v go >/dev/null || { echo "check.sh: Go is not in the PATH" >&2; exit 2; }
. scripts/goflags.sh
. scripts/steps.sh
. scripts/static.sh

parts=${parts:-format vet staticcheck api tests}

static_parts() {
  for part in $parts; do
    case $part in
      arch) step "import rules and what the docs quote (test/arch)" scripts/test.sh ./test/arch ;;
      tests) ;;
      *) "check_$part" ;;
    esac
  done
  return 0
}

# The static parts leave a core idle, so they run beside the tests.
static_parts &
if [[ $parts == *tests* ]]; then
  echo "      the tests are running"
  [ $# -gt 0 ] || set -- --full
  step "tests (scripts/test.sh $*)" scripts/test.sh "$@"
fi
wait $! || step "the static parts ended before their last step" false
summary
