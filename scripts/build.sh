#!/usr/bin/env bash
# Builds the binary as it is released: static, stripped and reproducible.
#
#   scripts/build.sh [FILE]     default bin/rollcall; honours GOOS, GOARCH and ROLLCALL_VERSION
set -euo pipefail
cd "$(dirname "$0")/.."
version=${ROLLCALL_VERSION:-$(cat cmd/rollcall/VERSION)}

. scripts/goflags.sh
exec go build -ldflags "-s -w -X main.version=$version" -o "${1:-bin/rollcall}" ./cmd/rollcall
