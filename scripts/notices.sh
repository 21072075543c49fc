#!/usr/bin/env bash
# Prints the licences and notices of everything in a binary: Go, the linked modules and the console's libraries.
#
#   scripts/notices.sh BINARY     built from this tree; fails if a module has no licence file
set -euo pipefail
[[ $# = 1 && -f $1 ]] || { sed -n '2,4p' "$0" | cut -c3- >&2; exit 2; }
modules=$(go version -m "$1" | awk '$1 == "dep" {print $2}')
cd "$(dirname "$0")/.."
export LC_ALL=C

heading() { printf '\n======== %s ========\n\n' "$1"; }

# licences prints the files at the top of a folder, and those of code that a module has taken in below it.
licences() { # name, folder, depth
  local file files
  files=$(cd "$2" && find . -maxdepth "$3" -type f -not -path '*/testdata/*' -not -name '*.go' \
    \( -iname 'licen[cs]e*' -o -iname 'copying*' -o -iname 'notice*' -o -iname 'patents*' \) | sort)
  [ -n "$files" ] || { echo "notices.sh: $1 has no licence file in $2" >&2; return 1; }
  while read -r file; do
    heading "$1: ${file#./}"
    cat "$2/$file"
  done <<<"$files"
}

echo "rollcall contains the following software. The source of each Go module is available under its path and version."
licences "Go $(go env GOVERSION)" "$(go env GOROOT)" 1
# shellcheck disable=SC2086 # one argument for each module
go list -m -f '{{.Path}} {{.Version}} {{.Dir}}' $modules | while read -r path version dir; do
  licences "$path $version" "$dir" 4
done
heading "the web console"
gzip -dc internal/console/dist/assets/licenses.txt.gz
