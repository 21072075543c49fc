package visibility

import (
	"sync"
	"testing"
	"time"
)

const ms = time.Millisecond

// learn makes one write and leaves the members time to respond.
func learn(tr *Tracker, index uint64) {
	write(tr, index)
	time.Sleep(2 * time.Second)
}

func TestTracker_WaitFollowsTheRoundTripOfTheMajority(t *testing.T) {
	for name, c := range map[string]struct {
		takes      [2]time.Duration
		held, wait time.Duration
		out        int
	}{
		"both at 20 ms":     {[2]time.Duration{20 * ms, 20 * ms}, 20 * ms, 80 * ms, 0},
		"unequal":           {[2]time.Duration{20 * ms, 35 * ms}, 35 * ms, 80 * ms, 0},
		"one far away":      {[2]time.Duration{20 * ms, 200 * ms}, 20 * ms, 80 * ms, 1},
		"one near":          {[2]time.Duration{ms, 20 * ms}, ms, 10 * ms, 1},
		"both beyond a cap": {[2]time.Duration{200 * ms, 200 * ms}, 0, MaxWait, 2},
	} {
		t.Run(name, func(t *testing.T) {
			lead(t, c.takes, func(tr *Tracker, _ [2]*script) {
				learn(tr, 1)
				if held := write(tr, 2); held != c.held || tr.Wait() != c.wait || tr.OutOfContact() != c.out {
					t.Errorf("held for %v of %v with %d out of contact, want %v of %v with %d",
						held, tr.Wait(), tr.OutOfContact(), c.held, c.wait, c.out)
				}
			})
		})
	}
}

func TestTracker_OverlappingWritesKeepDistantMembersInContact(t *testing.T) {
	lead(t, [2]time.Duration{20 * ms, 30 * ms}, func(tr *Tracker, _ [2]*script) {
		learn(tr, 1)
		before := tr.Missed()
		var group sync.WaitGroup
		for index := uint64(2); index < 100; index++ {
			group.Go(func() {
				if held := write(tr, index); held < 30*ms {
					t.Errorf("write %d was held for only %v", index, held)
				}
			})
			time.Sleep(7 * ms)
		}
		group.Wait()
		if missed := tr.Missed() - before; missed > 0 {
			t.Errorf("%d waits were missed", missed)
		}
	})
}

func TestTracker_WaitFollowsWhenTheNearVoterChanges(t *testing.T) {
	for name, near := range map[string]time.Duration{"slower": 20 * ms, "broken": -1, "silent": time.Hour} {
		t.Run(name, func(t *testing.T) {
			lead(t, [2]time.Duration{ms, 20 * ms}, func(tr *Tracker, members [2]*script) {
				learn(tr, 1)
				members[0].takes.Store(int64(near))
				learn(tr, 2)
				learn(tr, 3)
				if held := write(tr, 4); held != 20*ms {
					t.Errorf("held for %v", held)
				}
			})
		})
	}
}
