package nodes

import (
	"os"
	"os/exec"
	"path/filepath"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/internal/testkit/need"
)

// diskRoom is the free space of a mounted disk: more than a leader needs to accept writes.
const diskRoom = 700 << 20

// MountDisk gives a node that has not run yet a file system of its own, in memory. The test is
// skipped without the right to mount one.
func (n *Node) MountDisk() {
	t := n.c.t
	t.Helper()
	if err := harness.MountDisk(n.Dir, diskRoom); err != nil {
		need.Skipf(t, "a small disk for each node needs the right to mount one: %v", err)
	}
	n.mounted = true
	t.Cleanup(func() {
		n.Kill()
		if out, err := exec.Command("umount", n.Dir).CombinedOutput(); err != nil {
			t.Errorf("umount %s: %v: %s", n.Dir, err, out)
		}
	})
}

// LeaveFree resizes the mounted disk so that it has this many free bytes. Writing hundreds of
// megabytes instead would hold up the machine, with all tests that run on it.
func (n *Node) LeaveFree(free uint64) {
	t := n.c.t
	t.Helper()
	if !n.mounted {
		t.Fatalf("%s has no disk of its own: call MountDisk first", n.ID)
	}
	if err := harness.LeaveFree(n.Dir, free); err != nil {
		t.Fatal(err)
	}
}

// FillDisk leaves no free byte on the mounted disk.
func (n *Node) FillDisk() {
	n.c.t.Helper()
	n.LeaveFree(8 << 20)
	f, err := os.OpenFile(filepath.Join(n.Dir, "ballast"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		n.c.t.Fatal(err)
	}
	defer f.Close()
	for zeros := make([]byte, 1<<20); err == nil; {
		_, err = f.Write(zeros)
	}
}

// FreeDisk undoes FillDisk and LeaveFree.
func (n *Node) FreeDisk() {
	n.c.t.Helper()
	n.LeaveFree(diskRoom)
}
