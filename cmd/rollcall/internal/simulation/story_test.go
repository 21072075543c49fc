package simulation

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// story is what happened in a run. It is safe for concurrent use.
type story struct {
	run run

	mu       sync.Mutex
	lines    []line
	steps    []string       // those that were played
	occurred map[string]int // by the name of a fault, operation or event
	report   judge.Report   // of the rules that are checked as the run goes
}

// line is one of the story itself, or with a level one of a log.
type line struct {
	level hclog.Level
	text  string
}

// logLevels are the values of -node-logs. Logs are always recorded at the first, since logging can change a run.
var logLevels = []string{"debug", "info", "warn", "error"}

func (s *story) tell(format string, args ...any) { s.log(hclog.Off, format, args...) }

func (s *story) log(level hclog.Level, format string, args ...any) {
	s.add(line{level, judge.Clock(time.Now()) + " " + fmt.Sprintf(format, args...) + "\n"})
}

func (s *story) add(l line) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lines = append(s.lines, l)
}

// plays reports whether the run keeps a step, and notes it if so.
func (s *story) plays(step string) bool {
	if !s.run.keeps(step) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.steps = append(s.steps, step)
	return true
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

// LevelWrite and Write take the nodes' logs.
func (s *story) LevelWrite(level hclog.Level, text []byte) (int, error) {
	s.add(line{level, string(text)})
	return len(text), nil
}

func (s *story) Write(text []byte) (int, error) { return s.LevelWrite(hclog.Info, text) }

// text is the story with the logs from a level on, or with none for "".
func (s *story) text(logLevel string) string {
	least := hclog.Off
	if logLevel != "" {
		least = hclog.LevelFromString(logLevel)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var text strings.Builder
	for _, l := range s.lines {
		if l.level >= least {
			text.WriteString(l.text)
		}
	}
	return text.String()
}
