# shellcheck shell=sh disable=SC2089,SC2090 # the go command reads the quotes in GOFLAGS
# Sourced: makes the go command compile as for a release. Builds, tests and checks then share one build cache.
# The tags drop unused parts of gin, gRPC and the validator (decision 040). deploy/docker/Dockerfile repeats them.
# A -tags option replaces them, so add to it: -tags "more,$release_tags".
release_tags=nomsgpack,grpcnotrace,validator_novalidatefn
# The compiler and linker are faster with fewer garbage collections, and without the DWARF that a release drops.
go_tools="env GOGC=400"
GOFLAGS="$(go env GOFLAGS) -trimpath -buildvcs=false -tags=$release_tags -gcflags=all=-dwarf=false -gcflags=go.mongodb.org/...=-l '-toolexec=$go_tools'"
export GOFLAGS CGO_ENABLED=0
