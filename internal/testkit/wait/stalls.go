package wait

import (
	"os"
	"slices"
	"sync"
	"testing"
	"time"
)

const (
	// probePause is the sleep between two probes of the machine.
	probePause = 50 * time.Millisecond
	// stallsInARow is how many stalls one timed operation may meet: a failover, for example,
	// waits for the scheduler and the disk several times in turn.
	stallsInARow = 5
	// maxExtension caps what is added to any promised time.
	maxExtension = 5 * time.Second
)

// stall is the time by which one probe was late.
type stall struct{ from, to time.Time }

// Stalls measures how long the machine holds up a goroutine that only sleeps and syncs a file.
// Tests of promised times use it to tell a slow product from a busy machine. The probe shares
// disk and CPU with the nodes under test, so a limit is at most doubled, and grows by five
// seconds at most. It is safe for concurrent use.
type Stalls struct {
	t testing.TB

	mu   sync.Mutex
	past *[]stall  // a pointer keeps the exported type comparable
	due  time.Time // when the present probe should end
}

// MeasureStalls measures until the test ends.
func MeasureStalls(t testing.TB) *Stalls {
	t.Helper()
	file, err := os.CreateTemp(t.TempDir(), "probe")
	if err != nil {
		t.Fatal(err)
	}
	s := &Stalls{t: t, past: new([]stall), due: time.Now().Add(probePause)}
	var prober sync.WaitGroup
	t.Cleanup(prober.Wait)
	prober.Go(func() {
		defer file.Close()
		for t.Context().Err() == nil {
			time.Sleep(probePause)
			_, _ = file.Write([]byte{0}) // a failed probe only makes the limits stricter
			_ = file.Sync()
			s.probed(time.Now())
		}
	})
	return s
}

func (s *Stalls) probed(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	*s.past, s.due = append(*s.past, stall{s.due, now}), now.Add(probePause)
}

// Exceeds reports whether something that began at a time took longer than promised, after an
// allowance for the stalls during it. It logs the limit that it used.
func (s *Stalls) Exceeds(began time.Time, took, promised time.Duration) bool {
	s.t.Helper()
	limit := s.limit(began, began.Add(took), promised)
	s.t.Logf("took %s; the limit is %s (%s promised, the rest for stalls of the machine)",
		took.Round(time.Millisecond), limit.Round(time.Millisecond), promised)
	return took > limit
}

// LimitSince extends a promised time for the stalls from began until now.
func (s *Stalls) LimitSince(began time.Time, promised time.Duration) time.Duration {
	return s.limit(began, time.Now(), promised)
}

// Limit is LimitSince for a wait that is still going on, and began no longer ago than the highest limit.
func (s *Stalls) Limit(promised time.Duration) time.Duration {
	return s.LimitSince(time.Now().Add(-promised-min(promised, maxExtension)), promised)
}

// limit adds five times the longest stall between from and to, up to the cap.
func (s *Stalls) limit(from, to time.Time, promised time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	inside := func(st stall) time.Duration { return min(st.to.Sub(from), to.Sub(from)) - max(st.from.Sub(from), 0) }
	longest := max(0, inside(stall{s.due, time.Now()}))
	for _, st := range slices.Backward(*s.past) {
		if st.to.Before(from) {
			break
		}
		longest = max(longest, inside(st))
	}
	return promised + min(stallsInARow*longest, promised, maxExtension)
}
