package raftnode

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// slowReads is a log whose reads wait while on is set. Its leader then sends only heartbeats, since any
// other append names the entry before it.
type slowReads struct {
	raft.LogStore
	on *atomic.Bool
}

func (l slowReads) GetLog(index uint64, entry *raft.Log) error {
	for l.on.Load() {
		time.Sleep(10 * time.Millisecond)
	}
	return l.LogStore.GetLog(index, entry)
}

// A leader that sleeps between failed appends still sends heartbeats, and on an idle cluster the
// follower lacks no entry.
func TestReady_WaitsForReplicationOnAnIdleCluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var holdAppends [3]atomic.Bool
		c := startCluster(t, 3, func(i int, o *Options) {
			o.LogCacheBytes = 1
			o.Disk = func(log raft.LogStore) raft.LogStore { return slowReads{log, &holdAppends[i]} }
		})
		leader := c.leader()
		f := c.follower()
		c.stop(f)
		holdAppends[leader].Store(true)
		defer holdAppends[leader].Store(false) // after a failure, the leader must still be able to stop
		n := c.start(f)
		eventually(t, 15*time.Second, "heartbeats", func() error {
			if id, _, _ := n.Leader(); id == "" {
				return errors.New("no leader")
			}
			return nil
		})
		stays(t, 500*time.Millisecond, "with heartbeats alone", func() error {
			if n.Ready() == nil {
				return errors.New("the node is ready")
			}
			return nil
		})
		holdAppends[leader].Store(false)
		c.waitReady()
	})
}
