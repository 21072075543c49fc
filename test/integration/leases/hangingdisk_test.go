package leases

import (
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/server"
)

// hangingLog holds appends while its node is the one that hanging names.
type hangingLog struct {
	raft.LogStore
	node    string
	hanging *atomic.Value
}

func (l hangingLog) StoreLogs(entries []*raft.Log) error {
	for l.hanging.Load() == l.node {
		time.Sleep(10 * time.Millisecond)
	}
	return l.LogStore.StoreLogs(entries)
}

// Raft cannot step down while it waits for the disk, and a node that is also cut off hears of no successor.
func TestHangingDisk_OldLeaderSendsHeartbeatsElsewhere(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var hanging atomic.Value
		c := cluster.Start(t, 3, func(o *server.Options) {
			node := o.NodeID
			o.AdjustRaft = func(r *raftnode.Options) {
				r.Disk = func(log raft.LogStore) raft.LogStore { return hangingLog{log, node, &hanging} }
			}
		})
		old, other := c.Leader(), c.Followers()[0]
		old.MustRegister("orders", "127.0.2.1", 8080)
		hanging.Store(old.ID)
		defer hanging.Store("")
		go old.Register("stock", "127.0.2.2", 8080) // the append that hangs
		time.Sleep(100 * time.Millisecond)
		c.Isolate(old, cluster.Fault{Drop: true})

		// As an SDK does, the client tries another node only after a refusal.
		for range 5 {
			if answer, err := old.Beat("orders", "127.0.2.1", 8080); err != nil || answer.Status != http.StatusOK {
				_, _ = other.Beat("orders", "127.0.2.1", 8080)
			}
			time.Sleep(5 * time.Second)
			if other.Healthy("orders") != 1 {
				t.Fatal("an instance that sends heartbeats is not healthy")
			}
		}
	})
}
