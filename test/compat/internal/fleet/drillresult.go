package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/census"
)

// resultFile is how a drill's process hands its result to the runner.
const resultFile = "result.json"

// drillCounts are the figures of one drill or of many.
type drillCounts struct {
	Seconds, Missing, SentBack int // clusters, providers, listeners
	Dead                       int // providers that were listed after they had left
	SelfClosed                 int // providers that were absent only as selfCloses explains
	Apart                      map[census.Case]int
	Lists, Callbacks, Calls    int // what was checked
}

func (c *drillCounts) add(more drillCounts) {
	c.Seconds, c.Missing, c.SentBack, c.Dead = c.Seconds+more.Seconds, c.Missing+more.Missing, c.SentBack+more.SentBack, c.Dead+more.Dead
	c.Lists, c.Callbacks, c.Calls = c.Lists+more.Lists, c.Callbacks+more.Callbacks, c.Calls+more.Calls
	c.SelfClosed += more.SelfClosed
	for limit, n := range more.Apart {
		if c.Apart == nil {
			c.Apart = map[census.Case]int{}
		}
		c.Apart[limit] += n
	}
}

func (c drillCounts) String() string {
	text := fmt.Sprintf("%d second clusters that serve, %d live providers missing, %d listeners sent back, %d dead providers listed; "+
		"%d providers absent after closing their own connection (%d lists, %d callbacks of listeners, %d Dubbo calls)",
		c.Seconds, c.Missing, c.SentBack, c.Dead, c.SelfClosed, c.Lists, c.Callbacks, c.Calls)
	if len(c.Apart) == 0 {
		return text
	}
	return text + fmt.Sprintf("\n--- second clusters counted apart: %d with %s, %d with %s",
		c.Apart[census.NewSecret], census.NewSecret, c.Apart[census.Unreachable], census.Unreachable)
}

// drillResult is the outcome of one drill with one seed.
type drillResult struct {
	Drill    string
	Seed     uint64
	Took     time.Duration
	Counts   drillCounts
	Problems []string // a line for all that fails the drill, counted or not

	lists result // for findings.txt and history.json
	dir   string // set if the logs are kept
}

func (d *drill) assess(name string, seed uint64) drillResult {
	h := d.history()
	r := drillResult{Drill: name, Seed: seed, Took: h.End.Sub(h.Start), Problems: d.problems,
		lists: result{history: h, verdict: judge.Judge(h.Instances, h.Consumers)}}
	closes := findSelfCloses(d.log.outages(), h.Links)
	r.lists.verdict.Findings = slices.DeleteFunc(append(r.lists.verdict.Findings, d.firstLists...),
		func(f judge.Finding) bool { return f.Held == nil && closes.explains(f.IP, f.Span) })
	r.countClusters(d.census.Sightings(), h)
	r.countProviders(h)
	sentBack := h.Configs.SentBack(h.Start)
	calls, missing, failures := d.dubbo.verdict(h.Start, closes)
	r.Problems = slices.Concat(r.Problems, sentBack, h.Configs.Behind(), failures)
	r.Counts.SentBack, r.Counts.Calls = len(sentBack), calls
	if missing {
		r.Counts.Missing++
	}
	if r.Counts.SelfClosed = len(closes.absent); closes.excessive() {
		r.Problems = append(r.Problems, fmt.Sprintf("%d providers were absent after closing their own connections, of which there were %d", len(closes.absent), closes.carriers))
	}
	for _, c := range h.Configs.Clients {
		r.Counts.Callbacks += len(c.Callbacks)
	}
	return r
}

func (r *drillResult) countClusters(sightings []census.Sighting, h *history) {
	if len(sightings) == 0 {
		r.Problems = append(r.Problems, "the census saw no node serve")
	}
	for _, s := range census.Seconds(sightings) {
		if s.Case != census.None {
			r.Counts.add(drillCounts{Apart: map[census.Case]int{s.Case: 1}})
			continue
		}
		r.Counts.Seconds++
		r.Problems = append(r.Problems, fmt.Sprintf("%s at %s s: served as cluster %s after a newer one had begun to", s.Node, h.at(s.At), s.Cluster))
	}
}

// countProviders counts a provider as missing also if a consumer never had it.
func (r *drillResult) countProviders(h *history) {
	r.Counts.Lists = r.lists.verdict.Lists
	for _, findings := range r.lists.byInstance() {
		if slices.ContainsFunc(findings, func(f judge.Finding) bool { return f.Held == nil }) {
			r.Counts.Missing++
		}
		if slices.ContainsFunc(findings, func(f judge.Finding) bool { return f.Held != nil }) {
			r.Counts.Dead++
		}
		r.Problems = append(r.Problems, fmt.Sprintf("%s (and %d more findings about it)", h.describe(findings[0]), len(findings)-1))
	}
}

func (r drillResult) passed() bool { return len(r.Problems) == 0 }

func (r drillResult) save(dir string) error {
	text, err := json.Marshal(r)
	return errors.Join(err, r.lists.save(dir), os.WriteFile(filepath.Join(dir, resultFile), text, 0o600))
}

func (r drillResult) print() {
	status := "ok  "
	for _, p := range r.Problems {
		status = "FAIL"
		fmt.Printf("FAIL  %s, seed %d: %s\n", r.Drill, r.Seed, p)
	}
	fmt.Printf("%s  %s, seed %d, in %s: %s\n", status, r.Drill, r.Seed, r.Took.Round(time.Second), r.Counts)
	if r.dir != "" {
		fmt.Printf("--- logs and history are in %s; repeat with test/compat/run drills -only %s -seed %d\n", r.dir, r.Drill, r.Seed)
	}
}

// drillTotals sums the drills of one invocation.
type drillTotals struct {
	counts drillCounts
	runs   int
	failed []string
}

func (t *drillTotals) add(r drillResult) {
	t.counts.add(r.Counts)
	if t.runs++; !r.passed() {
		t.failed = append(t.failed, fmt.Sprintf("%s %d", r.Drill, r.Seed))
	}
}

func (t *drillTotals) print(took time.Duration) {
	if t.runs > 1 {
		fmt.Printf("--- total of %d drills in %s: %s\n", t.runs, took.Round(time.Second), t.counts)
	}
	fmt.Println("--- not covered: consumers that reach an empty cluster before its restore; a write that is under way when a site is lost")
	fmt.Printf("%d passed, %d failed\n", t.runs-len(t.failed), len(t.failed))
}
