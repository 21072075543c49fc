package memlimit

import (
	"io/fs"
	"math"
	"path"
	"strconv"
	"strings"
)

// cgroupHigh is the lowest memory.high of this process's cgroup and its visible parents, 0 for none.
// Above it the kernel stalls a process, which costs a node its heartbeats. Only cgroup v2 has it.
func cgroupHigh(root fs.FS) uint64 {
	mount, group := ownCgroup(root)
	if mount == "" {
		return 0
	}
	high := uint64(math.MaxUint64)
	for ; ; group = path.Dir(group) {
		text := readText(root, path.Join(mount, group, "memory.high"))
		if bytes, err := strconv.ParseUint(strings.TrimSpace(text), 10, 64); err == nil { // not "max"
			high = min(high, bytes)
		}
		if group == "/" {
			break
		}
	}
	if high == math.MaxUint64 {
		return 0
	}
	return high
}

// ownCgroup finds a mount of cgroup v2 that shows this process's cgroup, and its path from "/" within
// that mount. Both are empty without one.
func ownCgroup(root fs.FS) (mount, group string) {
	_, own, _ := strings.Cut("\n"+readText(root, "/proc/self/cgroup"), "\n0::")
	own, _, _ = strings.Cut(own, "\n")
	for line := range strings.Lines(readText(root, "/proc/self/mountinfo")) {
		place, kind, _ := strings.Cut(line, " - ")
		fields := strings.Fields(place)
		if own == "" || len(fields) < 5 || !strings.HasPrefix(kind, "cgroup2 ") {
			continue
		}
		top := strings.TrimSuffix(mountEscapes.Replace(fields[3]), "/")
		if below, shown := strings.CutPrefix(own+"/", top+"/"); shown && !strings.HasPrefix(below, "../") {
			return mountEscapes.Replace(fields[4]), path.Clean("/" + below)
		}
	}
	return "", ""
}

// mountEscapes undoes the quoting of paths in mountinfo. systemd's unit names may hold backslashes.
var mountEscapes = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// readText is empty for a file that cannot be read.
func readText(root fs.FS, name string) string {
	text, _ := fs.ReadFile(root, strings.TrimPrefix(name, "/"))
	return string(text)
}
