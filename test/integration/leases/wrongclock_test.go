package leases

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/server"
)

// After a power cut the node starts first, and is elected before its next poll of the others.
func TestWrongClock_ANewLeaderAsksBeforeItsFirstEntry(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		ahead := map[string]*atomic.Int64{"n1": {}, "n2": {}, "n3": {}}
		c := cluster.Start(t, 3, func(o *server.Options) {
			offset := ahead[o.NodeID]
			o.WallClock = func() time.Time { return time.Now().Add(time.Duration(offset.Load())) }
		})
		time.Sleep(5 * time.Second)
		m := c.Agreed()
		others := c.Others(m)
		for _, member := range c.Members() {
			member.Kill()
		}
		ahead[m.ID].Store(int64(8 * time.Hour))
		m.Start()
		time.Sleep(120 * time.Millisecond)
		for _, other := range others {
			other.Start()
		}
		raftnode.Campaign(t.Context(), m.Node.Raft())
		c.Until("its election", func() bool {
			_, _, self := m.Node.Raft().Leader()
			return self
		})
		if off := time.Until(time.UnixMilli(m.Node.State().LastTime())); off.Abs() > 5*time.Second {
			t.Errorf("the log's time is off by %v", off)
		}
	})
}
