package simulation

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/judge/versions"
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
	configs := w.publisher.history
	for _, l := range w.listeners {
		configs.Clients = append(configs.Clients, l.record)
	}
	report.Configs(configs, w.timeline.began.Truncate(time.Hour))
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

// judgeListeners checks that a version reached the listeners in time if no fault was near.
func (w *world) judgeListeners(report *judge.Report) {
	const lag, recovery = 6 * time.Second, 25 * time.Second // Go and Python listen in rounds of 5 s
	for _, p := range w.publisher.acknowledged[1:] {        // the first precedes the listeners
		near := after(p.At, lag)
		for _, l := range w.listeners {
			if near.From = p.At.Add(-recovery); l.http { // a long poll can hang for twice as long
				near.From = p.At.Add(-2 * recovery)
			}
			if within(w.timeline.working(), after(p.At, lag)) && w.timeline.spared(l.host, near, w.everyNode()...) {
				heard := slices.ContainsFunc(l.record.Callbacks, func(s versions.Sighting) bool {
					return (s.Content == p.Content || s.At.After(p.At)) && s.At.Before(near.To)
				})
				report.Check(judge.Current, heard, "%s heard nothing of %q, which was published at %s", l.record.Name, p.Content, judge.Clock(p.At))
			}
		}
	}
}

func (w *world) judgeWrites(report *judge.Report) {
	sound := map[int][]judge.Span{}
	for _, node := range w.everyNode() {
		sound[node] = w.member(node)
	}
	var writes []judge.Write
	for _, write := range w.writers.writes {
		write.Owed = within(sound[write.node], write.Span)
		for _, r := range w.timeline.restores {
			write.Replaced = write.Replaced || write.isConfig && overlap(judge.Span{From: r.save.From, To: r.restore.To}, write.Span)
			write.Undone = write.Undone || write.isConfig && write.Outcome == judge.Acknowledged && write.From.After(r.save.To) && write.To.Before(r.restore.From)
		}
		if write.Owed || !write.unsent {
			writes = append(writes, write.Write)
		}
		if within(sound[write.witness], write.unanswered) {
			report.Check(judge.Available, false, "%s failed a linearizable read at %v", nodeID(write.witness), write.unanswered)
		}
		if write.Outcome == judge.Unknown && len(write.Final) > 0 {
			w.story.count(map[bool]string{true: unknownApplied, false: unknownAbsent}[write.Final[0].Shown])
		}
	}
	report.Writes(writes)
}

// That both occur shows that faults meet writes on their way.
const unknownApplied, unknownAbsent = "a write of unknown outcome takes effect", "a write of unknown outcome does not"
