package simulation

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// judge applies the rules to a run whose clients have ended.
func (w *world) judge() {
	var report judge.Report
	w.undoProtection()
	w.judgeLists(&report)
	w.judgeEvictions(&report)
	w.judgeWaits(&report)
	w.judgeWrites(&report)
	w.judgeListeners(&report)
	w.judgeNodes()
	w.story.mu.Lock()
	defer w.story.mu.Unlock()
	w.story.report.Add(report)
}

// allShownHealthy is the rule of docs/compatibility.md for a v1 list without a healthy instance.
const allShownHealthy = "a v1 list shows dead instances as healthy"

// undoProtection takes a v1 list without a healthy instance for one that shows its dead instances as unhealthy.
func (w *world) undoProtection() {
	died := map[string]time.Time{}
	var v1 []*lists
	for _, a := range w.fleet.apps {
		if a.sdk.HTTP() {
			v1 = append(v1, a.lists)
		}
		if a.sdk.HTTP() && !a.died.IsZero() {
			died[a.instance.IP] = a.died
		}
	}
	for _, r := range w.readers.all {
		v1 = append(v1, r.lists)
	}
	for _, ls := range v1 {
		if ls.markUnhealthy(died) {
			w.story.count(allShownHealthy)
		}
	}
}

// judgeNodes also works while the readers run.
func (w *world) judgeNodes() {
	w.readers.mu.Lock()
	defer w.readers.mu.Unlock()
	w.story.mu.Lock()
	defer w.story.mu.Unlock()
	w.story.report.Nodes(w.readers.probes, w.timeline.recoveries)
}

func (w *world) judgeLists(report *judge.Report) {
	var instances []judge.Instance
	var consumers []judge.Consumer
	for _, r := range w.readers.all {
		consumers = append(consumers, judge.Consumer{Name: "the reader of " + r.name(), Lag: pushLag, Served: w.member(r.node), Lists: r.lists.seen, Left: r.left})
		owed := slices.DeleteFunc(r.refused, func(s judge.Span) bool { return !within(w.member(r.node), s) })
		report.Check(judge.Available, len(owed) == 0, "the reader of %s got no lists from a node of a working majority: %v", r.name(), owed)
	}
	for _, a := range w.fleet.apps {
		instances, consumers = append(instances, w.history(a)), append(consumers, w.consumer(a))
	}
	for _, c := range consumers {
		for _, service := range services {
			if seen := c.Lists[service]; !c.Left {
				report.Check(judge.Current, len(seen) > 0 && seen[len(seen)-1].To.After(w.ended.Add(-pushLag)), "%s ends without a list of %s", c.Name, service)
			}
		}
	}
	report.Lists(instances, consumers)
}

// judgeEvictions checks that dead HTTP instances do not stay as unhealthy ones, which the lists' judge takes for absent.
func (w *world) judgeEvictions(report *judge.Report) {
	for _, a := range w.fleet.apps {
		if !a.sdk.HTTP() || a.died.IsZero() {
			continue
		}
		due := w.timeline.overdueFor(a.died, 3*heartbeatTimeout)
		if w.undisturbed(a, 2*heartbeatTimeout+time.Second) {
			due = a.died.Add(2*heartbeatTimeout + time.Second)
		}
		for _, r := range w.readers.all {
			if last, seen := r.lists.unhealthy[a.instance.IP]; seen && within(w.member(r.node), after(last, 0)) {
				report.Check(judge.Leaves, !last.After(due), "%s died at %s and was to be evicted by %s, but %s listed it at %s",
					a.name, judge.Clock(a.died), judge.Clock(due), r.name(), judge.Clock(last))
			}
		}
	}
}
