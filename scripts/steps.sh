# shellcheck shell=bash
# Sourced by scripts/check.sh and .ci/run, in the root folder: runs steps and reports on them. Steps may run in
# subshells, so the results are files in $log, which is removed at the exit.
log=$(mktemp -d)
trap 'rm -rf "$log"' EXIT
touch "$log/passed" "$log/failed" "$log/repeats" "$log/causes"

# step prints one line for a command, and its output only if it fails.
step() { # name, command...
  local name=$1 start=$SECONDS TIMEFORMAT='%0U + %0S' out status took
  shift
  out=$(mktemp "$log/out.XXXXXX")
  (time "$@" >"$out" 2>&1) 2>"$out.cpu"
  status=$? took="$((SECONDS - start)) s, $(($(tail -n 1 "$out.cpu"))) s of CPU"
  if [ $status -eq 0 ]; then
    echo "$name" >>"$log/passed"; echo "ok    $name ($took)"
  else
    echo "$name" >>"$log/failed"; echo "FAIL  $name ($took)"; explain "$out"
    grep -m 8 -A 3 -E '^ *(--- )?FAIL|^panic: ' "$out" | grep -vE '^(ok|--$)' | cut -c1-400 >>"$log/causes"
  fi
  grep '^--- again ' "$out" >>"$log/repeats" || true
}

# explain shows the output of the Go tests that failed, and the end of any other output.
explain() { # file
  if grep -qE $'^(--- FAIL: |panic: |FAIL\t)' "$1"; then
    awk -f .ci/failures.awk "$1" "$1" | head -n 1500
    echo "(the output ends with)"; tail -n 20 "$1"
  else
    tail -n 100 "$1"
  fi
}

# keep runs a command and also writes its output to a file.
keep() { # file, command...
  local file=$1
  shift
  "$@" 2>&1 | tee "$file"
  return "${PIPESTATUS[0]}"
}

# summary names the steps that failed, and fails if there are any. It repeats their first complaints, for a reader
# who has only the end of a long output.
summary() {
  cat "$log/causes"
  sed 's/^/failed: /' "$log/failed"
  echo "$(grep -c . "$log/passed") passed, $(grep -c . "$log/failed") failed"
  [ ! -s "$log/failed" ]
}
