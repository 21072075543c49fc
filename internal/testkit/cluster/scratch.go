package cluster

import (
	"os"
	"testing"

	"github.com/rollcall-io/rollcall/raftnode/maintenance"
)

// scratch is a folder for the nodes' files. In virtual time a sync proves nothing and only costs time, so there it
// is in memory, if the system has room and TMPDIR is not set.
func scratch(t testing.TB) string {
	const shared = "/dev/shm"
	if free, err := maintenance.FreeSpace(shared); virtual() && err == nil && free > 2<<30 && os.Getenv("TMPDIR") == "" {
		if dir, err := os.MkdirTemp(shared, "rollcall-test-"); err == nil {
			t.Cleanup(func() { os.RemoveAll(dir) })
			return dir
		}
	}
	return t.TempDir()
}
