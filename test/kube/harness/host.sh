# shellcheck shell=bash
# What the node takes from its host: a range of user ids and a cgroup in each hierarchy. Sourced by test/kube/node.
: "${dir:?}" "${programs:?}"

# The host's id of the node's root. A kubelet that is the host's root would change the host's sysctls.
first_id=3000000

die() { echo "test/kube: $1" >&2; exit 1; }

check_host() {
  local program
  [ "$(uname -s)" = Linux ] || die "unsupported host: the node needs Linux"
  [ "$(id -u)" = 0 ] || die "run this as root, which creates the node's cgroups and maps its user ids"
  [ -w /sys/fs/cgroup/memory/cgroup.procs ] ||
    die "unsupported host: the node needs a writable cgroup v1; use a virtual machine booted with systemd.unified_cgroup_hierarchy=0"
  setpriv --reuid $first_id unshare --user true || die "unsupported host: unprivileged user namespaces are turned off"
  for program in containerd runc busybox conntrack iptables /usr/lib/cni/bridge "$programs/bin/kubelet"; do
    command -v "$program" >/dev/null || die "$program is missing: run test/kube/prepare"
  done
}

# create_cgroups makes children of this process's cgroups, whose limits therefore bind the node. It lists them in $dir/cgroups.
create_cgroups() {
  local hierarchy own parent child
  while IFS=: read -r _ hierarchy own; do
    hierarchy=${hierarchy:-unified}
    parent=/sys/fs/cgroup/${hierarchy#name=}$own
    [ -d "$parent" ] || continue
    child=$parent/rollcall-kube-$$
    echo "$child" >>"$dir/cgroups"
    mkdir "$child"
    # A new cpuset is empty, and takes no process until it has processors and memory.
    [ ! -e "$child/cpuset.cpus" ] || cp "$parent"/cpuset.{cpus,mems} "$child"
    [ ! -e "$child/cpu.shares" ] || share_cpu "$child"
    chown -R $first_id:$first_id "$child"
  done </proc/self/cgroup
}

# With the default of 1024 shares, the whole node would get as much CPU time as one busy thread of the host. Within it,
# the commands of exec get as much as the kubelet gives to all pods, so that neither clients nor servers starve.
share_cpu() { # the node's cgroup
  echo 8192 >"$1/cpu.shares"
  mkdir "$1/commands"
  echo $((1024 * $(nproc))) >"$1/commands/cpu.shares"
  ln -s "$1/commands/cgroup.procs" "$dir/commands"
}

# remove_cgroups fails while one of them holds a process.
remove_cgroups() {
  local cgroup
  while read -r cgroup; do
    [ ! -e "$cgroup" ] || find "$cgroup" -depth -type d -exec rmdir {} + || return 1
  done <"$dir/cgroups"
}

# init_pid prints the host's id of the node's process 1. It asks the cgroup, since a stored id could have been reused.
init_pid() {
  local cgroup pid
  cgroup=$(grep -s ^/sys/fs/cgroup/memory/ "$dir/cgroups") || return 1
  while read -r pid; do
    if grep -qsE '^NSpid:.*\s1$' "/proc/$pid/status"; then
      echo "$pid"
      return 0
    fi
  done <"$cgroup/cgroup.procs"
  return 1
}

map_ids() { # a process of the node
  tee "/proc/$1"/{uid,gid}_map <<<"0 $first_id 65536" >/dev/null
  touch "$dir/mapped"
}
