#!/usr/bin/env bash
# Runs `rollcall bench LOAD [FLAG...]` on three new local nodes. With ROLLCALL_TEST_RNACOS=PATH three nodes of that
# r-nacos binary are the peer of the loads compare and configs. Everything runs in a network
# namespace of its own, so the script needs Linux and root or user namespaces.
set -euo pipefail

if [ -z "${ROLLCALL_BENCH_DIR:-}" ]; then
  rnacos=${ROLLCALL_TEST_RNACOS:+$(realpath -e "$ROLLCALL_TEST_RNACOS")}
  cd "$(dirname "$0")/.."
  dir=$(mktemp -d)
  trap 'rm -rf "$dir"' EXIT
  if [ -n "${ROLLCALL_BINARY:-}" ]; then cp "$ROLLCALL_BINARY" "$dir/rollcall"; else scripts/build.sh "$dir/rollcall"; fi
  isolate=(unshare -n)
  [ "$(id -u)" = 0 ] || isolate+=(-r)
  ROLLCALL_BENCH_DIR=$dir ROLLCALL_TEST_RNACOS=$rnacos "${isolate[@]}" scripts/bench-local.sh "$@"
  exit
fi

dir=$ROLLCALL_BENCH_DIR rnacos=$ROLLCALL_TEST_RNACOS pids=()
unset ROLLCALL_BENCH_DIR ROLLCALL_TEST_RNACOS ROLLCALL_BINARY # rollcall reads its settings from such variables
cd "$dir"
trap 'kill "${pids[@]}" 2>/dev/null || true; wait' EXIT
ip link set lo up
ulimit -n "$(ulimit -Hn)"

# Waits until the node on a port takes a publish.
await() {
  local key='dataId=ready&group=bench' url=http://127.0.0.1:$1/nacos/v1/cs/configs
  for _ in $(seq 120); do
    [ "$(curl -s --noproxy '*' -m 2 -d "$key&content=$1" "$url")" != true ] || return 0
    sleep 0.5
  done
  tail -n 5 "$1.log" >&2
  echo "bench-local.sh: the node on port $1 takes no publish" >&2
  return 1
}

(umask 077 && head -c 32 /dev/urandom | od -An -tx1 | tr -d ' \n' >secret)
for n in 1 2 3; do
  ./rollcall serve --node-id "n$n" --data-dir "n$n" --http-addr "127.0.0.1:885$n" --peer-addr "127.0.0.1:785$n" \
    --advertise "127.0.0.1:785$n" --bootstrap-expect 3 --join 127.0.0.1:7851,127.0.0.1:7852,127.0.0.1:7853 \
    --cluster-secret-file secret >"885$n.log" 2>&1 &
  pids+=($!)
done
for n in 1 2 3; do await "885$n"; done

peer=()
if [ -n "$rnacos" ]; then
  for n in 1 2 3; do
    role=RNACOS_RAFT_JOIN_ADDR=127.0.0.1:9861
    [ "$n" != 1 ] || role=RNACOS_RAFT_AUTO_INIT=true
    env "$role" RNACOS_SDK_HOST=127.0.0.1 "RNACOS_HTTP_PORT=886$n" "RNACOS_GRPC_PORT=986$n" RNACOS_HTTP_CONSOLE_PORT=0 \
      "RNACOS_DATA_DIR=$dir/r$n" "RNACOS_RAFT_NODE_ID=$n" "RNACOS_RAFT_NODE_ADDR=127.0.0.1:986$n" RUST_LOG=warn \
      "$rnacos" >"886$n.log" 2>&1 &
    pids+=($!)
    await "886$n"
    # A part of r-nacos 0.8.8 sometimes panics as it starts. The process lives on, but no other node can join it.
    ! grep -A 1 panicked "886$n.log" >&2 || { echo "bench-local.sh: r-nacos failed as it started; run this again" >&2; exit 1; }
  done
  peer=(--peer "127.0.0.1:8861,127.0.0.1:8862,127.0.0.1:8863")
fi

./rollcall bench "$@" --addr 127.0.0.1:8851,127.0.0.1:8852,127.0.0.1:8853 "${peer[@]}"
