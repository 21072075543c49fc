package main

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// result is the outcome of one seed.
type result struct {
	seed     uint64
	history  *history // nil if the run did not get as far as the first fault
	verdict  judge.Verdict
	coverage coverage
	faults   sdkFaults
	problems []string // what fails the seed besides wrong lists
}

func (r *result) assess(h *history, err error) {
	if err != nil {
		r.problems = append(r.problems, err.Error())
	}
	if r.history = h; h == nil {
		return
	}
	r.verdict, r.coverage = judge.Judge(h.Instances, h.Consumers), covered(h)
	if !r.coverage.complete() {
		r.problems = append(r.problems, "the run lacks a situation that it must have")
	}
	r.faults = sdkFaultsOf(h, r.verdict)
	r.problems = append(r.problems, r.faults.excessive()...)
	r.problems = append(r.problems, h.Configs.Problems(h.Start)...)
	for _, c := range h.Consumers {
		for _, service := range h.Plan.Services {
			if seen := c.Lists[service]; len(seen) == 0 || h.End.Sub(seen[len(seen)-1].To) > pushLag {
				r.problems = append(r.problems, fmt.Sprintf("%s has no current list of %s", c.Name, service))
				break
			}
		}
	}
}

func (r *result) passed() bool { return len(r.problems) == 0 && len(r.verdict.Findings) == 0 }

// counts are the figures of one seed or of many.
type counts struct {
	stale, missing, returned int
	calls, lists             int
	cut                      int // instances
	faults                   sdkFaults
}

func (c *counts) add(r result) {
	v := r.verdict
	c.stale += v.Count(judge.Stale)
	c.missing += v.Count(judge.Missing)
	c.returned += v.Count(judge.Returned)
	c.calls += r.coverage.calls
	c.lists += v.Lists
	c.cut += len(v.Excused[judge.Cut])
	c.faults.add(r.faults)
}

func (c counts) String() string {
	return fmt.Sprintf("%d stale lists, %d live instances missing, %d returned (%d calls, %d lists checked)\n"+
		"--- excused: %d instances absent after a cut by the test\n"+
		"--- faults of SDKs: %s",
		c.stale, c.missing, c.returned, c.calls, c.lists, c.cut, c.faults)
}

// totals sums the seeds of one invocation.
type totals struct {
	counts
	seeds  int
	failed []uint64
}

func (t *totals) add(r result) {
	t.counts.add(r)
	if t.seeds++; !r.passed() {
		t.failed = append(t.failed, r.seed)
	}
}

func (t *totals) print() {
	if t.seeds > 1 {
		fmt.Printf("--- total of %d seeds: %s\n", t.seeds, t.counts)
	}
	if len(t.failed) > 0 {
		fmt.Println("--- failed seeds:", t.failed)
	}
	fmt.Printf("%d passed, %d failed\n", t.seeds-len(t.failed), len(t.failed))
}
