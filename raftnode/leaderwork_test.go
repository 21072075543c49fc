package raftnode

import (
	"context"
	"errors"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/raftnode/maintenance"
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
			o.WallClock = func() time.Time {
				if calledBy("startTerm") && armed[i].Swap(false) {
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

// refusingDisk is a log store whose appends fail while failing is set.
type refusingDisk struct {
	raft.LogStore
	failing *atomic.Bool
}

func (d refusingDisk) StoreLogs(entries []*raft.Log) error {
	if d.failing.Load() {
		return syscall.EIO
	}
	return d.LogStore.StoreLogs(entries)
}

// Followers whose disks fail still respond to heartbeats. Their leader so keeps its lease, and Raft
// neither commits nor fails its entries.
func TestStop_ALeaderThatCannotCommitEndsInTime(t *testing.T) {
	for _, pending := range []string{"the first entry of a term", "a write", "a change of members"} {
		t.Run(pending, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				var c *testCluster
				var failing [3]atomic.Bool
				change := make(chan struct{})
				c = startCluster(t, 3, func(i int, o *Options) {
					o.Disk = func(under raft.LogStore) raft.LogStore { return refusingDisk{under, &failing[i]} }
					o.LeaderJobs = []LeaderJob{func(ctx context.Context, _ uint64) {
						select {
						case <-change:
							local := c.nodes[i].local
							_ = local.Raft().AddVoter(local.ID(), raft.ServerAddress(local.Address), 0, 0).Error()
						case <-ctx.Done():
						}
					}}
				})
				l := c.leader()
				if pending == "the first entry of a term" {
					l = c.follower()
				}
				failing[(l+1)%3].Store(true)
				failing[(l+2)%3].Store(true)
				n := c.nodes[l]
				switch pending {
				case "a write":
					if _, err := n.Propose(t.Context(), instance(1)); err == nil {
						t.Fatal("the write was committed")
					}
				case "a change of members":
					close(change)
				default:
					Campaign(t.Context(), n.Node)
				}
				<-time.After(time.Second)
				if !n.local.IsRaftLeader() {
					t.Fatal("it does not lead")
				}
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
				defer cancel()
				if err := n.Stop(ctx); err != nil {
					t.Error(err)
				}
			})
		})
	}
}
