package simulation

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// This file judges waits by docs/drains.md.
const (
	// waitLag is how long a wait may last while nothing holds it up.
	// Where a member is distant or lost, each look takes up to 2 s.
	waitLag, slowWaitLag = 5 * time.Second, 12 * time.Second
	// A consumer is silent after three of its intervals.
	silentOverGRPC, silentPoller, silentWatch = 15 * time.Second, 30 * time.Second, 45 * time.Second
)

func (w *world) judgeWaits(report *judge.Report) {
	for _, o := range append(w.quiet.offers(), w.failover.offers()...) {
		w.judgeWaitsFor(report, o, nil)
	}
	for _, a := range w.fleet.apps {
		for _, o := range a.offers {
			w.judgeWaitsFor(report, o, w.excuses(a, o))
		}
	}
}

func (w *world) judgeWaitsFor(report *judge.Report, o *offer, excuses []judge.Excuse) {
	for _, wait := range o.waits {
		delays, feared := w.delaysOf(o, wait)
		crosses := w.site != nil && !wait.ignoresLinks
		if crosses {
			w.site.countFaultsMet(wait)
			certain, possible := w.site.other.delaysFromAfar(o, wait)
			delays, feared = append(delays, certain...), append(feared, possible...)
		}
		for _, e := range excuses { // the command needs a registered instance
			delays = append(delays, e.Span)
		}
		exact, due := w.waitDue(wait, delays), w.waitDue(wait, slices.Concat(delays, feared))
		w.story.timed(ofWaits, due.Equal(exact) && due.Before(w.fleet.lastWait))
		if wait.To.After(due) && w.heldByUnknownLists(o, wait, due) {
			w.story.allow(unknownList)
			due = wait.To
		} else if wait.To.After(exact) {
			w.story.allow(w.oldConnectionOf(o, wait, exact))
		}
		result, _ := json.Marshal(wait.result)
		report.Check(judge.Awaited, !wait.To.After(due), "the wait for %v of %v (ignoring the silent: %t) lasted from %v, and was due at %s:\n    %s\n    %s",
			o.addr, o.service, wait.ignoresSilent, wait.Span, judge.Clock(due), wait.saidBy(due), result)
		w.judgeDoubts(report, wait)
		expiry := editExpiry(o, wait, excuses)
		switch {
		case wait.To.After(expiry):
			w.story.allow(providerCutOff)
		case wait.result.Done:
			w.story.count(waitSucceeded)
			promised := o.untilNextCall(judge.Span{From: wait.To, To: judge.Earlier(w.ended, expiry)})
			w.judgeSuccess(report, o, wait, promised, result)
			w.judgeNaming(report, wait, result)
			if crosses {
				w.site.other.judgeSuccessFromAfar(report, o, wait, promised, result)
			}
		case wait.over():
			w.story.count(waitMeetsOldList)
			report.Check(judge.Awaited, w.metEmptyList(o, wait) || crosses && w.site.other.metEmptyList(o, wait),
				"the wait for %v of %v failed at %s: %s", o.addr, o.service, judge.Clock(wait.To), result)
		}
	}
}

// editExpiry is when the edit that a wait follows may end, because a cut has kept its provider away for so long.
func editExpiry(o *offer, wait wait, excuses []judge.Excuse) time.Time {
	edited := slices.ContainsFunc(o.calls, func(c judge.Call) bool { return c.Op == judge.Edit && c.To.Equal(wait.From) })
	for _, e := range excuses {
		if at := e.From.Add(judge.EditRetention); edited && e.Version == "" && e.Contains(at) && at.After(wait.From) {
			return at
		}
	}
	return judge.Never
}

func (w *world) waitDue(wait wait, delays []judge.Span) time.Time {
	free, slow := judge.Without(w.timeline.working(), delays...), slices.Clone(w.timeline.distant)
	if w.site != nil {
		return unbroken(free, wait.From, linkedWaitLag)
	}
	for _, t := range w.timeline.troubles {
		slow = append(slow, t.Span)
	}
	return judge.Earlier(unbroken(judge.Without(free, slow...), wait.From, waitLag), unbroken(free, wait.From, slowWaitLag))
}

// consumersOf are the applications whose lists may have an instance.
func (w *world) consumersOf(o *offer) []*app {
	return slices.DeleteFunc(w.fleet.everyApp(), func(a *app) bool {
		return a.namespace != o.service.namespace || !slices.Contains(a.consumes, o.service.name) || a.filter != "" && a.filter != o.cluster
	})
}

// delaysOf are the times in which a wait cannot know that every consumer has a change. Whether it can in those
// of feared depends on more than the judge knows.
func (w *world) delaysOf(o *offer, wait wait) (delays, feared []judge.Span) {
	memory := w.setup.memory()
	for _, t := range w.timeline.troubles {
		delay := []judge.Span{longer(t.Span, settle)}
		if t.down {
			delay[0].To = w.doubtedUntil(t)
		}
		if lost := t.From.Add(memory + settle); t.held && lost.Before(t.To) { // the wait goes on without it
			delay = judge.Without(delay, judge.Span{From: lost, To: t.To})
		}
		delays = append(delays, delay...)
	}
	for _, r := range w.lateReturns() { // the fleet may count as slow
		feared = append(feared, longer(r, w.setup.sessionTTL+settle))
	}
	for _, a := range w.consumersOf(o) {
		life := w.lifetime(a)
		away := judge.Without([]judge.Span{life}, w.served(a, o.service.name)...)
		for _, s := range away {
			if meets(a.badPolls[o.service.name], s) { // Java 1.4 discards one response after a push, and no node knows which
				s = longer(s, silentPoller/3)
			}
			if s.To.Sub(s.From) > 2*seatEvery || len(w.timeline.cutsOf(a.host)) > 0 {
				delays = append(delays, s)
			}
		}
		feared = append(feared, w.abandoned(a, o, wait)...)
		if a.gone() {
			counted := w.countedOn(a, wait, meets(away, after(a.left.Add(-seatEvery), seatEvery)))
			delays = append(delays, after(a.left, counted))
			delays = append(delays, w.countedAgain(a, wait, counted)...)
		}
	}
	return delays, feared
}

// abandoned are the times in which a wait may count on a connection that its client has left behind a silent link, or
// after which it no longer subscribes. Nothing tells the nodes that it is the same client which has connected elsewhere.
func (w *world) abandoned(a *app, o *offer, wait wait) (spans []judge.Span) {
	var ends []judge.Span
	for _, node := range w.everyNode() {
		for _, s := range w.timeline.broken(a.host, node) {
			left := a.sdk == ownSDK || slices.ContainsFunc(a.seats, func(at seat) bool { return at.node == node && s.Contains(at.To.Add(seatEvery)) })
			if left && !w.endsProcess(node, s) {
				ends = append(ends, s)
				spans = append(spans, w.afterRestarts(a, wait, longer(s, w.setup.memory()), node)...)
			}
		}
	}
	for _, t := range w.timeline.troubles {
		// A node that sends its clients away again remembers Python's old connections anew. rollcall's client overlaps its connections.
		if (a.sdk == sdkmodel.Python || a.sdk == ownSDK) && !wait.ignoresSilent && t.behind && t.To.After(a.began) && t.To.Sub(t.From) > settle {
			ends = append(ends, longer(t.Span, settle))
			spans = append(spans, w.afterRestarts(a, wait, longer(t.Span, settle+w.setup.memory()), t.nodes...)...)
		}
	}
	counted := silentOverGRPC
	switch {
	case !wait.ignoresSilent:
		counted = w.setup.memory()
	case a.sdk == ownSDK || a.sdk == watchSDK:
		counted = silentWatch
	}
	for _, s := range ends {
		spans = append(spans, longer(s, counted))
	}
	for _, other := range w.fleet.apps { // a neighbour's new connection may be taken for its own
		if other == a || other.host != a.host {
			continue
		}
		for _, r := range other.repeats {
			spans = append(spans, after(r.From, settle))
		}
		for _, s := range other.seats[1:] { // it repeats no registration while it has no instance
			spans = append(spans, after(s.From, settle))
		}
	}
	for _, r := range a.repeats { // which follow a reconnect
		spans = append(spans, during(a.unsubscribed[o.service.name], longer(r.Span, counted))...)
	}
	return spans
}

// endsProcess reports whether a span begins with the end of a node's process, which ends its connections.
func (w *world) endsProcess(node int, s judge.Span) bool {
	return slices.ContainsFunc(w.timeline.troublesOf(node), func(t *trouble) bool { return t.held && t.From.Equal(s.From) })
}

// countedOn is for how long a wait counts on an application that has ended.
func (w *world) countedOn(a *app, wait wait, unserved bool) time.Duration {
	memory := w.setup.memory()
	expectedBack, _ := w.keepsSession(a, a.seats[len(a.seats)-1], judge.Span{From: a.left.Add(settle - afterTrouble), To: a.left})
	switch {
	case a.sdk.HTTP() && wait.ignoresSilent && len(a.badPolls) == 0 && !a.lists.hadEmpty():
		return silentPoller
	case a.sdk.HTTP():
		return memory
	case !a.hostDied && !unserved && !expectedBack:
		return scans
	case wait.ignoresSilent && !unserved:
		return silentOverGRPC
	case wait.ignoresSilent:
		return returnTime(a.sdk)
	}
	return w.setup.pauseLimit + deadHostDelay + memory
}

func (ls *lists) hadEmpty() bool {
	for _, all := range ls.of {
		if slices.ContainsFunc(all, func(d *delivery) bool { return len(d.usable) == 0 }) {
			return true
		}
	}
	return false
}

// metEmptyList reports whether a wait has failed for the one reason that this traffic gives: some list had no instance left.
func (w *world) metEmptyList(o *offer, wait wait) bool {
	return slices.ContainsFunc(wait.result.Behind, func(c apiv1.Subscriber) bool { return c.Reason == apiv1.ReasonOldList }) &&
		slices.ContainsFunc(w.consumersOf(o), func(a *app) bool {
			return a.filter != "" && !within(w.served(a, o.service.name), after(wait.To, pushLag)) ||
				slices.ContainsFunc(a.lists.of[o.service], func(d *delivery) bool { return len(d.usable) == 0 && overlap(d.span(), longer(wait.Span, time.Minute)) })
		})
}

// untilNextCall ends a span with the next call about the instance.
func (o *offer) untilNextCall(s judge.Span) judge.Span {
	if next := slices.IndexFunc(o.calls, func(c judge.Call) bool { return !c.From.Before(s.From) }); next >= 0 {
		s.To = judge.Earlier(s.To, o.calls[next].From)
	}
	return s
}

// judgeSuccess checks that every consumer had the change for as long as a wait has promised.
func (w *world) judgeSuccess(report *judge.Report, o *offer, wait wait, promised judge.Span, result []byte) {
	polled := judge.Span{From: promised.From.Add(judge.ResponseTime), To: promised.To}
	check := func(name string, held judge.Span, wrong bool) {
		report.Check(judge.Awaited, !wrong, "%s lacked the change of %v of %v from %v, although the wait from %v had succeeded: %s", name, o.addr, o.service, held, wait.Span, result)
	}
	for _, a := range w.consumersOf(o) {
		if !overlap(w.lifetime(a), promised) || meets(a.unsubscribed[o.service.name][1:], longer(wait.Span, seatEvery)) {
			continue
		}
		span := polled
		if _, acknowledges := a.discovery.(*sdkmodel.Naming); acknowledges {
			span = promised
		}
		held, wrong := judge.Contradiction(sightings(a.cache.of[o.service], nil), o.addr.String(), wait.weight, span)
		if wrong && w.polledAsStranger(a, o, wait, held.From) {
			w.story.allow(strangerServed)
			report.Waive(judge.Awaited, 1)
		} else if cause, outside := w.outsideCause(a, o, wait); wrong && outside {
			w.story.allow(cause)
			report.Waive(judge.Awaited, 1)
		} else {
			check(a.name, held, wrong)
			if wrong {
				w.story.tell("%s had %v, and polled %v", a.name, a.cache.of[o.service], a.polls[o.service.name])
			}
		}
	}
	for _, r := range w.readers.all {
		for _, span := range during(w.member(r.node), polled) {
			if all := r.lists.of[o.service]; len(all) > 0 {
				held, wrong := judge.Contradiction(sightings(all, nil), o.addr.String(), wait.weight, span)
				check("the reader of "+r.name(), held, wrong)
			}
		}
	}
}

// outsideCause is why no node knew what a consumer held at the end of a wait.
func (w *world) outsideCause(a *app, o *offer, wait wait) (cause allowance, found bool) {
	var cuts []judge.Span
	for _, node := range w.everyNode() {
		cuts = append(cuts, w.timeline.broken(a.host, node)...)
	}
	// lastList is when the consumer last heard of the service.
	lastList := a.began
	for _, d := range a.lists.of[o.service] {
		if d.held[0].Before(wait.To) {
			lastList = d.held[0]
		}
	}
	unheard := judge.Span{From: lastList, To: wait.To}
	awayFor := func(d time.Duration) bool {
		return !meets(w.served(a, o.service.name), judge.Span{From: wait.To.Add(-d), To: wait.To.Add(-2 * seatEvery)})
	}
	named := func(as ...string) bool {
		return slices.ContainsFunc(wait.result.LeftOut, func(c apiv1.Subscriber) bool { return isOn(c, a.host) && slices.Contains(as, c.LeftOutAs) })
	}
	// A node counts from the last sign of life, which may be one health check before the fault, or a poller's last poll.
	forgotten := awayFor(w.setup.memory() - silentOverGRPC/3 - time.Second)
	if a.sdk.HTTP() {
		recent := judge.Span{From: wait.To.Add(-w.setup.memory() + time.Second), To: wait.To.Add(-judge.ResponseTime)}
		forgotten = !slices.ContainsFunc(a.polls[o.service.name], func(poll seat) bool { return recent.Contains(poll.From) })
	}
	if forgotten && (named(vanished) || w.warnsOfCrash(a, wait)) {
		return namedAsLeftOut, true
	}
	if named("silent") && wait.ignoresSilent && awayFor(silentOverGRPC*2/3-time.Second) || // its last request may be one interval before the fault
		named("closed", "not_resubscribed") && awayFor(time.Second) && meets(cuts, unheard) {
		return namedAsLeftOut, true
	}
	// A node counts a list as held once it has sent it over HTTP.
	if a.sdk == watchSDK {
		return eventLost, slices.ContainsFunc(a.seats, func(s seat) bool {
			return s.To.After(lastList.Add(-seatEvery)) && meets(during(w.timeline.broken(a.host, s.node), longer(s.Span, seatEvery)), longer(unheard, judge.ResponseTime))
		})
	}
	return responseLost, slices.ContainsFunc(a.badPolls[o.service.name], func(poll judge.Span) bool { return overlap(poll, unheard) && meets(cuts, poll) })
}
