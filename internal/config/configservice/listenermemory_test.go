package configservice

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// An SDK sends a key that it was notified of in one request with all keys that were not yet accepted.
func TestListener_WithoutMemoryForNewKeysStillHearsOfChanges(t *testing.T) {
	memory := inflight.New(0, 64<<10).Subscriptions
	run(t, Options{Limits: Limits{Memory: memory}}, func(t *testing.T, f *follower, s *Service) {
		l := s.Gate(nil, nil).Listen(config.Client{Address: "127.0.0.1"}, unheard{})
		batch := []Watch{{Name: nameA}}
		if _, err := l.watch(t.Context(), batch); err != nil {
			t.Fatal(err)
		}
		for i := range 500 {
			batch = append(batch, Watch{Name: Name{Group: "g", DataID: fmt.Sprint("new-", i)}})
		}
		if _, err := l.watch(t.Context(), batch); !errors.Is(err, registry.ErrTooManyInstances) {
			t.Fatalf("beyond the memory: %v", err)
		}
		f.publish(t, 1, "one")
		// All are named, so that the client asks for the refused ones again instead of taking them as accepted.
		if changed, err := l.watch(t.Context(), batch); err != nil || !slices.Contains(changed, nameA) || len(changed) != len(batch) {
			t.Errorf("after a change: %d names, %v", len(changed), err)
		}
		if held := s.Listeners(ListenerQuery{Address: "127.0.0.1"}); len(held) != 1 {
			t.Errorf("%d watches, want the accepted one", len(held))
		}
		if _, err := l.watch(t.Context(), batch[:50]); err != nil || memory.Stats().Used == 0 {
			t.Errorf("what fits: %v, %+v", err, memory.Stats())
		}
		if l.Close(); memory.Stats().Used != 0 {
			t.Errorf("after Close: %+v", memory.Stats())
		}
	})
}
