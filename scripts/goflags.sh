# shellcheck shell=sh disable=SC2089,SC2090 # the go command reads the quotes in GOFLAGS
# Sourced: makes the go command compile as for a release. Builds, tests and checks then share one build cache.
#
# One reachable call of reflect.Value.MethodByName makes the linker keep nearly all exported methods. The tags drop two
# sources of such calls, gRPC's debug pages and a rule of the validator, and also gin's unused MessagePack codec.
# test/deploy/package looks for a method that nothing calls, since a limit on the size would fail for new features too.
# If it fails, build with `-ldflags=-dumpdep 2>&1 | grep ReflectMethod` to find the call.
# Dropping S3, traces or DNS would save little, and UPX would turn evictable pages into resident memory.
#
# deploy/docker/Dockerfile repeats the tags.
# A -tags option replaces them, so add to it: -tags "more,$release_tags".
release_tags=nomsgpack,grpcnotrace,validator_novalidatefn
# The compiler and linker are faster with fewer garbage collections, and without the DWARF that a release drops.
release_flags="-trimpath -buildvcs=false -tags=$release_tags -gcflags=all=-dwarf=false '-toolexec=env GOGC=400'"
# gin's BSON codec is never called, and is smaller without inlining. This comes last, since a binary records its last -gcflags.
bson_flags=-gcflags=go.mongodb.org/...=-l
# Inlining takes a third of the compiler's time. These packages are in no release, and their speed is not measured.
test_only_flags=
for only_in_tests in github.com/rollcall-io/rollcall/test/integration github.com/getkin github.com/santhosh-tekuri \
  github.com/nacos-group github.com/alibabacloud-go github.com/aliyun golang.org/x/vuln; do
  test_only_flags="$test_only_flags '-gcflags=$only_in_tests/...=-l -dwarf=false'"
done

# drop_goflags removes a text from GOFLAGS. The go command matches each pattern anew against all imports of each test,
# so every needless pattern delays `go test ./...` by seconds.
drop_goflags() {
  case $GOFLAGS in *"$1"*) GOFLAGS=${GOFLAGS%%"$1"*}${GOFLAGS#*"$1"} ;; esac
}

GOFLAGS=$(go env GOFLAGS)
drop_goflags "$test_only_flags" # a calling script may have sourced this file too
drop_goflags "$release_flags $bson_flags"
GOFLAGS="$GOFLAGS $release_flags$test_only_flags $bson_flags"
export GOFLAGS CGO_ENABLED=0
