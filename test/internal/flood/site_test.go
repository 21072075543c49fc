package flood

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
)

const nodeCount = 3

// cgroupFiles are the names that differ between the versions of cgroups.
type cgroupFiles struct {
	version                   int
	limit, usage, anon, kills string
	swap, noSwap              string
}

var cgroupVersions = []cgroupFiles{
	{1, "memory.limit_in_bytes", "memory.usage_in_bytes", "rss", "memory.oom_control", "memory.memsw.limit_in_bytes", strconv.Itoa(memoryLimit)},
	{2, "memory.max", "memory.current", "anon", "memory.events", "memory.swap.max", "0"},
}

// site is a nodes.Site on loopback that limits the memory of each node.
type site struct {
	tb      testing.TB
	pids    string   // a directory with a file for each node
	cgroups []string // empty if refused
	files   cgroupFiles
	refused error
}

// newSite must come before the cluster, so that the cgroups are removed after their processes.
func newSite(tb testing.TB, parent string) *site {
	s := &site{tb: tb, pids: tb.TempDir()}
	if parent == "" {
		parent = ownCgroup()
	}
	for i := range nodeCount {
		dir := filepath.Join(parent, fmt.Sprintf("rollcall-flood-%d-n%d", os.Getpid(), i+1))
		if s.refused = s.makeCgroup(dir); s.refused != nil {
			s.cgroups = nil
			break
		}
		s.cgroups = append(s.cgroups, dir)
	}
	return s
}

// ownCgroup is the directory of this process's cgroup for memory, at the usual mount points.
func ownCgroup() string {
	own := read("/proc/self/cgroup")
	if v1 := regexp.MustCompile(`(?m)^\d+:memory:(.*)$`).FindStringSubmatch(own); v1 != nil {
		return "/sys/fs/cgroup/memory" + v1[1]
	}
	_, v2, _ := strings.Cut(own, "0::")
	return "/sys/fs/cgroup" + strings.TrimSpace(v2)
}

// makeCgroup changes nothing in the parent.
func (s *site) makeCgroup(dir string) error {
	if _, err := os.Stat(filepath.Join(dir, "..", "cgroup.procs")); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	s.tb.Cleanup(func() {
		if err := os.Remove(dir); err != nil {
			s.tb.Error(err)
		}
	})
	for _, s.files = range cgroupVersions {
		if read(dir, s.files.limit) == "" {
			continue
		}
		err := os.WriteFile(filepath.Join(dir, s.files.limit), []byte(strconv.Itoa(memoryLimit)), 0)
		if read(dir, s.files.swap) != "" {
			err = errors.Join(err, os.WriteFile(filepath.Join(dir, s.files.swap), []byte(s.files.noSwap), 0))
		}
		return err
	}
	return fmt.Errorf("the children of %s have no memory controller; -cgroup names another parent", filepath.Dir(dir))
}

func (s *site) String() string {
	if s.refused != nil {
		return fmt.Sprintf("NO CGROUP (%v).\nThe nodes get the settings that a limit of %d MiB gives, and are judged by their resident memory.", s.refused, memoryLimit>>20)
	}
	return fmt.Sprintf("Each node has a cgroup (v%d) of %d MiB.", s.files.version, memoryLimit>>20)
}

func (s *site) Addresses(int) (http, peer string) {
	return freeport.FreeAddress(s.tb), freeport.FreeAddress(s.tb)
}

func (*site) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, network, address)
}

func (s *site) Command(node int, program string, args []string) (string, []string) {
	const start = `echo $$ >"$1" && echo $$ >"$2" && shift 2 && unset GOGC GOMEMLIMIT && exec "$@"`
	pid := filepath.Join(s.pids, strconv.Itoa(node))
	if s.refused == nil {
		return "sh", append([]string{"-c", start, "sh", pid, filepath.Join(s.cgroups[node], "cgroup.procs"), program}, args...)
	}
	settings := []string{"-c", start, "sh", pid, os.DevNull, "env", "GOMEMLIMIT=360MiB", "ROLLCALL_STATE_BUDGET=135MiB", program}
	return "sh", append(settings, args...)
}

// usage is a node's memory in bytes. charged is what its cgroup counts, with the page cache and socket buffers
// that the kernel assigns to it; resident is the highest since its start.
type usage struct{ anonymous, resident, charged int64 }

func (s *site) usage(node int) usage {
	status := read("/proc", strings.TrimSpace(read(s.pids, strconv.Itoa(node))), "status")
	u := usage{anonymous: field(status, "RssAnon:") << 10, resident: field(status, "VmHWM:") << 10}
	if s.refused == nil {
		u.anonymous = field(read(s.cgroups[node], "memory.stat"), s.files.anon)
		u.charged = field("usage "+read(s.cgroups[node], s.files.usage), "usage")
	}
	return u
}

// exceeds reports whether a peak is above the limit. A cgroup kills instead, and is not charged for
// the pages of a binary that another process has read first.
func (s *site) exceeds(peak usage) bool { return s.refused != nil && peak.resident > memoryLimit }

// killed reports whether the kernel has ended a node at the limit of its cgroup.
func (s *site) killed(node int) bool {
	return s.refused == nil && field(read(s.cgroups[node], s.files.kills), "oom_kill") > 0
}

// read is empty for a file that is missing, as those of a process that has ended.
func read(path ...string) string {
	text, _ := os.ReadFile(filepath.Join(path...))
	return string(text)
}

// field is the number after the first word of a line, 0 without such a line.
func field(text, name string) (n int64) {
	for line := range strings.Lines(text) {
		if words := strings.Fields(line); len(words) > 1 && words[0] == name {
			value, _ := strconv.ParseFloat(words[1], 64) // large metrics have an exponent
			n = int64(value)
		}
	}
	return n
}
