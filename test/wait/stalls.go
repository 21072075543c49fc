package wait

import (
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

const (
	// probePause is the sleep between two probes of the machine.
	probePause = 50 * time.Millisecond
	// stallsInARow is how many stalls one timed operation may meet: a failover, for example,
	// waits for the scheduler and the disk several times in turn.
	stallsInARow = 5
)

// Stalls measures how long the machine holds up a goroutine that only sleeps and syncs a file.
// Tests of promised times use it to tell a slow product from a busy machine.
type Stalls struct{ longest atomic.Int64 }

// MeasureStalls measures until the test ends.
func MeasureStalls(t testing.TB) *Stalls {
	t.Helper()
	file, err := os.CreateTemp(t.TempDir(), "probe")
	if err != nil {
		t.Fatal(err)
	}
	s := new(Stalls)
	var prober sync.WaitGroup
	t.Cleanup(prober.Wait)
	prober.Go(func() {
		defer file.Close()
		for last := time.Now(); t.Context().Err() == nil; last = time.Now() {
			time.Sleep(probePause)
			_, _ = file.Write([]byte{0}) // a failed probe only makes the limits stricter
			_ = file.Sync()
			s.longest.Store(max(s.longest.Load(), int64(time.Since(last)-probePause)))
		}
	})
	return s
}

// Limit extends a promised time by five times the longest stall so far, which on an idle machine
// is some milliseconds. Safe for concurrent use.
func (s *Stalls) Limit(promised time.Duration) time.Duration {
	return promised + stallsInARow*time.Duration(s.longest.Load())
}
