# shellcheck shell=bash
# Sourced by scripts/check.sh and .ci/run, after goflags.sh and steps.sh: the static checks that need only Go.
root=$PWD

# formatted also looks at files that git does not know yet.
formatted() {
  local bad
  bad=$(find . \( -name '.?*' -o -name node_modules -o -path ./bin \) -prune -o -name '*.go' \
    -exec env GOGC=400 "$(go env GOROOT)/bin/gofmt" -l {} +) || return
  [ -z "$bad" ] || { echo "run gofmt -w on:"; echo "$bad"; return 1; }
}

# run_staticcheck builds the tool unless it is up to date. `go tool` would ignore the build flags, and so compile the
# standard library once more.
run_staticcheck() { # arguments...
  go build -C "$root" -o bin/tools/ honnef.co/go/tools/cmd/staticcheck &&
    GOGC=400 GOMEMLIMIT=4GiB "$root/bin/tools/staticcheck" "$@"
}

check_format() { step "gofmt" formatted; }
check_vet() { step "go vet" go vet ./...; }
check_staticcheck() { step "staticcheck" run_staticcheck ./...; }
check_api() { step "the promised Go API is compatible with the baseline" keep "${log:?}/api" test/apidiff/run; }
