package simulation

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gin-gonic/gin"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/replay"
)

// hung is the real time after which a seed is taken for a deadlock.
const hung = 5 * time.Minute

// Two ways to fail besides the judge's rules: an allowance applies too often, or the process panics, hangs or leaks.
const (
	overCap judge.Rule = "caps"
	aborted judge.Rule = "aborted"
)

// noSteps is the value of -steps that drops all.
const noSteps = "none"

// run is all that decides a run with exact replay.
type run struct {
	seed, order uint64
	// steps are the faults and operations that are played, with commas between them. If it is empty, all are.
	steps string
}

func (r run) keeps(step string) bool {
	return r.steps == "" || slices.Contains(strings.Split(r.steps, ","), step)
}

// unknownSteps are those that were asked for, but not played.
func (r run) unknownSteps(played []string) []string {
	if r.steps == "" || r.steps == noSteps {
		return nil
	}
	return slices.DeleteFunc(strings.Split(r.steps, ","), func(step string) bool { return slices.Contains(played, step) })
}

func (r run) flags() []string {
	flags := []string{"-seed", fmt.Sprint(r.seed)}
	if r.order != 0 {
		flags = append(flags, "-order", fmt.Sprint(r.order))
	}
	if r.steps != "" {
		flags = append(flags, "-steps", r.steps)
	}
	return flags
}

func (r run) command() string { return "make simulate FLAGS='" + strings.Join(r.flags(), " ") + "'" }

// figures are what the process of a seed reports.
type figures struct {
	Trace          string
	Steps          []string
	Broken         []judge.Rule
	Occurred       map[string]int
	Judged, Waived map[judge.Rule]int
}

// played is a run that is over.
type played struct {
	run
	figures
	output []byte
	cpu    time.Duration
}

func (p played) failed() bool { return len(p.Broken) > 0 }

func (p played) String() string {
	line := fmt.Sprintf("%s trace %s", strings.ReplaceAll(strings.Join(p.flags(), " "), "-", ""), p.Trace)
	if p.failed() {
		return fmt.Sprintf("%s FAILED %v", line, p.Broken)
	}
	return line
}

// advice says how to see a failure again.
func (p played) advice() string {
	if !replay.Exact() {
		return fmt.Sprintf("Seed %d failed on the stock runtime, which does not replay exactly. This plays its faults and calls so that they do:\n  %s\n"+
			"If that passes, add -order 1, -order 2 and so on to the flags until it fails.", p.seed, p.command())
	}
	return fmt.Sprintf("Seed %d failed with trace %s. With %s on %s/%s, this repeats the run exactly:\n  %s\n"+
		"Add -node-logs info to the flags for the logs of nodes and clients, or -shrink for the fewest steps that still fail.",
		p.seed, p.Trace, runtime.Version(), runtime.GOOS, runtime.GOARCH, p.command())
}

// play plays the run in a process of its own. It is safe for concurrent use.
func (r run) play(t *testing.T) played {
	p := played{run: r}
	if err := p.spawn(t.Context()); err != nil && !p.failed() {
		p.output = fmt.Appendln(p.output, err)
		p.Broken = []judge.Rule{aborted}
	}
	return p
}

func (p *played) spawn(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "seed")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	ctx, cancel := context.WithTimeout(ctx, hung+time.Minute)
	defer cancel()
	file := filepath.Join(dir, "result")
	cmd := exec.CommandContext(ctx, os.Args[0], append(p.flags(), "-test.run=^TestSimulation$", "-test.timeout="+hung.String(),
		"-node-logs="+*nodeLogs, "-writes="+*writes, "-result="+file)...)
	cmd.Env = replay.Environment(p.seed, p.order, dir)
	output, exit := cmd.CombinedOutput()
	p.output = output
	if cmd.ProcessState != nil {
		p.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("the seed left no figures: %v", exit)
	}
	if err := json.Unmarshal(text, &p.figures); err != nil {
		return err
	}
	return exit
}

// playHere is the process of one run. It prints the story and the violations, and leaves the figures in a file.
func playHere(t *testing.T, r run) {
	gin.SetMode(gin.ReleaseMode)
	s := &story{run: r, occurred: map[string]int{}}
	var listing strings.Builder
	trace := replay.NewTrace(nil)
	if *writes != "" {
		trace = replay.NewTrace(&listing)
	}
	completed := false
	defer func() {
		f := figures{Trace: trace.String(), Steps: s.steps, Occurred: s.occurred, Judged: s.report.Judged, Waived: s.report.Waived}
		if t.Failed() || !completed {
			f.Broken = append(f.Broken, aborted)
		}
		fmt.Printf("the story of seed %d:\n%s", r.seed, s.text(*nodeLogs))
		for _, v := range s.report.Violations {
			t.Errorf("seed %d breaks the rule %q: %s", r.seed, v.Rule, v.Text)
			f.Broken = append(f.Broken, v.Rule)
		}
		slices.Sort(f.Broken)
		f.Broken = slices.Compact(f.Broken)
		text, _ := json.Marshal(f)
		save(t, *result, text)
		if *writes != "" {
			save(t, *writes, []byte(listing.String()))
		}
	}()
	replay.Test(t, trace, func(t *testing.T) {
		if r.seed > twoSites {
			playSites(t, r.seed, s)
		} else {
			play(t, r.seed, s)
		}
	})
	completed = true
}

func save(t *testing.T, path string, content []byte) {
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Error(err)
	}
}
