# shellcheck shell=sh disable=SC2089,SC2090 # the go command reads the quotes in GOFLAGS
# Sourced: makes the go command compile as for a release. Builds, tests and checks then share one build cache.
# The tags drop unused parts of gin, gRPC and the validator (decision 040). deploy/docker/Dockerfile repeats them.
# A -tags option replaces them, so add to it: -tags "more,$release_tags".
release_tags=nomsgpack,grpcnotrace,validator_novalidatefn
# The compiler and linker are faster with fewer garbage collections, and without the DWARF that a release drops.
GOFLAGS="$(go env GOFLAGS) -trimpath -buildvcs=false -tags=$release_tags -gcflags=all=-dwarf=false '-toolexec=env GOGC=400'"
# Inlining takes a third of the compiler's time. These packages are in no release, and their speed is not measured.
for only_in_tests in github.com/rollcall-io/rollcall/test/integration github.com/getkin github.com/santhosh-tekuri \
  github.com/nacos-group github.com/alibabacloud-go github.com/aliyun golang.org/x/vuln; do
  GOFLAGS="$GOFLAGS '-gcflags=$only_in_tests/...=-l -dwarf=false'"
done
GOFLAGS="$GOFLAGS -gcflags=go.mongodb.org/...=-l"
export GOFLAGS CGO_ENABLED=0
