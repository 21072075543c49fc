package main

import (
	"fmt"

	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/judge"
)

// excusedPercent is the share of instances that the SDKs' own faults may affect.
const excusedPercent = 5

// result is the outcome of one seed.
type result struct {
	seed     uint64
	history  *history // nil if the run did not get as far as the first fault
	verdict  judge.Verdict
	coverage coverage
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
	if n := len(r.verdict.Excused[judge.SelfClosed]) + len(r.verdict.Excused[judge.LateRedo]); n*100 > excusedPercent*len(h.Instances) {
		r.problems = append(r.problems, fmt.Sprintf("faults of SDKs excuse %d of %d instances, more than %d%%", n, len(h.Instances), excusedPercent))
	}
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
	stale, missing, returned  int
	cut, selfClosed, lateRedo int
	calls, instances, lists   int
}

func (c *counts) add(r result) {
	v := r.verdict
	c.stale += v.Count(judge.Stale)
	c.missing += v.Count(judge.Missing)
	c.returned += v.Count(judge.Returned)
	c.cut += len(v.Excused[judge.Cut])
	c.selfClosed += len(v.Excused[judge.SelfClosed])
	c.lateRedo += len(v.Excused[judge.LateRedo])
	c.calls += r.coverage.calls
	c.lists += v.Lists
	if r.history != nil {
		c.instances += len(r.history.Instances)
	}
}

func (c counts) String() string {
	return fmt.Sprintf("%d stale lists, %d live instances missing, %d returned (%d calls, %d lists checked); "+
		"excused of %d instances: %d cut by the test, %d closed by their client, %d re-registered by their SDK",
		c.stale, c.missing, c.returned, c.calls, c.lists, c.instances, c.cut, c.selfClosed, c.lateRedo)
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
