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

// deadline is a kind of event that must be over in time.
type deadline string

const (
	ofWaits         deadline = "waits"
	ofNotifications deadline = "notifications of listeners"
	ofDeaths        deadline = "deaths"
)

var deadlines = []deadline{ofWaits, ofNotifications, ofDeaths}

func (d deadline) key(judged bool) string { return fmt.Sprint(d, ", judged ", judged) }

// timed counts an event. It was judged if it would have broken a rule by missing its deadline.
func (s *story) timed(d deadline, judged bool) { s.count(d.key(judged)) }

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
