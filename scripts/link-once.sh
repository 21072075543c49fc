#!/bin/sh
# A -toolexec for `go test`, which caches compiled packages but links every test binary anew, at seconds of CPU for
# one that holds a node. This keeps the last binary of each package under the go command's own hash of its inputs.
#
#   link-once.sh DIR TOOL ARGUMENTS...     DIR may be deleted at any time
set -eu
dir=$1 && shift
export GOGC=400 # as in goflags.sh, whose -toolexec this replaces
case $1 in */link) ;; *) exec "$@" ;; esac

out='' inputs='' previous=''
for argument; do
  [ "$previous" != -o ] || out=$argument
  case $argument in
    -buildid=*/*) inputs=${argument#-buildid=} && inputs=${inputs%%/*} ;;
    -race) dir=$dir/race ;;
  esac
  previous=$argument
done
if [ -z "$inputs" ] || [ -z "$out" ]; then exec "$@"; fi # go asks for the version

dir=$dir/${TOOLEXEC_IMPORTPATH:?}
cp "$dir/binary-$inputs" "$out" 2>/dev/null && exit
rm -f "$out"
"$@"
# Another run may read or write the folder meanwhile, and a full disk fails no test.
if mkdir -p "$dir" && rm -f "$dir"/binary-* && cp "$out" "$dir/binary-$$"; then
  mv "$dir/binary-$$" "$dir/binary-$inputs" || true
fi 2>/dev/null
