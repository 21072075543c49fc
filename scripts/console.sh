#!/usr/bin/env bash
# Builds the web console. Needs Node.js 26 or newer; `go build` does not, as internal/console/dist is committed.
#
#   scripts/console.sh build   format, check types against docs/openapi.json, write internal/console/dist
#   scripts/console.sh check   fail on a format or type error, or when internal/console/dist is not up to date
#   scripts/console.sh types   only check types
#   scripts/console.sh prepare only install the npm packages
#   scripts/console.sh dev     serve the sources with live reload, against $ROLLCALL_ADDR (127.0.0.1:8848)
set -euo pipefail
case "$#:${1:-}" in 1:build | 1:check | 1:types | 1:prepare | 1:dev) ;; *) sed -n '2,8p' "$0" | cut -c3- >&2; exit 2 ;; esac
cd "$(dirname "$0")/../internal/console/web"
[ node_modules/.package-lock.json -nt package-lock.json ] || npm ci
[ "$1" != prepare ] || exit 0
PATH=$PWD/node_modules/.bin:$PATH

format() { prettier --config .prettierrc --log-level warn "$1" . '../../../test/console/**/*.js'; }
build() { tsc && NODE_ENV=production vite build --logLevel warn --emptyOutDir --outDir "$1"; }

openapi-typescript ../../../docs/openapi.json --default-non-nullable=false --output src/api/schema.d.ts
case $1 in
  build) format --write; build ../dist ;;
  types) tsc ;;
  dev) exec vite ;;
  check)
    fresh=$(mktemp -d)
    trap 'rm -rf "$fresh"' EXIT
    format --check
    build "$fresh"
    diff -rq "$fresh" ../dist || { echo "internal/console/dist is not up to date: run scripts/console.sh build"; exit 1; }
    ;;
esac
