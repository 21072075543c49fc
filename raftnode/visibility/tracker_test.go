package visibility

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"google.golang.org/grpc"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
)

// script is a member that takes so long to answer.
type script struct {
	grpc.BidiStreamingClient[peerpb.CommitNotice, peerpb.CommitAnswer]

	ctx   context.Context
	takes atomic.Int64 // nanoseconds; below 0: the stream breaks

	mu    sync.Mutex
	heard []uint64
}

func (s *script) told() []uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.heard)
}

func (s *script) Commits(ctx context.Context, _ ...grpc.CallOption) (grpc.BidiStreamingClient[peerpb.CommitNotice, peerpb.CommitAnswer], error) {
	s.ctx = ctx
	return s, nil
}

func (s *script) Send(n *peerpb.CommitNotice) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.heard = append(s.heard, n.Last.Index)
	return nil
}

func (s *script) Recv() (*peerpb.CommitAnswer, error) {
	takes, told := s.takes.Load(), s.told()
	if takes < 0 {
		return nil, errors.New("broken")
	}
	index := told[len(told)-1]
	select {
	case <-time.After(time.Duration(takes)):
		return &peerpb.CommitAnswer{Applied: index}, nil
	case <-s.ctx.Done():
		return nil, s.ctx.Err()
	}
}

// lead runs f with the tracker of a leader whose two others take so long to answer.
func lead(t *testing.T, takes [2]time.Duration, f func(tr *Tracker, members [2]*script)) {
	synctest.Test(t, func(t *testing.T) {
		members := [2]*script{{}, {}}
		for i := range members {
			members[i].takes.Store(int64(takes[i]))
		}
		tr := New(Options{
			Others: func() []raft.Server { return []raft.Server{{ID: "b", Address: "0"}, {ID: "c", Address: "1"}} },
			Dial:   func(address string) (Opener, error) { return members[address[0]-'0'], nil },
			Wait:   10 * time.Millisecond,
		})
		ctx, cancel := context.WithCancel(t.Context())
		wait := tr.Begin(ctx)
		f(tr, members)
		cancel()
		wait()
	})
}

// write commits an entry and waits until it is visible.
func write(tr *Tracker, index uint64) time.Duration {
	began := time.Now()
	tr.Committed(index, 3)
	tr.Await(context.Background(), index)
	return time.Since(began)
}

func TestTracker_WaitsForTheSlowestInContact(t *testing.T) {
	fast, slow := time.Millisecond, 4*time.Millisecond
	lead(t, [2]time.Duration{fast, slow}, func(tr *Tracker, _ [2]*script) {
		for index := uint64(1); index < 20; index++ {
			if took := write(tr, index); took != slow {
				t.Fatalf("write %d was held for %v", index, took)
			}
		}
		if tr.Missed() != 0 {
			t.Errorf("%d misses", tr.Missed())
		}
	})
}

func TestTracker_WhoMissesOneWaitHoldsUpNobodyUntilLevel(t *testing.T) {
	const fast, other = time.Millisecond, 2 * time.Millisecond
	lead(t, [2]time.Duration{fast, time.Hour}, func(tr *Tracker, members [2]*script) {
		if took := write(tr, 1); took != 10*time.Millisecond {
			t.Errorf("the first write was held for %v", took)
		}
		for index := uint64(2); index < 20; index++ {
			if took := write(tr, index); took != fast {
				t.Fatalf("write %d was held for %v", index, took)
			}
		}
		if len(members[1].told()) != 1 || tr.Missed() != 1 || tr.OutOfContact() != 1 {
			t.Errorf("a member that does not answer was told %v, %d misses", members[1].told(), tr.Missed())
		}
		// It answers again: late at first, then level by the newest commit alone.
		members[1].takes.Store(int64(other))
		time.Sleep(time.Hour)
		synctest.Wait()
		if got := members[1].told(); tr.OutOfContact() != 0 || got[len(got)-1] != 19 || len(got) != 2 {
			t.Errorf("told %v, %d out of contact", got, tr.OutOfContact())
		}
		if took := write(tr, 20); took != other {
			t.Errorf("held for %v once it is level", took)
		}
	})
}

// A member behind a slow link is in contact with nobody, and costs nothing while nothing is
// written.
func TestTracker_ASlowLinkIsNotAskedForEver(t *testing.T) {
	lead(t, [2]time.Duration{time.Millisecond, 30 * time.Millisecond}, func(tr *Tracker, members [2]*script) {
		write(tr, 1)
		time.Sleep(time.Hour)
		if told := members[1].told(); len(told) > lateTries {
			t.Errorf("told of one commit %d times", len(told))
		}
		if took := write(tr, 2); took != time.Millisecond {
			t.Errorf("held for %v", took)
		}
	})
}

func TestTracker_ABrokenLineHoldsUpNobody(t *testing.T) {
	const fast = time.Millisecond
	lead(t, [2]time.Duration{fast, -1}, func(tr *Tracker, _ [2]*script) {
		if took := write(tr, 1); took != fast {
			t.Errorf("held for %v", took)
		}
	})
}

func TestTracker_EndOfALeadershipLetsAllGo(t *testing.T) {
	lead(t, [2]time.Duration{time.Hour, time.Hour}, func(tr *Tracker, _ [2]*script) {})
	tr := New(Options{})
	tr.Committed(5, 1)
	tr.Await(context.Background(), 5) // a node that does not lead holds nobody
}
