package simulation

import (
	"slices"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// This file turns the timeline into what each client may expect. The limits are those of docs/ownership.md.
const (
	// pushLag covers a push and a challenged claim. A poller may also wait for its next turn.
	pushLag = judge.OldClaimLimit + time.Second
	pollLag = pushLag + 10*time.Second
	// pollBackOff is the longest pause of a poller after failures.
	pollBackOff = time.Minute
	// A heartbeat may be late by heartbeatSlack before its instance turns unhealthy, at heartbeatTimeout.
	heartbeatTimeout, heartbeatSlack = 15 * time.Second, 7 * time.Second
	// A dead host is noticed within deadHostDelay after the pause limit. Changing leaders add as much to the session TTL.
	deadHostDelay = 12 * time.Second
	pythonGrace   = time.Minute
)

// goneBy is when the instance of a dead application must have left.
func (w *world) goneBy(a *app) time.Time {
	limit := time.Second
	switch {
	case a.sdk.HTTP():
		limit += heartbeatTimeout
	case a.hostDied:
		limit += w.setup.pauseLimit + deadHostDelay
	}
	if w.timeline.calm(a.host, judge.Span{From: a.died.Add(-w.oldClaims(a)), To: a.died.Add(limit)}) && a.seatedBefore(a.died) {
		return a.died.Add(limit)
	}
	if a.sdk.HTTP() {
		return w.timeline.overdueFor(a.died, 2*heartbeatTimeout)
	}
	return w.timeline.overdueFor(a.died, w.setup.pauseLimit+2*deadHostDelay+w.oldClaims(a))
}

// oldClaims is how long a session outlasts its connection if the fault may be the node's.
func (w *world) oldClaims(a *app) time.Duration {
	if a.sdk.Name == sdkmodel.Python.Name {
		return w.setup.sessionTTL + pythonGrace
	}
	return w.setup.sessionTTL
}

// awaitTheDead prolongs the run while an instance of a dead application is listed and still has time to leave.
func (w *world) awaitTheDead() {
	apps := w.fleet.everyApp()
	for _, dead := range apps {
		for !dead.died.IsZero() && time.Now().Before(w.goneBy(dead).Add(pollLag)) && slices.ContainsFunc(apps, func(a *app) bool {
			return a.left.IsZero() && a.lists.has(dead.instance.Service, dead.instance.IP)
		}) {
			time.Sleep(pushLag)
		}
	}
	time.Sleep(pushLag) // for the readers
}

// history is an application's instance, with what the cuts of its links excuse.
func (w *world) history(a *app) judge.Instance {
	in := a.instance
	if !a.died.IsZero() {
		in.Calls[len(in.Calls)-1].GoneBy = w.goneBy(a)
	}
	for _, c := range w.timeline.cutsOf(a.host) {
		switch {
		case a.sdk.HTTP() && c.To.Sub(c.From) > heartbeatSlack:
			in.Excuses = append(in.Excuses, judge.Excuse{Reason: judge.Cut, Span: judge.Span{From: c.From, To: w.timeline.workedFor(c.To, heartbeatTimeout)}})
		case !a.sdk.HTTP() && a.touchedBy(c):
			in.Excuses = append(in.Excuses, judge.Excuse{Reason: judge.Cut, Span: judge.Span{From: c.From, To: a.seatedAfter(c.To.Add(time.Second))}})
			// Its node takes the connection for alive, so that claim outlasts the client's calls at another node.
			lingers := judge.Span{From: c.From, To: w.timeline.workedFor(c.From, w.setup.pauseLimit+deadHostDelay)}
			for _, version := range a.versionsDuring(c.Span) {
				in.Excuses = append(in.Excuses, judge.Excuse{Reason: judge.Cut, Span: lingers, Version: version})
			}
		}
	}
	return in
}

// touchedBy reports whether a gRPC client did not sit at another node throughout a cut.
func (a *app) touchedBy(c *cut) bool {
	around := judge.Span{From: c.From.Add(-seatEvery), To: c.To.Add(seatEvery)}
	return slices.ContainsFunc(a.seats, func(s seat) bool {
		return around.Contains(s.at) && (s.node == nowhere || slices.Contains(c.nodes, s.node))
	})
}

// seatedBefore reports whether a gRPC client had nothing left to register again just before a time.
func (a *app) seatedBefore(t time.Time) bool {
	i, _ := slices.BinarySearchFunc(a.seats, t, func(s seat, t time.Time) int { return s.at.Compare(t) })
	return a.sdk.HTTP() || i > 0 && a.seats[i-1].node != nowhere
}

func (a *app) seatedAfter(t time.Time) time.Time {
	if i := slices.IndexFunc(a.seats, func(s seat) bool { return s.at.After(t) && s.node != nowhere }); i >= 0 {
		return a.seats[i].at
	}
	return judge.Never
}

// versionsDuring are those that the application had registered at some time of a span.
func (a *app) versionsDuring(s judge.Span) (versions []string) {
	first, last := 1, 0
	for _, c := range a.instance.Calls {
		if version, _ := strconv.Atoi(c.Metadata[judge.VersionKey]); c.Op == judge.Register && c.From.Before(s.To) {
			if last = version; c.Acked && c.To.Before(s.From) {
				first = version
			}
		}
	}
	for version := first; version <= last; version++ {
		versions = append(versions, strconv.Itoa(version))
	}
	return versions
}

// consumer is an application's lists, with the times in which it was served.
func (w *world) consumer(a *app) judge.Consumer {
	c := judge.Consumer{Name: a.name, Lag: pushLag, Lists: a.lists.seen, Rewinds: a.lists.rewinds, Behind: w.timeline.behind(), Left: !a.left.IsZero()}
	var holes []judge.Span
	if a.sdk.HTTP() {
		c.Lag, c.Served = pollLag, w.timeline.working()
		for _, t := range w.timeline.troubles {
			if t.silent {
				holes = append(holes, longer(t.Span, pollBackOff))
			}
		}
		for _, outage := range w.timeline.outages() {
			holes = append(holes, longer(outage, pollBackOff))
		}
		for _, cut := range w.timeline.cutsOf(a.host) {
			holes = append(holes, longer(cut.Span, pollBackOff))
		}
		c.Served = judge.Without(c.Served, append(holes, c.Behind...)...)
		return c
	}
	for from := 0; from < len(a.seats); {
		to := from
		for to+1 < len(a.seats) && a.seats[to+1].node == a.seats[from].node {
			to++
		}
		if node := a.seats[from].node; node != nowhere {
			away := []judge.Span{{To: a.seats[from].at}, {From: a.seats[to].at, To: judge.Never}}
			for _, cut := range w.timeline.cutsOf(a.host) {
				if slices.Contains(cut.nodes, node) {
					away = append(away, longer(cut.Span, time.Second))
				}
			}
			c.Served = append(c.Served, judge.Without(w.timeline.sound(node), away...)...)
		}
		from = to + 1
	}
	for _, crowded := range w.timeline.crowded {
		if a.gateway { // docs/limits.md: its refused lists pause until some node has room
			c.Served = judge.Without(c.Served, longer(crowded, 2*settle))
		}
	}
	return c
}

// member are the times in which a node was a sound member.
func (w *world) member(node int) []judge.Span {
	spans := w.timeline.sound(node)
	if at, removed := w.timeline.removed[node]; removed {
		spans = judge.Without(spans, judge.Span{From: at, To: judge.Never})
	}
	if node >= w.setup.size {
		i := slices.IndexFunc(w.readers.all, func(r *reader) bool { return r.node == node })
		if i < 0 {
			return nil
		}
		spans = judge.Without(spans, judge.Span{To: w.readers.all[i].began})
	}
	return spans
}
