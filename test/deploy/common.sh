# What the checks of this folder share: a work folder, the binary, nodes on an address of loopback.
# Everything that was started is stopped at exit.
cd "$(dirname "$0")/../.."
work=$(mktemp -d)
trap '{ kill -KILL $(jobs -p); wait; } 2>/dev/null || true; rm -rf "$work"' EXIT

# eventually runs a command until it succeeds, for two minutes at most.
eventually() { # what, command...
  local what=$1 end=$((SECONDS + 120)); shift
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { tail -n 20 "$work"/*.log; echo "FAIL  $what"; exit 1; }
    sleep 0.5
  done
  echo "ok    $what"
}

# shows succeeds when the answer of a URL holds a text.
shows() { [[ $(curl -gfsS --max-time 5 "$1") == *"$2"* ]]; }

# start_nodes starts three nodes on ports 8848 to 8850 of a host; pids has their processes by port.
start_nodes() { # host
  local port rollcall=${ROLLCALL_BINARY:-$work/rollcall}
  [ -x "$rollcall" ] || go build -o "$rollcall" ./cmd/rollcall
  "$rollcall" secret --file "$work/secret" >/dev/null
  for port in 8848 8849 8850; do
    "$rollcall" serve --data-dir "$work/$port" --http-addr "$1:$port" --peer-addr "$1:$((port - 1000))" \
      --bootstrap-expect 3 --join "$1:7848,$1:7849,$1:7850" --cluster-secret-file "$work/secret" 2>"$work/$port.log" &
    pids[port]=$!
  done
  eventually "three nodes are ready" curl -fsS --fail-early "$1:[8848-8850]/readyz"
}
