# What the checks of this folder share: a work folder, the binary, nodes on an address of loopback.
# Everything that was started is stopped at exit.
cd "$(dirname "$0")/../.."
work=$(mktemp -d)
cache=${XDG_CACHE_HOME:-$HOME/.cache}/rollcall-deploy # filled by test/deploy/prepare
PATH=$PATH:$cache/helm/bin:$cache/python/bin
clean_up() { { kill -KILL $(jobs -p); wait; } 2>/dev/null || true; rm -rf "$work"; }
trap clean_up EXIT

# fail ends the test with the logs and the output of the last check.
fail() { tail -n 20 "$work"/*.log "$work/output" 2>/dev/null || true; echo "FAIL  $1"; exit 1; }

check() { # what, command...
  "${@:2}" >"$work/output" 2>&1 || fail "$1"
  echo "ok    $1"
}

same() { check "$1" diff <(echo "$2") <(echo "$3"); } # what, wanted, got

refuses() { # what, text of the error, command...
  ! "${@:3}" >"$work/output" 2>&1 && grep -q "$2" "$work/output" || fail "$1"
  echo "ok    $1"
}

# eventually runs a command until it succeeds, for five minutes at most.
eventually() { # what, command...
  local end=$((SECONDS + 300))
  until "${@:2}" >"$work/output" 2>&1; do
    [ $SECONDS -lt $end ] || fail "$1"
    sleep 0.5
  done
  echo "ok    $1"
}

# retry is for commands that download.
retry() { "$@" || { sleep 5; "$@"; } || { sleep 20; "$@"; }; }

# need_binary sets rollcall to $ROLLCALL_BINARY, or builds one.
need_binary() {
  rollcall=${ROLLCALL_BINARY:-$work/rollcall}
  [ -x "$rollcall" ] || scripts/build.sh "$rollcall"
}

# register adds instances that stay healthy for an hour without beats. The query may hold a range of curl.
register() { # host:port, query
  curl -fsS --fail-early --max-time 10 "$1/nacos/v1/ns/instance?$2" --data-urlencode \
    'metadata={"preserved.heart.beat.timeout":"3600000","preserved.ip.delete.timeout":"7200000"}'
}

# serves_configs succeeds when a node calls a key absent, which takes a leader and the feature level.
serves_configs() { # host:port
  [ "$(curl -s -o /dev/null -w '%{http_code}' --max-time 5 "$1/nacos/v1/cs/configs?group=none&dataId=none")" = 404 ]
}

publish_config() { # host:port, data ID, content
  [ "$(curl -sS --max-time 60 "$1/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=$2" --data-urlencode "content=$3" | tee /dev/stderr)" = true ]
}

# logs_no_errors succeeds when Java logs gain no error line and no stack trace in six seconds. A Nacos client
# repeats a listen that failed after five seconds at most.
logs_no_errors() { # files and folders...
  ls "$@" >/dev/null || return 1
  error_lines "$@" >"$work/errors"
  sleep 6
  error_lines "$@" | diff "$work/errors" -
}
error_lines() { grep -rE '\b(ERROR|SEVERE)\b|^\s+at [a-z]' "$@" | sort || true; }

# shows succeeds when the answer of a URL holds a text.
shows() { [[ $(curl -gfsS --max-time 5 "$1") == *"$2"* ]]; }

# start_nodes starts three nodes on ports 8848 to 8850 of a host; pids has their processes by port.
start_nodes() { # host
  local port
  need_binary
  "$rollcall" secret --file "$work/secret" >/dev/null
  for port in 8848 8849 8850; do
    "$rollcall" serve --data-dir "$work/$port" --http-addr "$1:$port" --peer-addr "$1:$((port - 1000))" \
      --bootstrap-expect 3 --join "$1:7848,$1:7849,$1:7850" --cluster-secret-file "$work/secret" >"$work/$port.log" 2>&1 &
    pids[port]=$!
  done
  eventually "three nodes are ready" curl -fsS --fail-early "$1:[8848-8850]/readyz"
}
