package proposer

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
)

// callers come again as soon as they are answered, after a pause of their own each.
func callers(q *Queue, n int, pause func(i int) time.Duration, stop *atomic.Bool) {
	for i := range n {
		go func() {
			for !stop.Load() {
				g := put(q, Client, 1)
				<-g.done
				time.Sleep(pause(i))
			}
		}()
	}
}

// serve runs a queue for a second of the bubble's time, with callers, each batch taking so
// long, and returns the sizes of its batches.
func serve(t *testing.T, n int, took time.Duration, pause func(i int) time.Duration, gather time.Duration) (sizes []int) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		q := NewQueue(Limits{Commands: 1000, Bytes: 10000, BatchCommands: 256, BatchBytes: 10000, Deepen: 64, Gather: gather}, 4)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			q.Run(ctx, func(items []*Item) func() {
				sizes = append(sizes, len(items))
				return func() {
					time.Sleep(took)
					q.Finish(items, func(int) peermsg.Outcome { return peermsg.Outcome{} })
				}
			})
		}()
		var stop atomic.Bool
		callers(q, n, pause, &stop)
		time.Sleep(time.Second)
		stop.Store(true)
		time.Sleep(time.Second)
		cancel()
		<-ended
	})
	return sizes
}

func mean(sizes []int) float64 {
	sum := 0
	for _, n := range sizes {
		sum += n
	}
	return float64(sum) / float64(len(sizes))
}

// Those whom a batch answers come again one after the other, within a millisecond.
func TestGather_CallersThatComeAgainShareOneBatch(t *testing.T) {
	pause := func(i int) time.Duration { return time.Duration(100+15*i) * time.Microsecond }
	plain, gathered := mean(serve(t, 48, 3*time.Millisecond, pause, 0)), mean(serve(t, 48, 3*time.Millisecond, pause, gatherMax))
	if plain > 30 || gathered < 47 {
		t.Errorf("48 callers: batches of %.1f commands with gathering, %.1f without", gathered, plain)
	}
}

func TestGather_Delay(t *testing.T) {
	const ms = time.Millisecond
	for name, row := range map[string]struct {
		answered    int
		took, pause time.Duration
		arriving    int
		want        time.Duration
	}{
		"few callers":              {gatherFrom - 1, time.Second, 0, 1, 0},
		"all came again":           {50, time.Second, 0, 50, 0},
		"enough for a batch":       {200, time.Second, 0, deepenAt, 0},
		"some stay away":           {50, time.Second, 0, 49, gatherMax},
		"after a quick batch":      {50, ms / 4, 0, 1, gatherFactor * ms / 4},
		"counted from the answers": {50, time.Second, ms, 1, gatherMax - ms},
		"after a pause":            {50, time.Second, 2 * gatherMax, 1, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			q := NewQueue(Limits{Commands: 1000, Bytes: 10000, BatchCommands: 256, BatchBytes: 10000, Deepen: deepenAt, Gather: gatherMax}, 4)
			go q.Run(t.Context(), func(items []*Item) func() {
				return func() {
					time.Sleep(row.took)
					q.Finish(items, func(int) peermsg.Outcome { return peermsg.Outcome{} })
				}
			})
			write := func(n int) time.Duration {
				began, g := time.Now(), NewGroup(n)
				q.Put(g, Client)
				<-g.done
				synctest.Wait()
				return time.Since(began) - row.took
			}
			write(row.answered)
			time.Sleep(row.pause)
			if got := write(row.arriving); got != row.want {
				t.Errorf("%s: delayed by %v, want %v", name, got, row.want)
			}
		})
	}
}
