package backlog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/registry"
)

func TestQueues_KeepTheOrderOfOneKeyAndDelayNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var (
			q     Queues
			calls sync.WaitGroup
			mu    sync.Mutex
			got   []string
		)
		began, a, b := time.Now(), Key{Connection: "a"}, Key{Connection: "b"}
		until := began.Add(500 * time.Millisecond)
		write := func(name string) func() error {
			return func() error {
				mu.Lock()
				got = append(got, fmt.Sprint(name, " at ", time.Since(began)))
				mu.Unlock()
				time.Sleep(10 * time.Millisecond)
				return nil
			}
		}
		start := func(want error, call func() error) {
			calls.Go(func() {
				if err := call(); !errors.Is(err, want) {
					t.Errorf("error %v, want %v", err, want)
				}
			})
			synctest.Wait()
		}
		impatient, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()

		start(nil, func() error { return q.Hold(t.Context(), a, until, write("first")) })
		start(registry.ErrTimeout, func() error { return q.Hold(impatient, a, until, write("abandoned")) })
		start(nil, func() error { return q.Follow(a, write("removal")) })
		start(nil, func() error { return q.Follow(b, write("other key")) })
		time.Sleep(505 * time.Millisecond)
		start(nil, func() error { return q.Hold(t.Context(), a, until, write("after the hold")) })
		calls.Wait()
		start(nil, func() error { return q.Hold(impatient, a, until, write("with no queue")) })
		calls.Wait()

		want := []string{"other key at 0s", "first at 500ms", "removal at 510ms", "after the hold at 520ms", "with no queue at 530ms"}
		if !slices.Equal(got, want) {
			t.Errorf("writes %q, want %q", got, want)
		}
		if len(q.last) != 0 || q.open.Load() != 0 {
			t.Errorf("%d queues are left, %d counted", len(q.last), q.open.Load())
		}
	})
}
