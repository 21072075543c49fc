package members

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/test/cluster"
)

// Raft hands over as soon as the successor has all entries, which may be before a majority has.
func TestStoppingLeader_FailsNoWriteInFlight(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 5, nil)
		leader, followers := c.Leader(), c.Followers()
		time.Sleep(time.Second)
		for _, slow := range followers[1:] {
			c.Link(leader, slow, cluster.Fault{Delay: 150 * time.Millisecond})
		}
		result := make(chan error, 1)
		go func() {
			_, err := followers[0].Node.Raft().Propose(t.Context(), noOp())
			result <- err
		}()
		time.Sleep(20 * time.Millisecond)
		leader.Stop()
		if err := <-result; err != nil {
			t.Error(err)
		}
	})
}
