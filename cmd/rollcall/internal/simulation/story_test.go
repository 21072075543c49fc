package simulation

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// story is what happened in a run. It is safe for concurrent use.
type story struct {
	mu       sync.Mutex
	lines    strings.Builder
	occurred map[string]int // by the name of a fault, operation or event
	report   judge.Report   // of the rules that are checked as the run goes
}

func (s *story) tell(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fmt.Fprintf(&s.lines, "%s %s\n", judge.Clock(time.Now()), fmt.Sprintf(format, args...))
}

func (s *story) count(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.occurred[name]++
}

func (s *story) check(rule judge.Rule, held bool, format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.report.Check(rule, held, judge.Clock(time.Now())+" "+format, args...)
}

// Write takes the nodes' logs.
func (s *story) Write(line []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lines.Write(line)
}

func (s *story) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lines.String()
}
