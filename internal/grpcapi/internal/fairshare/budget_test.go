package fairshare

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const (
	mib  = 1 << 20
	rate = 32 * mib
)

// sender always has another message.
type sender struct {
	share *Share
	size  int
	sent  *atomic.Int64
}

func (s *sender) Granted() {
	s.sent.Add(int64(s.size))
	s.send()
}

func (s *sender) send() {
	for s.share.Take(s.size, s, time.Now()) {
		s.sent.Add(int64(s.size))
	}
}

func run(t *testing.T) *Budget {
	b := New(rate)
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	go b.Run(ctx)
	return b
}

// flood starts senders on a topic and returns the count of their bytes.
func flood(b *Budget, topic string, senders, size int) *atomic.Int64 {
	sent := new(atomic.Int64)
	for range senders {
		(&sender{b.Join(topic), size, sent}).send()
	}
	return sent
}

func TestBudget_BusyTopicsGetEqualBytes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := run(t)
		large := flood(b, "large", 500, mib)
		time.Sleep(10 * time.Second)
		if alone := large.Swap(0); alone < 10*rate || alone > 102*rate/10 {
			t.Errorf("a lone topic sent %d MiB in 10 s", alone/mib)
		}
		small := flood(b, "small", 3, 20<<10)
		time.Sleep(10 * time.Second)
		for _, sent := range []int64{large.Load(), small.Load()} {
			if sent < 49*rate/10 || sent > 51*rate/10 {
				t.Errorf("one of two topics sent %d MiB in 10 s", sent/mib)
			}
		}
	})
}

func TestBudget_AQuietTopicNeverWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := run(t)
		flood(b, "large", 500, 10*mib)
		quiet := &sender{share: b.Join("quiet"), sent: new(atomic.Int64)}
		for change := range 20 {
			for range 100 {
				if !quiet.share.Take(4<<10, quiet, time.Now()) {
					t.Fatalf("change %d waits", change)
				}
			}
			time.Sleep(time.Second)
		}
	})
}

func TestBudget_WhoLeavesIsNotGrantedAndLeavesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := run(t)
		s := &sender{b.Join("topic"), 10 * mib, new(atomic.Int64)}
		if s.send(); b.Waiting() != 1 {
			t.Fatalf("%d wait", b.Waiting())
		}
		s.share.Leave(s)
		time.Sleep(time.Minute)
		if s.sent.Load() != 10*mib || b.Waiting() != 0 || len(b.shares) != 0 {
			t.Errorf("%d bytes sent, %d wait, %d shares", s.sent.Load(), b.Waiting(), len(b.shares))
		}
	})
}
