#!/usr/bin/env bash
# Warns if this machine's Go is not the newest patch release of its version. The standard library is linked into
# the binary, so a build with an older one lacks its security fixes. It asks the module proxy, and never fails.
set -euo pipefail
installed=$(go env GOVERSION)
if [[ ! $installed =~ ^go(1\.[0-9]+)\.([0-9]+) ]]; then
  echo "warning: $installed is not a stable release of Go" >&2
  exit 0
fi
series=${BASH_REMATCH[1]}
patch=${BASH_REMATCH[2]}

newest=$(GOFLAGS=-mod=mod go -C / list -m -f '{{.Version}}' "go@$series" 2>/dev/null) || newest=
if [[ ! $newest =~ ^1\.[0-9]+\.([0-9]+)$ ]]; then
  echo "warning: the module proxy did not say whether Go $series.$patch is the newest patch release; see https://go.dev/dl" >&2
elif [ "${BASH_REMATCH[1]}" -gt "$patch" ]; then
  echo "warning: Go $series.$patch lacks the fixes of Go $newest; install that and build again before you publish or deploy" >&2
fi
