package raftnode

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode/maintenance"
	"github.com/rollcall-io/rollcall/test/wait"
)

// A check is an entry too: when it counted as a change, an idle cluster wrote an entry an
// interval, for ever.
func TestDigest_IdleClusterIsComparedOnce(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const interval = 10 * time.Millisecond
		c := startCluster(t, 1, func(_ int, o *Options) { o.DigestInterval = interval })
		fsm := c.nodes[0].fsm
		var last uint64
		var since time.Time
		eventually(t, 10*time.Second, "an index that rests for 30 intervals", func() error {
			if at := fsm.Applied(); at != last || since.IsZero() {
				last, since = at, time.Now()
			}
			if time.Since(since) < 30*interval {
				return errors.New("the log goes on growing")
			}
			return nil
		})
	})
}

// When all nodes stop together, one may be handed the leadership just before the others go. With a
// long election timeout it took the wait for its first entry for a hang, and exited with an error.
func TestStop_ANewLeaderWithoutAMajorityIsNotStuck(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var c *testCluster
		var armed [3]atomic.Bool
		cut := make(chan struct{})
		c = startCluster(t, 3, func(i int, o *Options) {
			o.ElectionTimeout = stopJobTimeout + maintenance.Wait + time.Second
			o.WallClock = func() time.Time { // stamps the first entry of a term
				if armed[i].Swap(false) {
					c.cutOff(i, true)
					close(cut)
				}
				return time.Now()
			}
		})
		next := c.follower()
		armed[next].Store(true)
		Campaign(t.Context(), c.nodes[next].Node)
		select {
		case <-cut:
		case <-time.After(wait.Patience):
			t.Fatal("the follower was not elected")
		}
		c.close() // fails the test on a fatal exit
	})
}
