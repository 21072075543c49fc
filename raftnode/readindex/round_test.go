package readindex

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// TestSingleRound_SharesOnlyWhatStartsLater: who comes while a run is under way must not
// get its answer.
func TestSingleRound_SharesOnlyWhatStartsLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var runs atomic.Uint64
		started, finish := make(chan struct{}, 10), make(chan struct{})
		c := newSingleRound(func(context.Context) (uint64, error) {
			started <- struct{}{}
			<-finish
			return runs.Add(1), nil
		})
		ctx, cancel := context.WithCancel(context.Background())
		ended := make(chan struct{})
		go func() { defer close(ended); c.loop(ctx) }()
		get := func() chan uint64 {
			got := make(chan uint64, 1)
			go func() { v, _ := c.do(context.Background()); got <- v }()
			return got
		}
		first := get()
		<-started
		second, third := get(), get()
		synctest.Wait()
		finish <- struct{}{}
		if got := <-first; got != 1 {
			t.Errorf("first got run %d", got)
		}
		<-started
		finish <- struct{}{}
		if a, b := <-second, <-third; a != 2 || b != 2 {
			t.Errorf("the later callers got runs %d and %d, want both to share run 2", a, b)
		}
		cancel()
		<-ended
		short, stop := context.WithTimeout(context.Background(), 10*time.Millisecond)
		defer stop()
		if _, err := c.do(short); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("after the end: %v", err)
		}
	})
}
