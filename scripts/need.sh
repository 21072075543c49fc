# shellcheck shell=bash
# Sourced by the prepare step of test scripts.

# need installs the programs that are missing, from Debian packages of the same name. That takes root.
need() { # program...
  local program
  for program in "$@"; do
    command -v "$program" || { apt-get update && apt-get install -y --no-install-recommends "$program"; } || return
  done
}
