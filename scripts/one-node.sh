# shellcheck shell=bash
# Sourced by test scripts that need one node: a temporary directory, the binary, polling and clean-up.
tmp=$(mktemp -d) port=${PORT:-14848}
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$tmp"' EXIT
rollcall=${ROLLCALL_BINARY:-$tmp/rollcall}
[ -x "$rollcall" ] || go build -o "$rollcall" ./cmd/rollcall
export ROLLCALL_ADDR=127.0.0.1:$port

fail() { echo "FAIL  $1"; tail -n 20 "$tmp"/*.log 2>/dev/null; exit 1; }

await() { # what, command...
  local end=$((SECONDS + 60))
  until "${@:2}" >"$tmp/last.log" 2>&1; do
    [ $SECONDS -lt $end ] || fail "$1"
    sleep 0.2
  done
  echo "ok    $1"
}

start_node() { # flag...
  "$rollcall" serve --data-dir "$tmp/data" --http-addr "$ROLLCALL_ADDR" --grpc-addr off "$@" >"$tmp/node.log" 2>&1 &
  node=$!
  await "the node is ready" curl -fs "$ROLLCALL_ADDR/readyz"
}

stop_node() { kill "$node" && wait "$node"; }
