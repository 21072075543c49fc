#!/usr/bin/env bash
# Fails if `make generate` would change a file. It generates into a copy, so the tree stays as it is. Needs protoc.
set -euo pipefail
cd "$(dirname "$0")/.."
command -v protoc >/dev/null || { echo "protoc is missing: apt-get install protobuf-compiler" >&2; exit 1; }
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
mkdir "$copy/internal"
cp Makefile go.mod go.sum "$copy"
cp -R internal/codec "$copy/internal"
make -s -C "$copy" generate
# The header names the version of protoc, which differs between machines.
diff -ru -I '^//.*protoc  *v[0-9]' internal/codec "$copy/internal/codec" || { echo "run make generate and commit the result" >&2; exit 1; }
