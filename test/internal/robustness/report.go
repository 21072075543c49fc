//go:build linux

package robustness

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/internal/robustness/judge"
	"github.com/rollcall-io/rollcall/test/internal/robustness/plan"
)

// report judges the run after all of its goroutines have ended.
func (r *run) report(summary *Summary) {
	if r.t.Failed() && len(r.record.Problems) == 0 {
		r.problem("the harness failed; see the test's output")
	}
	verdict := judge.Judge(r.record)
	summary.add(r.schedule, r.struck, verdict)
	result, seed := "ok  ", r.schedule.Seed
	if verdict.Failed() || r.opts.KeepAll {
		dir, err := r.keep(verdict)
		if err != nil {
			r.t.Errorf("keep the logs: %v", err)
		}
		if verdict.Failed() {
			result = "FAIL"
			r.t.Errorf("%v\n%s\nlogs: %s\nreplay: test/robustness/run -seeds %d", r.schedule, findings(verdict), dir, seed)
		}
	}
	line := fmt.Sprintf("%s seed %d (%s), %d writes, longest wait %s:", result, seed, r.now().Round(time.Second),
		verdict.Acknowledged, verdict.LongestWait.Round(time.Millisecond))
	for _, step := range r.schedule.Steps {
		line += fmt.Sprintf(" %s/%s/%s", step.Operation, step.Fault, step.Point)
	}
	fmt.Println(strings.TrimSpace(line + "\n" + findings(verdict)))
}

func findings(v judge.Verdict) string {
	var lines []string
	for _, f := range v.Findings {
		lines = append(lines, "     "+f.String())
	}
	return strings.Join(lines, "\n")
}

// keep saves the nodes' logs, the journal and the record.
func (r *run) keep(verdict judge.Verdict) (dir string, err error) {
	if err := os.MkdirAll(r.opts.Logs, 0o755); err != nil {
		return "", err
	}
	if dir, err = os.MkdirTemp(r.opts.Logs, fmt.Sprintf("seed-%d-", r.schedule.Seed)); err != nil {
		return "", err
	}
	record, err := json.MarshalIndent(r.record, "", " ")
	files := map[string]string{"journal.txt": r.journal.String() + findings(verdict) + "\n", "record.json": string(record)}
	for _, n := range r.cluster.Nodes() {
		files[n.ID+".log"] = n.Log()
	}
	for name, text := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	return dir, err
}

// Summary counts over schedules. The zero value is ready, and it is safe for concurrent use.
type Summary struct {
	mu              sync.Mutex
	schedules       int
	failed          []uint64
	pairs           []string
	strikes, missed int
	all             judge.Verdict
}

func (s *Summary) add(schedule plan.Schedule, strikes []Strike, v judge.Verdict) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.schedules++
	if v.Failed() {
		s.failed = append(s.failed, schedule.Seed)
	}
	for _, strike := range strikes {
		s.strikes++
		if pair := fmt.Sprint(strike.Step.Operation, " ", strike.Step.Fault); !strike.Reached {
			s.missed++
		} else if !slices.Contains(s.pairs, pair) {
			s.pairs = append(s.pairs, pair)
		}
	}
	s.all.LongestWait = max(s.all.LongestWait, v.LongestWait)
	s.all.Acknowledged += v.Acknowledged
	s.all.Lost += v.Lost
	s.all.Findings = append(s.all.Findings, v.Findings...)
}

func (s *Summary) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var text strings.Builder
	row := func(name, format string, args ...any) {
		fmt.Fprintf(&text, "%-28s %s\n", name, fmt.Sprintf(format, args...))
	}
	row("schedules", "%d, %d failed %v", s.schedules, len(s.failed), slices.Sorted(slices.Values(s.failed)))
	row("operations x faults", "%d of %d", len(s.pairs), len(plan.Operations)*len(plan.Faults))
	row("faults in operations", "%d, %d of them without observing their point", s.strikes, s.missed)
	row("acknowledged writes", "%d", s.all.Acknowledged)
	row("lost", "%d", s.all.Lost)
	row("linearizability violations", "%d", s.all.Count(judge.NotLinearizable))
	row("second clusters", "%d", s.all.Count(judge.SecondCluster))
	row("remaining case", "%d", s.all.Count(judge.RemainingCase))
	row("broken watches", "%d", s.all.Count(judge.BrokenWatch))
	row("diverged members", "%d", s.all.Count(judge.Diverged))
	row("ready but took no write", "%d; the longest wait was %s", s.all.Count(judge.Unavailable), s.all.LongestWait.Round(time.Millisecond))
	row("other problems", "%d", s.all.Count(judge.Problem))
	return text.String()
}
