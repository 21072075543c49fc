package members

import (
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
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

// A follower that hears of the election late forwards to the old leader, which names the new one or stops.
func TestHandover_FailsNoWriteOfAFollowerThatHearsOfItLate(t *testing.T) {
	for _, stops := range []bool{false, true} {
		memnet.Test(t, func(t *testing.T) {
			c := cluster.Start(t, 3, nil)
			leader, next, late := c.Leader(), c.Followers()[0], c.Followers()[1]
			time.Sleep(2 * time.Second)
			c.Link(next, late, cluster.Fault{Delay: 120 * time.Millisecond})
			c.Link(late, leader, cluster.Fault{Delay: 30 * time.Millisecond})
			var writers sync.WaitGroup
			defer writers.Wait()
			for _, m := range []*cluster.Member{next, late} {
				writers.Go(func() {
					for end := time.Now().Add(3 * time.Second); time.Now().Before(end); {
						if _, err := m.Node.Raft().Propose(t.Context(), noOp()); err != nil {
							t.Errorf("stops %v: %v", stops, err)
						}
					}
				})
			}
			time.Sleep(time.Second)
			change(t, leader, roster.Change{Action: roster.Transfer, ID: next.ID})
			if stops {
				leader.Stop()
			}
		})
	}
}
