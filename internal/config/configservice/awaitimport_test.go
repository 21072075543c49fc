package configservice

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/rollcall-io/rollcall/internal/config"
)

type countingObserver struct{ calls atomic.Int32 }

func (*countingObserver) Watching() bool                                 { return true }
func (o *countingObserver) KeysChanged(*config.View, []config.Key, bool) { o.calls.Add(1) }

func TestAwaitImport_FuzzyWatchesHearNothingUntilTheRelease(t *testing.T) {
	run(t, Options{AwaitImport: true}, func(t *testing.T, f *follower, s *Service) {
		observer := new(countingObserver)
		s.Observe(observer)
		for want, hold := range []config.Hold{config.HoldSet, config.HoldReleased} {
			view := *f.Configs()
			view.Hold = hold
			f.mu.Lock()
			f.view = &view
			f.mu.Unlock()
			s.ConfigsReset()
			synctest.Wait()
			if got := int(observer.calls.Load()); got != want {
				t.Errorf("hold %d: told %d times, want %d", hold, got, want)
			}
		}
	})
}
