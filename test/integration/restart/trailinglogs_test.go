package restart

import (
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// TestTrailingLogs_ZeroLetsADeposedLeaderCatchUp: the new leader's snapshot ends inside the
// uncommitted tail of the old one, which was then sent that snapshot again and again.
func TestTrailingLogs_ZeroLetsADeposedLeaderCatchUp(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, func(o *server.Options) {
			o.SnapshotEntries, o.SnapshotInterval, o.TrailingLogs = 1, 20*time.Millisecond, 0
		})
		old := c.Agreed()
		old.MustRegister("svc", "127.0.0.1", 80, cluster.Lasting)
		committed := old.Node.Raft().Status().LastIndex
		c.Isolate(old, cluster.Fault{Reset: true})
		var writers sync.WaitGroup
		for port := range 400 { // enough for several entries in flight
			writers.Go(func() { _, _ = old.Register("lost", "127.0.0.1", 1+port, cluster.Lasting) })
		}
		writers.Wait()
		leader := c.AwaitOther(old)
		c.Until("a snapshot of the new leader's whole log", func() bool {
			s := leader.Node.Raft().Status()
			return s.SnapshotIndex == s.LastIndex && s.LastIndex > committed
		})
		tail := old.Node.Raft().Status().LastIndex
		t.Logf("uncommitted entries %d to %d, snapshot at %d", committed+1, tail, leader.Node.Raft().Status().SnapshotIndex)
		c.Heal()
		c.Until("the old leader has the new leader's log", func() bool {
			s := old.Node.Raft().Status()
			return s.CommitIndex > committed
		})
		c.Sync()
		if n := old.Healthy("lost"); n != 0 {
			t.Errorf("%d instances that were never committed", n)
		}
	})
}
