package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// sdkFault is a kind of fault on the client's side, with the share above which a seed fails. A server
// could hide its own faults by provoking these.
type sdkFault struct {
	what    string
	percent int
}

var sdkFaultKinds = [...]sdkFault{
	{"provider connections closed by their client", 5},
	{"instances with an outdated call by their SDK", 5},
	{"instances in an older list that Java 1.4 accepted", 5},
	// The Python clients of a run share the phase of their timers, so one stuck node can hit all that it serves.
	{"clients whose Python task died while a node was stuck", 25},
	{"clients whose Python task died at another time", 10},
	{"subscriptions timed out", 25},
	{"instances whose edit expired in a gap of over 60 s", 5},
}

// sdkFaults has a share for each of sdkFaultKinds.
type sdkFaults [len(sdkFaultKinds)]struct{ n, of int }

func sdkFaultsOf(h *history, v judge.Verdict) sdkFaults {
	type connection struct {
		provider string
		ended    time.Time
	}
	closed, carriers := map[connection]bool{}, 0
	for _, in := range h.Instances {
		for _, e := range in.Excuses {
			if e.Reason == judge.SelfClosed {
				closed[connection{in.Provider, e.From}] = true
			}
		}
	}
	subscriptions := 0
	for _, links := range h.Links {
		for _, l := range links {
			subscriptions += len(l.Subscriptions)
			if len(l.Sent) > 0 {
				carriers++
			}
		}
	}
	stuck, other := deadTasks(h)
	return sdkFaults{{len(closed), carriers}, {len(v.Excused[judge.LateRedo]), len(h.Instances)},
		{len(v.Excused[judge.Rewound]), len(h.Instances)}, {stuck, len(h.Links)}, {other, len(h.Links)},
		{timedOut(h), subscriptions}, {len(v.Excused[judge.Expired]), len(h.Instances)}}
}

// timedOut counts the subscriptions that an SDK cancelled during an outage of its node.
func timedOut(h *history) (n int) {
	for _, c := range h.Consumers {
		if strings.HasSuffix(c.Name, " cache") { // an SDK is two consumers
			for _, spans := range c.Unsubscribed {
				n += len(spans)
			}
		}
	}
	return n
}

// deadTasks counts the clients that lost a background task during a pause or partition, and at other times.
func deadTasks(h *history) (stuck, other int) {
	whileStuck := func(l agent.Line) bool {
		return slices.ContainsFunc(h.Faults, func(f faultEntry) bool {
			return f.Effect == nodeStuck && judge.Span{From: f.From, To: f.To.Add(soonAfter)}.Contains(time.UnixMicro(l.Began))
		})
	}
	for _, restarts := range h.Restarts {
		rest := slices.DeleteFunc(slices.Clone(restarts), whileStuck)
		if len(rest) < len(restarts) {
			stuck++
		}
		if len(rest) > 0 {
			other++
		}
	}
	return stuck, other
}

func (f *sdkFaults) add(more sdkFaults) {
	for i := range f {
		f[i].n += more[i].n
		f[i].of += more[i].of
	}
}

func (f sdkFaults) excessive() (problems []string) {
	for i, kind := range sdkFaultKinds {
		if f[i].n*100 > f[i].of*kind.percent {
			problems = append(problems, fmt.Sprintf("%s, more than %d%%", f.describe(i), kind.percent))
		}
	}
	return problems
}

func (f sdkFaults) String() string {
	var parts []string
	for i := range f {
		parts = append(parts, f.describe(i))
	}
	return strings.Join(parts, ", ")
}

func (f sdkFaults) describe(i int) string {
	return fmt.Sprintf("%d of %d %s", f[i].n, f[i].of, sdkFaultKinds[i].what)
}
