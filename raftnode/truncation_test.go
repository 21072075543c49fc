package raftnode

import (
	"context"
	"fmt"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/raftnode/store"
)

// fullDisk is a log store that fails a number of appends and deletions.
type fullDisk struct {
	raft.LogStore

	appends, deletes atomic.Int64 // how many more fail
}

func (d *fullDisk) StoreLogs(entries []*raft.Log) error {
	if d.appends.Add(-1) >= 0 {
		return syscall.ENOSPC
	}
	return d.LogStore.StoreLogs(entries)
}

func (d *fullDisk) DeleteRange(lo, hi uint64) error {
	if d.deletes.Add(-1) >= 0 {
		return syscall.ENOSPC
	}
	return d.LogStore.DeleteRange(lo, hi)
}

// startDiverged returns a cluster whose former leader is cut off and holds an entry that the
// others have replaced, with that node and its disk.
func startDiverged(t *testing.T, backend store.Backend) (*testCluster, int, *fullDisk) {
	var disks [3]fullDisk
	c := startCluster(t, 3, func(i int, o *Options) {
		o.LogStore = backend
		o.Disk = func(under raft.LogStore) raft.LogStore { disks[i].LogStore = under; return &disks[i] }
	})
	old := c.leader()
	last := c.nodes[old].Status().LastIndex
	c.cutOff(old, true)
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if _, err := c.nodes[old].Propose(ctx, instance(1000)); err == nil {
		t.Fatal("a write succeeded without a majority")
	}
	wait.Until(t, "the uncommitted entry", func() bool { return c.nodes[old].Status().LastIndex > last })
	wait.Until(t, "another leader", func() bool { return c.leader() != old })
	c.fill(c.leader(), 0, 5, 0)
	return c, old, &disks[old]
}

func TestTruncation_FollowerCatchesUpAfterFailedWrites(t *testing.T) {
	for _, test := range []struct {
		backend          store.Backend
		appends, deletes int64
	}{{store.WAL, 1, 0}, {store.Bolt, 4, 2}} {
		t.Run(string(test.backend), func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				c, old, disk := startDiverged(t, test.backend)
				disk.appends.Store(test.appends)
				disk.deletes.Store(test.deletes)
				c.cutOff(old, false)
				eventually(t, 20*time.Second, "the former leader catches up", func() error {
					if got := c.nodes[old].fsm.count(); got != 5 {
						return fmt.Errorf("%d of 5 instances", got)
					}
					return c.nodes[old].Ready()
				})
				if disk.appends.Load() >= 0 || c.nodes[old].fsm.times(instance(1000)) != 0 {
					t.Errorf("%d failures are left; the uncommitted write was applied %d times", disk.appends.Load(), c.nodes[old].fsm.times(instance(1000)))
				}
			})
		})
	}
}

func TestTruncation_NodeStopsWhileItsDiskStaysFull(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const failures = 1 << 40
		c, old, disk := startDiverged(t, store.WAL)
		disk.appends.Store(failures)
		c.cutOff(old, false)
		wait.Until(t, "repeated appends", func() bool { return disk.appends.Load() < failures-2 })
		c.stop(old)
		disk.appends.Store(0)
		n := c.start(old)
		wait.Until(t, "all writes after the restart", func() bool { return n.fsm.count() == 5 })
	})
}
