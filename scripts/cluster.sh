#!/usr/bin/env bash
# Runs a three-node cluster of local processes, for trying things out.
#
#   scripts/cluster.sh up         build the binary, make a secret, start n1 n2 n3, wait until all are ready
#   scripts/cluster.sh up --sites 2
#                                 also start n4 n5 n6 as a second cluster, ten ports higher. The sites, east and west, are
#                                 linked without tokens, and public falls back to the other's, until down --wipe
#   scripts/cluster.sh status     a table: process, readiness, leader, applied index
#   scripts/cluster.sh kill N     kill -9 node N (1 to 3, or to 6 with two sites)
#   scripts/cluster.sh restart N  start node N again (after stopping it if it runs)
#   scripts/cluster.sh down       stop all nodes in order; the data stays (down --wipe removes it)
#
# Everything lives in .cluster/ (or $ROLLCALL_CLUSTER_DIR): the binary, the secret, data and logs of each node.
# n1, n2, n3 listen on $ROLLCALL_CLUSTER_HTTP_PORT (8848) and $ROLLCALL_CLUSTER_PEER_PORT (7848) and the two
# ports after each, and for gRPC 1000 above the former; without the variables a cluster keeps those that it has. ROLLCALL_AUTH=true and other
# settings pass through.
set -euo pipefail
dir=${ROLLCALL_CLUSTER_DIR:-}
case $dir in '' | /*) ;; *) dir=$PWD/$dir ;; esac
cd "$(dirname "$0")/.."
dir=${dir:-.cluster}

die() { echo "cluster.sh: $*" >&2; exit 1; }
usage() { sed -n '2,16p' "$0" | cut -c3-; }
port() { # environment variable, default, kept value
  local want=${!1:-${3:-$2}}
  [[ $want =~ ^[1-9][0-9]{0,4}$ ]] && [ "$want" -le 64533 ] || die "$1=$want: must be a port from 1 to 64533"
  echo "$want"
}
kept_http='' kept_peer=''
if [ -f "$dir/ports" ]; then read -r kept_http kept_peer <"$dir/ports"; fi
http_base=$(port ROLLCALL_CLUSTER_HTTP_PORT 8848 "$kept_http")
peer_base=$(port ROLLCALL_CLUSTER_PEER_PORT 7848 "$kept_peer")
kept_sites=1
if [ -f "$dir/west.yaml" ]; then kept_sites=2; fi
sites=$kept_sites

nodes() { seq 1 $((3 * sites)); }
node_number() { [[ ${1:-} =~ ^[1-6]$ && $1 -le $((3 * sites)) ]] || die "which node? give 1 to $((3 * sites)), got '${1:-}'"; }
site_of() { if [ "$1" -le 3 ]; then echo east; else echo west; fi; }
offset() { echo $(($1 <= 3 ? $1 - 1 : $1 + 6)); }
http_port() { echo $((http_base + $(offset "$1"))); }
peer_port() { echo $((peer_base + $(offset "$1"))); }
three() { echo "$1:$2,$1:$(($2 + 1)),$1:$(($2 + 2))"; } # host, first port
pid_of() { cat "$dir/n$1.pid" 2>/dev/null || true; }
running() {
  local pid program
  pid=$(pid_of "$1")
  [ -n "$pid" ] && kill -0 "$pid" 2>/dev/null || return 1
  program=$(ps -o comm= -p "$pid" 2>/dev/null) # macOS prints the whole path
  [ "${program##*/}" = rollcall ]
}
ready() { "$dir/rollcall" health --addr "127.0.0.1:$(http_port "$1")" >/dev/null 2>&1; }

start_node() {
  local n=$1 first=1 secret=secret
  if running "$n"; then return; fi
  if [ "$n" -gt 3 ]; then first=4 secret=west.secret; fi
  if [ ! -f "$dir/$secret" ]; then (umask 077; head -c 32 /dev/urandom | od -An -tx1 | tr -d ' \n' >"$dir/$secret"); fi
  local site=(--join "$(three 127.0.0.1 "$(peer_port $first)")" --cluster-secret-file "$dir/$secret")
  if [ "$sites" = 2 ]; then site+=(--config "$dir/$(site_of "$n").yaml" --auth=false); fi
  "$dir/rollcall" serve --node-id "n$n" --data-dir "$dir/n$n" \
    --http-addr "127.0.0.1:$(http_port "$n")" --peer-addr "127.0.0.1:$(peer_port "$n")" \
    --advertise "127.0.0.1:$(peer_port "$n")" --bootstrap-expect 3 "${site[@]}" >>"$dir/n$n.log" 2>&1 </dev/null &
  echo $! >"$dir/n$n.pid"
}

stop_node() { # $1 node, $2 signal
  local pid; pid=$(pid_of "$1")
  if running "$1"; then
    kill "-$2" "$pid"
    for _ in $(seq 1 150); do running "$1" || break; sleep 0.1; done
    if running "$1"; then echo "n$1 does not stop in 15 s: killed" >&2; kill -KILL "$pid"; fi
  fi
  rm -f "$dir/n$1.pid"
}

wait_ready() { # nodes
  local n left=30
  for n in "$@"; do
    until ready "$n"; do
      running "$n" || { echo; tail -n 3 "$dir/n$n.log" >&2; die "n$n ended at start; its log is $dir/n$n.log"; }
      [ $left -gt 0 ] || { echo; "$dir/rollcall" health --addr "127.0.0.1:$(http_port "$n")" || true; die "n$n is not ready after 30 s; its log is $dir/n$n.log"; }
      left=$((left - 1)); printf '.'; sleep 1
    done
  done
  echo
}

header() { # node, header name
  local name value
  { exec 3<>"/dev/tcp/127.0.0.1/$(http_port "$1")"; } 2>/dev/null || return 0
  printf 'GET /nacos/v1/ns/service/list?pageNo=1&pageSize=1 HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
  while IFS=$': \r' read -r -t 2 name value <&3 && [ -n "$name" ]; do
    if [ "$name" = "$2" ]; then echo "${value%$'\r'}"; fi
  done
  exec 3<&- 3>&-
}

choose_sites() { # the arguments of up
  case "$*" in
    '') ;;
    --sites[\ =]1) [ "$kept_sites" = 1 ] || die "$dir has two sites: scripts/cluster.sh down --wipe first" ;;
    --sites[\ =]2) sites=2 ;;
    *) die "up takes nothing, --sites 1 or --sites 2, got '$*'" ;;
  esac
  if [ "$sites" = 1 ]; then return; fi
  [[ ${ROLLCALL_AUTH:-false} = false && -z ${ROLLCALL_CONFIG:-} ]] ||
    die "two sites run with --auth=false and with their own settings files: unset ROLLCALL_AUTH and ROLLCALL_CONFIG"
  [ "$http_base" -le 64523 ] || die "ROLLCALL_CLUSTER_HTTP_PORT=$http_base: must be at most 64523 with two sites"
}

write_link() { # the first node of this site, and of the other
  cat >"$dir/$(site_of "$1").yaml" <<EOT
links:
  - name: east-west
    servers: [$(three http://127.0.0.1 "$(http_port "$2")")]
    mirror: [{from: public, to: $(site_of "$2")}]
    lend: [public]
EOT
}

fall_back() { # the first node of this site, and of the other
  local addr said left=30
  addr=127.0.0.1:$(http_port "$1")
  until [[ $("$dir/rollcall" status --addr "$addr" -o yaml 2>&1) =~ state:\ (live|holding|incomplete) ]]; do
    [ $left -gt 0 ] || die "the mirror in $(site_of "$1") is not live after 30 s: $dir/rollcall doctor --addr $addr says why"
    left=$((left - 1)); sleep 1
  done
  said=$("$dir/rollcall" namespaces set public --fallback "$(site_of "$2")" --yes --addr "$addr" 2>&1) || die "$said"
}

# build takes the flags of scripts/test.sh, so that the tests need not compile the same packages again.
build() {
  command -v go >/dev/null || die "Go is not in the PATH: https://go.dev/doc/install"
  echo "building $dir/rollcall; the first time, Go downloads modules and compiles about 900 packages, which takes minutes"
  GOFLAGS="$(go env GOFLAGS) -v" scripts/build.sh "$dir/rollcall" 2>&1 | count_packages
}

# count_packages replaces the names that `go build -v` prints by a count, and passes downloads and errors on.
count_packages() {
  local line compiled=0
  while IFS= read -r line; do
    if [[ $line == *[[:space:]]* ]]; then
      echo "$line" >&2
      continue
    fi
    compiled=$((compiled + 1))
    if [ $((compiled % 100)) = 0 ]; then echo "  $compiled packages after $SECONDS s"; fi
  done
}

up() {
  local n
  if [ "${kept_http:-$http_base} ${kept_peer:-$peer_base} $kept_sites" != "$http_base $peer_base $sites" ]; then
    for n in $(nodes); do stop_node "$n" TERM; done # all of them move, or get the link
  fi
  mkdir -p "$dir"
  echo "$http_base $peer_base" >"$dir/ports"
  build
  if [ "$sites" = 2 ]; then write_link 1 4; write_link 4 1; fi
  for n in $(nodes); do start_node "$n"; done
  printf 'waiting for three ready nodes '
  wait_ready 1 2 3
  if [ "$sites" = 1 ]; then status; suggest; return; fi
  printf 'waiting for the second site and the link '
  wait_ready 4 5 6
  fall_back 1 4; fall_back 4 1
  status; suggest_sites
}

suggest_sites() {
  local east west
  east=127.0.0.1:$(http_port 1) west=127.0.0.1:$(http_port 4)
  cat <<EOT

Consoles: http://$east/ui/ (east, n1 to n3) and http://$west/ui/ (west, n4 to n6)

Try next: register in west, and east falls back to it (without heartbeats it is unhealthy after 15 s):
  curl -X POST 'http://$west/nacos/v1/ns/instance?serviceName=hello&ip=10.2.0.1&port=8080'
  curl 'http://$east/nacos/v1/ns/instance/list?serviceName=hello'
  for n in 4 5 6; do scripts/cluster.sh kill \$n; done
  $dir/rollcall status --addr $east   # the mirror is stale after 30 s
  scripts/cluster.sh up; scripts/cluster.sh down
EOT
}

suggest() {
  local a=127.0.0.1:$(http_port 1) b=127.0.0.1:$(http_port 3)
  cat <<EOT

Console: http://$a/ui/
Command line: $dir/rollcall

Try next (nobody sends beats for this instance: unhealthy after 15 s, gone after 30 s):
  curl -X POST 'http://$a/nacos/v1/ns/instance?serviceName=hello&ip=10.0.0.1&port=8080'
  curl 'http://$b/nacos/v1/ns/instance/list?serviceName=hello'
  scripts/cluster.sh kill 1 && curl 'http://$b/nacos/v1/ns/instance/list?serviceName=hello'
  scripts/cluster.sh restart 1; scripts/cluster.sh status; scripts/cluster.sh down
EOT
}

status() {
  local n state is leader index bad=0
  printf '%-5s %-8s %-16s %-10s %-7s %s\n' NODE PID HTTP STATE LEADER INDEX
  for n in $(nodes); do
    leader=- index=-
    if ! running "$n"; then state=stopped; bad=1
    else
      if ready "$n"; then state=ready; else state=not-ready; bad=1; fi
      leader=$(header "$n" X-Rollcall-Leader); index=$(header "$n" X-Rollcall-Index)
    fi
    is=$(running "$n" && pid_of "$n" || echo -)
    printf '%-5s %-8s %-16s %-10s %-7s %s\n' "n$n" "$is" "127.0.0.1:$(http_port "$n")" "$state" "${leader:--}" "${index:--}"
  done
  return $bad
}

restart() {
  [ -x "$dir/rollcall" ] || die "no cluster in $dir: scripts/cluster.sh up first"
  stop_node "$1" TERM; start_node "$1"
  local n up=0
  for n in $(nodes); do
    if [ "$(site_of "$n")" = "$(site_of "$1")" ] && running "$n"; then up=$((up + 1)); fi
  done
  if [ $up -eq 1 ] && running "$1"; then echo "n$1 is started, and needs a second node of its cluster for a majority"; else wait_ready "$1"; fi
  status || true
}

down() {
  local n
  for n in $(nodes); do stop_node "$n" TERM; done
  if [ "${1:-}" = --wipe ]; then rm -rf "$dir"; echo "stopped, data removed"; return; fi
  echo "stopped; data and logs stay in $dir (scripts/cluster.sh up goes on with them)"
}

case "${1:-}" in
  up) choose_sites "${@:2}" ;;
  status) [ $# -eq 1 ] || die "$1 takes no argument '$2'" ;;
  kill | restart) node_number "${2:-}"; [ $# -eq 2 ] || die "$1 takes one node, not also '$3'" ;;
  down) [[ $# -eq 1 || $# -eq 2 && $2 = --wipe ]] || die "down takes nothing or --wipe, got '$2'" ;;
esac
case "${1:-}" in
  up) up ;;
  status) status ;;
  kill) running "$2" || die "n$2 does not run"; stop_node "$2" KILL; echo "n$2 killed; next: scripts/cluster.sh status, scripts/cluster.sh restart $2" ;;
  restart) restart "$2" ;;
  down) down "${2:-}" ;;
  help | -h | --help) usage ;;
  '') usage; exit 2 ;;
  *) usage; die "unknown command '$1'" ;;
esac
