//go:build linux

package robustness

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/internal/robustness/judge"
)

// recorder collects the record of a run, and a journal for whoever reads the logs of a failure.
// It is safe for concurrent use.
type recorder struct {
	began time.Time

	mu      sync.Mutex
	record  judge.Record
	journal strings.Builder
}

func (r *recorder) now() time.Duration { return time.Since(r.began) }

func (r *recorder) update(change func(*judge.Record)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.record)
}

// note adds a line to the journal, with the time of day for comparison with the nodes' logs.
func (r *recorder) note(format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fmt.Fprintf(&r.journal, "%s %7.3fs %s\n", time.Now().Format("15:04:05.000"), r.now().Seconds(), fmt.Sprintf(format, args...))
}

// problem fails the run without ending it.
func (r *recorder) problem(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	r.note("PROBLEM: %s", text)
	r.update(func(record *judge.Record) {
		record.Problems = append(record.Problems, fmt.Sprintf("at %s %s", r.now().Round(time.Millisecond), text))
	})
}
