package transport

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestReplication_ResumesWithinASecondAfterAHangingDisk(t *testing.T) {
	for name, trouble := range map[string]func(follower *pipeNode){
		"sound":       func(*pipeNode) {},
		"unreachable": func(f *pipeNode) { f.peer.cut() },
		"full":        func(f *pipeNode) { f.full.Store(true) },
	} {
		for _, stall := range []time.Duration{time.Second, 23 * time.Second, 2 * time.Minute} {
			memnet.Test(t, func(t *testing.T) {
				leader, follower := startPair(t, 700*time.Millisecond)
				write := func() {
					if err := leader.raft.Apply([]byte("entry"), 0).Error(); err != nil {
						t.Fatal(err)
					}
					time.Sleep(time.Second)
				}
				trouble(follower)
				write()
				leader.hanging.Store(int64(StallAfter + time.Second))
				write()
				follower.down.Store(false)
				follower.full.Store(false)
				leader.transport.Returned(follower.local.ID())
				time.Sleep(stall)
				if since := time.Since(follower.raft.LastContact()); since < stall {
					t.Errorf("a follower that was %s heard of its hanging leader %v ago", name, since)
				}
				leader.hanging.Store(0)
				time.Sleep(time.Second)
				if got, want := follower.raft.AppliedIndex(), leader.raft.LastIndex(); got != want {
					t.Errorf("1 s after a stall of %v a follower that was %s has applied %d of %d entries", stall, name, got, want)
				}
			})
		}
	}
}
