package auth

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// queue is a line whose turns a test takes by hand.
type queue struct {
	*testing.T
	turns
	got chan string
}

func inQueue(t *testing.T, test func(q *queue)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		q := &queue{T: t, got: make(chan string, maxWaiting)}
		q.init(time.Now)
		test(q)
	})
}

// come lets a caller wait, until ctx ends.
func (q *queue) come(ctx context.Context, c caller) {
	go func() {
		if err := q.take(ctx, c); err != nil {
			q.got <- c.user + " " + err.Error()
			return
		}
		q.got <- c.user
	}()
	synctest.Wait()
}

// want says who has a turn, or gave up, since the last look.
func (q *queue) want(who ...string) {
	q.Helper()
	synctest.Wait()
	for _, want := range who {
		select {
		case got := <-q.got:
			if got != want {
				q.Errorf("%q has the turn, want %q", got, want)
			}
		default:
			q.Errorf("nobody has a turn, want %q", want)
		}
	}
	if len(q.got) > 0 {
		q.Errorf("%q has a turn as well", <-q.got)
	}
}

// Every second turn is that of who failed least, the newest of them; between these the
// addresses have theirs, one after another, whoever waits there.
func TestTurns_Order(t *testing.T) {
	t.Parallel()
	inQueue(t, func(q *queue) {
		ctx := context.Background()
		for range 3 {
			q.failed.add(caller{"guesser", "10.0.0.9"}, time.Now())
		}
		for _, c := range []caller{{"x", "10.0.0.8"}, {"y", "10.0.0.8"}} { // both have a turn
			q.come(ctx, c)
		}
		q.want("x", "y")
		for _, c := range []caller{{"guesser", "10.0.0.9"}, {"a", "10.0.0.1"}, {"b", "10.0.0.1"}, {"c", "10.0.0.1"}, {"d", "10.0.0.2"}, {"e", "10.0.0.3"}} {
			q.come(ctx, c)
		}
		for _, next := range []string{
			"e",       // the newest that never failed
			"guesser", // the address that waits longest
			"d",       // the newest again
			"a",       // the next address
			"c", "b",
		} {
			q.done()
			q.want(next)
		}
		q.done()
		q.done()
		q.want()
		if q.hashing != 0 || len(q.lines) != 0 {
			q.Errorf("%d turns, %d lines are left", q.hashing, len(q.lines))
		}
	})
}

// A crowd at one address, or one of IPv6, holds up another address by one turn in two.
func TestTurns_FairByAddress(t *testing.T) {
	t.Parallel()
	inQueue(t, func(q *queue) {
		ctx := context.Background()
		for range hashesAtOnce + 50 {
			q.come(ctx, caller{"crowd", place("2001:db8::1")})
		}
		q.want("crowd", "crowd")
		q.come(ctx, caller{"one", "10.0.0.1"})
		for range 20 {
			q.come(ctx, caller{"crowd", place("2001:db8::2")})
		}
		q.taken = 1 // the addresses' turn
		q.done()
		q.want("crowd")
		q.done()
		q.want("crowd")
		q.done()
		q.want("one")
		for range 68 {
			q.done()
			<-q.got
		}
	})
}

// Who must wait after wrong tries has no turn before, and another one has it meanwhile.
func TestTurns_WaitAfterWrongTries(t *testing.T) {
	t.Parallel()
	inQueue(t, func(q *queue) {
		slow := caller{"slow", "10.0.0.1"}
		for range freeTries {
			q.failed.add(slow, time.Now())
		}
		q.come(context.Background(), slow)
		q.come(context.Background(), caller{"quick", "10.0.0.1"})
		q.want("quick")
		time.Sleep(firstWait - 1)
		q.want()
		time.Sleep(time.Nanosecond)
		q.want("slow")
		q.done()
		if wait := q.wrong(slow); wait != 2*firstWait {
			q.Errorf("the next wait is %s", wait)
		}
	})
}

// Who gives up leaves no trace, also with a turn in the hand, and nobody waits for ever.
func TestTurns_GiveUp(t *testing.T) {
	t.Parallel()
	inQueue(t, func(q *queue) {
		ctx, cancel := context.WithCancel(context.Background())
		q.come(context.Background(), caller{"x", "a"})
		q.come(context.Background(), caller{"y", "a"})
		q.want("x", "y")
		q.come(ctx, caller{"gone", "b"})
		cancel()
		q.want("gone context canceled")
		q.come(context.Background(), caller{"late", "b"})
		time.Sleep(maxWait)
		q.want("late " + registry.ErrOverloaded.Error())
		given := q.join(caller{"given", "c"})
		q.done()
		if !given.granted {
			q.Fatal("no turn")
		}
		if err := q.leave(given, context.Canceled); !errors.Is(err, context.Canceled) || q.hashing != 1 {
			q.Errorf("%v, %d turns are taken", err, q.hashing)
		}
		q.done()
		if len(q.waiting)+len(q.lines)+q.hashing != 0 {
			q.Errorf("%d wait in %d lines, %d turns are taken", len(q.waiting), len(q.lines), q.hashing)
		}
	})
}

// The line is bounded. Who comes when it is full takes the place of a guesser, then of one
// from where most wait.
func TestTurns_FullLine(t *testing.T) {
	t.Parallel()
	inQueue(t, func(q *queue) {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		q.come(ctx, caller{"x", "a"})
		q.come(ctx, caller{"y", "a"})
		q.want("x", "y")
		q.failed.add(caller{"guesser", "z"}, time.Now())
		q.come(ctx, caller{"guesser", "z"})
		for i := range maxWaiting - 1 {
			q.come(ctx, caller{"crowd", []string{"b", "b", "c"}[i%3]})
		}
		q.come(ctx, caller{"new", "d"})
		q.want("guesser " + registry.ErrOverloaded.Error())
		q.come(ctx, caller{"newer", "e"})
		q.want("crowd " + registry.ErrOverloaded.Error())
		if len(q.waiting) != maxWaiting || q.lines["d"] == nil || q.lines["e"] == nil {
			q.Errorf("%d wait", len(q.waiting))
		}
		cancel()
		synctest.Wait()
		if len(q.waiting)+len(q.lines) != 0 {
			q.Errorf("%d wait in %d lines", len(q.waiting), len(q.lines))
		}
	})
}

// Wrong answers are held back while there are many of them, for a bounded time, and at
// once again when it is calm.
func TestTurns_HoldInAFlood(t *testing.T) {
	t.Parallel()
	inQueue(t, func(q *queue) {
		held := func() time.Duration {
			start := time.Now()
			q.hold(context.Background())
			return time.Since(start)
		}
		wrong := func(n int) {
			for range n {
				q.hashing++
				q.wrong(caller{"u", "a"})
			}
		}
		for _, tc := range []struct {
			name           string
			wrong, waiting int
			least, most    time.Duration
		}{
			{"the first", freeFlood, 0, 0, 0},
			{"three more", 3, 0, 3 * perFlood / 2, 3 * perFlood},
			{"in a flood", 1000, 0, longestHold / 2, longestHold},
			{"a minute later", 1, 0, 0, 0},
			{"in a long line", 1, freeWaiting + 1, longestHold / 2, longestHold},
		} {
			wrong(tc.wrong)
			q.waiting = make([]*waiter, tc.waiting)
			if took := held(); took < tc.least || took > tc.most {
				q.Errorf("%s are held for %s", tc.name, took)
			}
			q.waiting = nil
			if tc.wrong > freeFlood {
				time.Sleep(time.Minute)
			}
		}
		if q.flood.held != 0 {
			q.Errorf("%d are held for ever", q.flood.held)
		}
	})
}
