package consensus

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// Raft's pause between failed appends reaches 10 s after about as long an outage.
func TestFollower_GetsEntriesRightAfterALongOutage(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		leader, away := c.Leader(), c.Followers()[0]
		c.Isolate(away, cluster.Fault{Reset: true})
		leader.MustRegister("orders", "127.0.0.2", 80)
		wait.Throughout(t, 12*time.Second, "the follower without the instance", func() bool { return away.Healthy("orders") <= 0 })

		c.Heal()
		took := wait.Within(t, wait.Patience, "the instance on the follower", func() bool {
			hosts, _ := away.List("orders")
			return len(hosts) == 1
		})
		if limit := 2 * time.Second; took > limit {
			t.Errorf("the follower listed the instance %s after its return, want at most %s", took, limit)
		}
	})
}
