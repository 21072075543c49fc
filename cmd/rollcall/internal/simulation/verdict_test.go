package simulation

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// judge applies the rules to a run whose clients have ended.
func (w *world) judge() {
	var report judge.Report
	instances := w.instances()
	w.judgeLists(&report, instances, w.consumers(&report))
	w.countLateOwnClients(instances)
	w.judgeStamps(&report)
	w.judgeSeats(&report)
	w.judgeDeaths(&report)
	w.judgeWaits(&report)
	w.judgeWrites(&report)
	w.judgeListeners(&report)
	w.judgeNodes()
	w.judgeAllowances()
	w.story.mu.Lock()
	defer w.story.mu.Unlock()
	w.story.report.Add(report)
}

// judgeNodes also works while the readers run.
func (w *world) judgeNodes() {
	w.readers.mu.Lock()
	defer w.readers.mu.Unlock()
	w.story.mu.Lock()
	defer w.story.mu.Unlock()
	w.story.report.Nodes(w.readers.probes, w.timeline.recoveries)
}

// consumers also checks that each of them has got lists.
func (w *world) consumers(report *judge.Report) (consumers []judge.Consumer) {
	for _, r := range w.readers.all {
		c := judge.Consumer{Name: "the reader of " + r.name(), Lag: pushLag, Served: w.member(r.node), Lists: r.lists.sightings(nil), Left: r.left}
		owed := slices.DeleteFunc(r.refused, func(s judge.Span) bool { return !within(c.Served, s) })
		report.Check(judge.Available, len(owed) == 0, "%s got no lists from a node of a working majority: %v", c.Name, owed)
		consumers = append(consumers, c)
	}
	for _, a := range w.fleet.apps {
		consumers = append(consumers, w.consumer(a))
		for _, name := range a.consumes {
			if !a.gone() {
				report.Check(judge.Current, len(a.lists.of[a.service(name)]) > 0, "%s ends without a list of %s", a.name, name)
			}
		}
	}
	return consumers
}

func (w *world) judgeLists(report *judge.Report, instances []judge.Instance, consumers []judge.Consumer) {
	excused := report.Lists(instances, consumers)
	if len(excused[pastRecordedTTL]) > 0 {
		w.story.allow(mirrorEarly)
	}
	for reason, a := range map[judge.Reason]allowance{judge.Cut: providerCutOff, judge.Expired: providerCutOff, judge.Rewound: olderList,
		judge.Revived: earlyHeartbeat, dataLost: siteRebuilt} {
		for range excused[reason] {
			w.story.allow(a)
		}
	}
}

// instances joins the histories of the applications that had one address after each other.
func (w *world) instances() []judge.Instance {
	all := w.quiet.histories(w.timeline)
	for _, o := range w.failover.offers() {
		all = append(all, o.history("a script, under a fallback"))
	}
	for _, a := range w.fleet.apps {
		for _, o := range a.offers {
			in := w.history(a, o)
			if i := slices.IndexFunc(all, func(old judge.Instance) bool { return old.Service == in.Service && old.IP == in.IP }); i >= 0 {
				in.Excuses = append(in.Excuses, revivals(all[i], in)...)
				all[i].Calls, all[i].Excuses = append(all[i].Calls, in.Calls...), append(all[i].Excuses, in.Excuses...)
			} else {
				all = append(all, in)
			}
		}
	}
	return all
}
