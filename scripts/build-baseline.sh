#!/usr/bin/env bash
# Builds the commit in .ci/baseline, for tests and benchmarks that compare with it.
#
#   scripts/build-baseline.sh FILE    copies $ROLLCALL_PREVIOUS instead, if that is set
set -euo pipefail
[ $# -eq 1 ] || { sed -n '2,4p' "$0" | cut -c3- >&2; exit 2; }
out=$(realpath -m "$1")
mkdir -p "$(dirname "$out")"
[ -z "${ROLLCALL_PREVIOUS:-}" ] || exec cp "$ROLLCALL_PREVIOUS" "$out"
cd "$(dirname "$0")/.."
commit=$(cat .ci/baseline)
git cat-file -e "$commit" || { echo "no $commit here: run test/upgrade/run prepare" >&2; exit 1; }
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
git archive "$commit" | tar -x -C "$dir"
. scripts/goflags.sh # not that commit's own, so that both trees share their compiled dependencies
go build -C "$dir" -ldflags "-s -w -X main.version=${commit:0:7}" -o "$out" ./cmd/rollcall
