#!/usr/bin/env bash
# Lists the files on which the result of a make target depends: the product, and the tests that its recipe reaches.
# The release check keeps a pass for as long as these are unchanged.
#
#   scripts/target-inputs.sh TARGET
#
# A test reaches each folder of tests, package and page that it names outside a comment, as in an import or a command.
set -euo pipefail
cd "$(dirname "$0")/.."
[ $# -eq 1 ] || { sed -n '2,7p' "$0" | cut -c3- >&2; exit 2; }

files() { git ls-files -co --exclude-standard -- "$@"; }
product() { files . ':!test' ':!examples' ':!docs' ':!.github' ':!.ci/run' ':!Makefile' ':!*.md' ':!*_test.go' ':!*/testdata/*' \
  ':!scripts/release-check.sh' ':!scripts/target-inputs.sh'; }

# named prints the paths that its input names. A script in test/ writes another folder there as ../NAME.
named() {
  sed -E '/^[[:space:]]*(#|\/\/)/d; /go build/s# \./cmd/rollcall##; s#(\.\./)+docs/#docs/#g; s#(\.\./)+internal/##g' | # to build the product needs none of its tests
    { grep -aoE '\btest/(internal/|integration/|faults/)?[a-z0-9]+|\bexamples\b|\bdocs/[a-z-]+\.md|\bdeploy/[a-z/]+README\.md|\.\./[a-z0-9]+| \./[a-z][a-z0-9/]*' || true; } |
    sed -E 's#^\.\./#test/#; s#^ \./##; s#/$##' | sort -u
}

# references prints the text of the files in its input. Of Go code it takes only imports and relative paths, since messages name other tests.
references() {
  local all
  all=$(cat)
  grep -vE '\.(go|md|patch)$' <<<"$all" | xargs -rd '\n' cat || true
  grep '\.go$' <<<"$all" | xargs -rd '\n' grep -hE '"github.com/rollcall-io/rollcall/|\.\./' || true
}

git rev-parse --git-dir >/dev/null
recipe=$(make -n --no-print-directory "$1")
if [ "$1" = ci ]; then # it also checks the manual
  files .
  exit
fi
reached=$(named <<<"$recipe")
if [ -z "$reached" ] || grep -qE '\./\.\.\.|\.ci/run|scripts/faults\.sh' <<<"$recipe"; then # these choose their tests themselves
  files . ':!docs/performance.md' ':!CHANGELOG.md' ':!README*.md'
  exit
fi

tests=
while :; do
  mapfile -t paths <<<"$reached"
  before=$tests tests=$(files "${paths[@]}")
  [ "$tests" != "$before" ] || break
  reached=$({ echo "$reached"; references <<<"$tests" | named; } | sort -u)
done
{ product; echo "$tests"; } | sort -u
