package simulation

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// This file turns the timeline into the times in which each consumer had to be current.
const (
	// pushLag covers a push and a challenged claim.
	pushLag = judge.OldClaimLimit + time.Second
	// udpLease is for how long after a poll its node pushes.
	udpLease = 89 * time.Second
	// pollBackOff is the longest pause of Java 1.4 between two polls.
	pollBackOff = time.Minute
)

// sightings are the lists as the judge takes them. rewinds may be nil.
func (ls *lists) sightings(rewinds map[*delivery]judge.Span) map[string][]judge.Sighting {
	seen := map[string][]judge.Sighting{}
	for s, all := range ls.of {
		seen[s.String()] = sightings(all, rewinds)
	}
	return seen
}

func sightings(all []*delivery, rewinds map[*delivery]judge.Span) (seen []judge.Sighting) {
	for _, d := range all {
		for _, at := range d.held {
			seen = append(seen, judge.Sighting{Span: after(at, 0), Hosts: d.usable, Rewind: rewinds[d]})
		}
	}
	return seen
}

// consumer is an application's lists, with the times in which it was served.
func (w *world) consumer(a *app) judge.Consumer {
	c := judge.Consumer{Name: a.name, Lag: pushLag, Cluster: a.filter, Lists: a.lists.sightings(w.rewinds(a)), Left: a.gone(),
		Served: w.timeline.always(), Unsubscribed: map[string][]judge.Span{}}
	for _, name := range a.consumes {
		c.Unsubscribed[a.service(name).String()] = append(complement(w.served(a, name)), a.unsubscribed[name]...)
	}
	return c
}

// served are the times in which a sound node could push a service's list to an application.
func (w *world) served(a *app, name string) []judge.Span {
	switch {
	case a.sdk.HTTP():
		return w.pushedOverUDP(a, name)
	case a.sdk == ownSDK:
		return w.ownClientServed()
	}
	return judge.Without(w.soundSeats(a), w.crowdedOut(a)...)
}

func (w *world) soundSeats(a *app) (spans []judge.Span) {
	for _, s := range a.seats {
		if s.node != nowhere {
			spans = append(spans, judge.Without(during(w.member(s.node), s.Span), w.timeline.broken(a.host, s.node)...)...)
		}
	}
	return spans
}

// pushedOverUDP counts from each list until the subscription at its node ends, a packet may be lost, or the SDK takes an older list.
func (w *world) pushedOverUDP(a *app, name string) (spans []judge.Span) {
	all, newest, sound := a.lists.of[a.service(name)], int64(0), map[int][]judge.Span{}
	for _, d := range all {
		at := d.held[0]
		if newest = max(newest, d.stamp); d.stamp < newest {
			spans = during(spans, judge.Span{To: at})
		}
		lease := after(at, 0)
		for _, poll := range a.polls[name] {
			if poll.node == d.node && !poll.From.After(lease.To) {
				lease.To = latest(lease.To, poll.To)
			}
		}
		if _, known := sound[d.node]; !known {
			sound[d.node] = w.member(d.node)
		}
		if whole := judge.Without([]judge.Span{lease}, w.timeline.broken(a.host, d.node)...); within(whole, after(at, 0)) {
			spans = merged(append(spans, during(sound[d.node], whole[0])...))
		}
	}
	return spans
}

// ownClientServed assumes the worst, since that client does not tell its node: that it uses each one that fails,
// until it is sent away.
func (w *world) ownClientServed() []judge.Span {
	spans := w.timeline.working()
	for _, t := range w.timeline.troubles {
		hole := longer(t.Span, settle)
		if t.down && !t.silent {
			hole.To = judge.Earlier(hole.To, w.timeline.workedFor(t.From, 2*settle))
		}
		if t.isolated && !t.silent {
			hole.To = judge.Earlier(hole.To, w.timeline.workedFor(t.From, w.setup.sessionTTL+time.Minute))
		}
		spans = judge.Without(spans, hole)
	}
	return spans
}

// countLateOwnClients counts those that need the times which ownClientServed leaves out.
func (w *world) countLateOwnClients(instances []judge.Instance) {
	for _, a := range w.fleet.apps {
		if a.sdk != ownSDK {
			continue
		}
		c := w.consumer(a)
		for _, name := range a.consumes {
			c.Unsubscribed[a.service(name).String()] = append(complement(w.timeline.working()), a.unsubscribed[name]...)
		}
		var strict judge.Report
		strict.Lists(instances, []judge.Consumer{c})
		if len(strict.Violations) > 0 {
			w.story.allow(ownClientLate)
		}
	}
}

// returnTime is how long an SDK may need to notice that its node is of no use, to find another and to repeat its calls.
func returnTime(sdk sdkmodel.SDK) time.Duration {
	if sdk == sdkmodel.Python {
		return 55 * time.Second
	}
	return 30 * time.Second
}

// judgeSeats checks that no client stays away from a working majority, in which case no deadline would apply to its lists.
func (w *world) judgeSeats(report *judge.Report) {
	for _, a := range w.fleet.apps {
		owed := judge.Without(during(w.timeline.working(), w.lifetime(a)), w.crowdedOut(a)...)
		for _, c := range w.timeline.cutsOf(a.host) {
			owed = judge.Without(owed, c.Span)
		}
		for _, t := range w.timeline.troubles {
			if t.behind && (!t.isolated || a.sdk.HTTP()) { // it may go on serving
				owed = judge.Without(owed, t.Span)
			}
		}
		limit := returnTime(a.sdk)
		switch a.sdk {
		case ownSDK:
			continue
		case watchSDK:
			limit += w.setup.sessionTTL
		case sdkmodel.Java1:
			if len(a.badPolls) > 0 || a.lists.hadEmpty() {
				limit += pollBackOff
			}
		}
		paused := false // one outage makes all of a client's polls back off
		for _, name := range a.consumes {
			away := judge.Without(owed, w.served(a, name)...)
			if !paused && a.sdk.HTTP() && unbroken(away, a.began, returnTime(a.sdk)) != judge.Never {
				paused = true
				w.story.allow(pollsBackOff)
			}
			at := unbroken(judge.Without(away, w.soundPolls(a, name)...), a.began, limit)
			if at != judge.Never && a.sdk.HTTP() {
				w.story.tell("%s had %v, polled %v, and failed to in %v", a.name, a.lists.of[a.service(name)], a.polls[name], a.badPolls[name])
			}
			report.Check(judge.Available, at == judge.Never, "no sound node served %s with %s for %v before %s; its seats: %v", a.name, name, limit, judge.Clock(at), a.seats)
		}
	}
}

// soundPolls are the moments at which a sound node responded to a poll. Each ends a search, also if Java 1.4 discards the
// response, as it does with the first after a push.
func (w *world) soundPolls(a *app, name string) (moments []judge.Span) {
	sound := map[int][]judge.Span{}
	for _, poll := range a.polls[name] {
		if _, known := sound[poll.node]; !known {
			sound[poll.node] = w.member(poll.node)
		}
		moment := after(poll.From, 0)
		if within(sound[poll.node], moment) {
			moments = append(moments, moment)
		}
	}
	return moments
}

func (w *world) lifetime(a *app) judge.Span {
	if a.gone() {
		return judge.Span{From: a.began, To: a.left}
	}
	return judge.Span{From: a.began, To: w.ended}
}

// member are the times in which a node was a sound member.
func (w *world) member(node int) []judge.Span {
	spans := w.timeline.sound(node)
	if at, removed := w.timeline.removed[node]; removed {
		spans = judge.Without(spans, judge.Span{From: at, To: judge.Never})
	}
	if node >= w.setup.first+w.setup.size {
		i := slices.IndexFunc(w.readers.all, func(r *reader) bool { return r.node == node })
		if i < 0 {
			return nil
		}
		spans = judge.Without(spans, judge.Span{To: w.readers.all[i].began})
	}
	return spans
}
