# shellcheck shell=bash

# await repeats a command until it succeeds. After five minutes it ends the script with the command's last output.
await() { # what, command...
  local output end=$((SECONDS + 300))
  while [ $SECONDS -lt $end ]; do
    output=$("${@:2}" 2>&1) && return 0
    sleep 1
  done
  echo "waited five minutes for $1: $output" >&2
  exit 1
}
