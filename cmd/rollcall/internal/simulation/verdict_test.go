package simulation

import (
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// judge applies the rules to a run whose clients have ended.
func (w *world) judge() {
	var report judge.Report
	w.judgeLists(&report)
	w.judgeWrites(&report)
	report.Nodes(w.readers.probes, w.timeline.recoveries)
	configs := w.publisher.history
	for _, l := range w.listeners {
		configs.Clients = append(configs.Clients, l.record)
	}
	report.Configs(configs, w.timeline.began.Truncate(time.Hour))
	w.story.mu.Lock()
	defer w.story.mu.Unlock()
	w.story.report.Add(report)
}

func (w *world) judgeLists(report *judge.Report) {
	var instances []judge.Instance
	var consumers []judge.Consumer
	for _, r := range w.readers.all {
		name := fmt.Sprintf("the reader of %s since %s", nodeID(r.node), judge.Clock(r.began))
		consumers = append(consumers, judge.Consumer{Name: name, Lag: pushLag, Served: w.member(r.node), Lists: r.lists.seen, Left: r.left})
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

func (w *world) judgeWrites(report *judge.Report) {
	sound := map[int][]judge.Span{}
	for _, node := range w.everyNode() {
		sound[node] = w.member(node)
	}
	var writes []judge.Write
	for _, write := range w.writers.writes {
		write.Owed = within(sound[write.node], write.Span)
		write.Replaced = write.isConfig && slices.ContainsFunc(w.timeline.restores, func(s judge.Span) bool { return overlap(s, write.Span) })
		writes = append(writes, write.Write)
		if write.Outcome == judge.Unknown && len(write.Final) > 0 {
			w.story.count(map[bool]string{true: unknownApplied, false: unknownAbsent}[write.Final[0].Shown])
		}
	}
	report.Writes(writes)
}

// That both occur shows that faults meet writes on their way.
const unknownApplied, unknownAbsent = "a write of unknown outcome takes effect", "a write of unknown outcome does not"
