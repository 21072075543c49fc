package transport

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// fillableLog refuses appends while full is set.
type fillableLog struct {
	*raft.InmemStore
	full *atomic.Bool
	// largest is the size of the largest append.
	largest *atomic.Int64
}

func (l fillableLog) StoreLogs(entries []*raft.Log) error {
	bytes := 0
	for _, e := range entries {
		bytes += len(e.Data)
	}
	l.largest.Store(max(l.largest.Load(), int64(bytes)))
	if l.full.Load() {
		return errors.New("no space left on device")
	}
	return l.InmemStore.StoreLogs(entries)
}

func TestReplication_ResumesWithinASecondAfterAFullDisk(t *testing.T) {
	for _, full := range []time.Duration{time.Second, 12 * time.Second, 23 * time.Second, 5 * time.Minute} {
		memnet.Test(t, func(t *testing.T) {
			leader, follower := startPair(t, 700*time.Millisecond)
			follower.full.Store(true)
			if err := leader.raft.Apply([]byte("missed"), 0).Error(); err != nil {
				t.Fatal(err)
			}
			time.Sleep(full)
			follower.full.Store(false)
			time.Sleep(time.Second)
			if got, want := follower.raft.AppliedIndex(), leader.raft.LastIndex(); got != want {
				t.Errorf("1 s after a disk was full for %v the follower has applied %d of %d entries", full, got, want)
			}
		})
	}
}

func TestReplication_AFullDiskDoesNotTakeTheLeaderBelowTheFollowersLog(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		leader, follower := startPair(t, 700*time.Millisecond)
		write := func(entries int) {
			for range entries {
				if err := leader.raft.Apply([]byte("entry"), 0).Error(); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(time.Second)
		}
		compact := func(n *pipeNode) {
			config := n.raft.ReloadableConfig()
			config.TrailingLogs = 16
			if err := errors.Join(n.raft.ReloadConfig(config), n.raft.Snapshot().Error()); err != nil {
				t.Fatal(err)
			}
		}
		write(40)
		compact(leader)
		write(40)
		compact(follower)
		follower.full.Store(true)
		write(1)
		time.Sleep(3 * time.Minute)
		follower.full.Store(false)
		time.Sleep(time.Second)
		if got, want := follower.raft.AppliedIndex(), leader.raft.LastIndex(); got != want {
			t.Errorf("the follower has applied %d of %d entries", got, want)
		}
	})
}
