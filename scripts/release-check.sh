#!/usr/bin/env bash
# Runs the Makefile's proofs, in sizes that fit into two hours on two cores, and prints the time of each.
# Needs an otherwise idle Debian machine with Rust 1.100, and root and micromamba to install the tools.
#
#   scripts/release-check.sh               install the tools and run all
#   scripts/release-check.sh TARGET...     only these, in the same sizes
#   scripts/release-check.sh --prepare     only install the tools
#   scripts/release-check.sh --list        print the arguments of make for each
#
# The output of each target is kept in bin/release-check.
set -euo pipefail
cd "$(dirname "$0")/.."

# The lanes below have the arguments of make. The end of this file says which lanes overlap.

# These only compute, or run in virtual time, so they take the CPU time that the waiting and the busy lanes leave.
computing=(
  "simulate FLAGS=-release" # 200 fixed seeds, 120 that follow from the version, and all that have ever failed
  "faults-planted FLAGS='-only mirror-never-expires'"
  "ordinary-day FLAGS='-waits 100'"
  "history-budget"
  "route-memory"
  "plan-model SEEDS=20"
  "syntax-check FLAGS='-slips 5000'"
  "test-long PACKAGES='./internal/registry ./health/lease ./internal/config ./internal/traffic/standing ./httpapi ./internal/push'" # property tests with new seeds
  "test-long PACKAGES='./test/integration/grpc -run TestVanished'" # with every SDK, and for the whole hour
)
# This runs in virtual time too, but can use only one core.
one_core=("churn-test")
# CI or an entry below runs these proofs. One entry runs all others, and so also a new one.
proofs_elsewhere='GRPC|AccessKey|Configs|Directory|AI|AIQuick|AIReconnect|Rebalance|Refusals'
# These two lanes mostly wait.
waiting_sdks=(
  "sdk-test RUN=. FLAGS='-skip \"^Test($proofs_elsewhere)\\b\"'"
  "sdk-test RUN='(GRPC|AccessKey)/./(go-2.3.6|java-3.3)'" # CI leaves out these two SDKs
  "sdk-test RUN='Configs$/(go-2.3.6|java-3.3)'"
  "proxy-test"
  "sdk-test RUN='AI$/accounts'"
  "sdk-test RUN=AIReconnect FLAGS='-ai-clients 40'"
  "fleet-planted FLAGS=edit-takes-the-instance"
)
waiting_nodes=(
  "upgrade-test" # CI has the short form
  "power-cuts FLAGS=node"
  "e2e-long FLAGS='-run TestClosed'" # CI has one of the two closed modes
  "s3-test"
  "dns-haproxy"
  "faults-long FLAGS='-only M3'"
)
# Each of these needs both cores at times.
busy=(
  "console-daily MATCH='daily|tools/oncall|appearance'" # what CI leaves out
  "deploy-test"
  "robustness DURATION=5m" # ten seeds have every operation
  "drills SEEDS=1"
  "sdk-test RUN=Rebalance"
  "fuzz FUZZ_TIME=2s"
  "test-long PACKAGES=./cmd/rollcall/internal/simulation" # whole nodes and the commands under the race detector
  "cross-compile PLATFORMS='linux/arm64 windows/amd64'"
)
# These judge by the clock or fill the cores. The benchmarks are the only tests of their promises with real processes.
alone=(
  "kube-test" # its pods have cgroups of their own, so the niceness of others does not protect them
  "sdk-test RUN=Refusals/reconnect"
  "rollout-test"
  "e2e-long FLAGS='-run TestWebhook_AStorm'" # it has no short form
  "flood FLAGS='-for 45s'"
  "bench-flood FLAGS='-flood 3s'"
  "bench-storm CLIENTS=3000"
  "dump-test"
  "arm64-test"
  "windows-test"
)
all=("${alone[@]}" "${computing[@]}" "${one_core[@]}" "${waiting_sdks[@]}" "${waiting_nodes[@]}" "${busy[@]}")
logs=bin/release-check

install_tools() {
  command -v micromamba || { echo "micromamba is missing: some tools come from conda-forge" >&2; return 1; }
  .ci/run tools || return
  for sdk in go-2.3.6 java-3.3 rust; do test/compat/sdk "$sdk" "$logs/sdks" || return; done
  for script in test/{examples,kube,s3,sqldump,upgrade}/run; do "$script" prepare || return; done
  apt-get install -y --no-install-recommends qemu-user wine wine64 gcc-mingw-w64-x86-64-win32 systemd
}

since() { printf '%d min %02d s' $(((SECONDS - $1) / 60)) $(((SECONDS - $1) % 60)); }

# report prints on descriptor 3, because the standard output of a lane is a pipe.
report() { echo "$1" | tee -a "$logs/summary" >&3; }

# lane runs targets one after another, and goes on after a failure.
lane() { # niceness, entry...
  local entry log start
  for entry in "${@:2}"; do
    log=$logs/${entry%% *}.log start=$SECONDS
    if nice -n "$1" sh -c "make $entry" </dev/null >>"$log" 2>&1 3>&-; then
      report "ok    $entry ($(since $start))"
    else
      report "FAIL  $entry ($(since $start)): see $log"
    fi
  done
}

# The targets then test the code as a release compiles it, and share one build cache.
. scripts/goflags.sh
GOFLAGS+=" -vet=off"
export ROLLCALL_NO_SKIPS=1

case ${1:-} in
  --list) printf '%s\n' "${all[@]}"; exit ;;
  --prepare) install_tools; exit ;;
  -*) sed -n '2,10p' scripts/release-check.sh | cut -c3- >&2; exit 2 ;;
esac
chosen=()
for target; do
  before=${#chosen[@]}
  for entry in "${all[@]}"; do [ "${entry%% *}" != "$target" ] || chosen+=("$entry"); done
  [ ${#chosen[@]} -gt "$before" ] || { echo "the release check has no target $target; see --list" >&2; exit 2; }
done
[ $# -gt 0 ] || chosen=("${all[@]}")

exec 3>&1
mkdir -p "$logs"
rm -f "$logs/summary"
for entry in "${chosen[@]}"; do rm -f "$logs/${entry%% *}.log"; done
if [ $# -eq 0 ]; then
  install_tools >"$logs/tools.log" 2>&1 || { echo "the tools could not be installed: see $logs/tools.log" >&2; exit 1; }
fi
export ROLLCALL_BINARY=$PWD/$logs/rollcall
scripts/build.sh "$ROLLCALL_BINARY"
report "----  $(git describe --always --dirty) is built, after $(since 0)"

if [ $# -gt 0 ]; then
  lane 0 "${chosen[@]}"
else
  lane 0 "${alone[@]}"
  # The parts of a pipeline run side by side and end on Ctrl-C, which background jobs would ignore.
  lane 10 "${computing[@]}" | lane 10 "${one_core[@]}" | {
    lane 0 "${waiting_sdks[@]}" | lane 0 "${waiting_nodes[@]}"
    lane 0 "${busy[@]}"
  }
fi

passed=$(grep -c '^ok' "$logs/summary") || true
sed -n 's/^FAIL  /failed: /p' "$logs/summary"
report "$passed of ${#chosen[@]} passed in $(since 0)"
[ "$passed" -eq ${#chosen[@]} ]
