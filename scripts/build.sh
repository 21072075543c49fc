#!/usr/bin/env bash
# Builds the binary as it is released: static, stripped and reproducible.
#
#   scripts/build.sh [FILE]     default bin/rollcall; honours GOOS, GOARCH and ROLLCALL_VERSION
set -euo pipefail
cd "$(dirname "$0")/.."
version=${ROLLCALL_VERSION:-$(git describe --tags --always --dirty 2>/dev/null || echo devel)}

# The tags drop unused parts of gin, gRPC and the validator (decision 040). deploy/docker/Dockerfile repeats them.
CGO_ENABLED=0 exec go build -trimpath -buildvcs=false -tags=nomsgpack,grpcnotrace,validator_novalidatefn \
  -ldflags "-s -w -X main.version=$version" -o "${1:-bin/rollcall}" ./cmd/rollcall
