package catchup

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// follower has a leader that is out of reach, or that has entries which it has not sent yet.
type follower struct{ cutOff, behind atomic.Bool }

func (f *follower) Lag() time.Duration {
	if f.cutOff.Load() {
		return time.Minute
	}
	return 0
}

func (f *follower) ReadIndex(context.Context) (uint64, error) {
	if f.cutOff.Load() {
		return 0, registry.ErrNoLeader
	}
	return 7, nil
}

func (f *follower) WaitApplied(ctx context.Context, _ uint64) error {
	for f.behind.Load() && ctx.Err() == nil {
		time.Sleep(poll)
	}
	return ctx.Err()
}

func running(t *testing.T, g *Gate) {
	done := make(chan error)
	go func() { done <- g.Run(t.Context()) }()
	t.Cleanup(func() { <-done })
}

func timed(ctx context.Context, g *Gate) time.Duration {
	began := time.Now()
	g.Await(ctx)
	return time.Since(began)
}

func TestGate_AfterAPartitionPushesWaitForTheEntriesAndReadsDoNot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := new(follower)
		g := New(f)
		running(t, g)
		f.cutOff.Store(true)
		f.behind.Store(true)
		time.Sleep(10 * time.Second)
		f.cutOff.Store(false)
		time.Sleep(5 * time.Second)
		if held := timed(t.Context(), g); g.Current() || held != 0 {
			t.Errorf("with the leader's heartbeats alone: current %t, a read was held for %s", g.Current(), held)
		}
		f.behind.Store(false)
		time.Sleep(2 * time.Second)
		if !g.Current() {
			t.Error("not current with all entries")
		}
	})
}

func TestGate_AfterAPauseReadsWaitUntilCaughtUpButNotForAMajority(t *testing.T) {
	for cutOff, want := range map[bool]time.Duration{false: poll, true: MaxHold} {
		synctest.Test(t, func(t *testing.T) {
			f := new(follower)
			f.cutOff.Store(cutOff)
			g := New(f)
			g.pauses.Tick(time.Now(), tick)
			time.Sleep(10 * time.Second)
			if g.Current() {
				t.Error("current right after a pause")
			}
			time.Sleep(time.Millisecond)
			running(t, g)
			if held := timed(t.Context(), g); held > want || cutOff && held < want-tick || g.Current() == cutOff {
				t.Errorf("cut off %t: a read was held for %s, current %t", cutOff, held, g.Current())
			}
		})
	}
}

// distantFollower needs several round trips to a distant leader for a read index.
type distantFollower struct{ follower }

func (f *distantFollower) ReadIndex(ctx context.Context) (uint64, error) {
	if !clock.Sleep(ctx, 1500*time.Millisecond) {
		return 0, registry.ErrNoLeader
	}
	return f.follower.ReadIndex(ctx)
}

func TestGate_CatchesUpWithADistantLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := new(distantFollower)
		f.cutOff.Store(true)
		g := New(f)
		running(t, g)
		time.Sleep(10 * time.Second)
		f.cutOff.Store(false)
		time.Sleep(4 * time.Second)
		if !g.Current() || !g.Resumed().IsZero() {
			t.Errorf("current %t, last pause %v", g.Current(), g.Resumed())
		}
	})
}
