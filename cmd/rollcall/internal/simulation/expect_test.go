package simulation

import (
	"maps"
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
	// giveUpAfter is the shortest silence after which an SDK leaves its node.
	giveUpAfter = 2900 * time.Millisecond
	pythonGrace = time.Minute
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
	if w.undisturbed(a, limit) {
		return a.died.Add(limit)
	}
	if a.sdk.HTTP() {
		return w.timeline.overdueFor(a.died, 2*heartbeatTimeout)
	}
	return w.timeline.overdueFor(a.died, w.setup.pauseLimit+2*deadHostDelay+w.oldClaims(a), w.readers.elections()...)
}

// undisturbed reports whether nothing may delay the removal of a dead application's instance.
func (w *world) undisturbed(a *app, limit time.Duration) bool {
	around := judge.Span{From: a.died.Add(-2 * settle), To: a.died.Add(limit)}
	if a.sdk.HTTP() {
		return within(w.timeline.working(), around)
	}
	lately, node := judge.Span{From: a.died.Add(-w.oldClaims(a)), To: around.To}, nowhere
	for _, s := range a.seats {
		if s.at.After(lately.From) && (s.node == nowhere || node != nowhere && node != s.node) {
			return false // it may have left a claim behind
		}
		if s.at.After(lately.From) {
			node = s.node
		}
	}
	return node != nowhere && within(w.timeline.working(), around) && w.timeline.spared(a.host, lately, node)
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
		for dead.gone() && !dead.died.IsZero() && time.Now().Before(w.goneBy(dead).Add(pollLag)) && slices.ContainsFunc(apps, func(a *app) bool {
			return !a.gone() && a.lists.has(dead.instance.Service, dead.instance.IP)
		}) {
			time.Sleep(pushLag)
		}
	}
	time.Sleep(pushLag) // for the readers
}

// history is an application's instance, with what the cuts of its links excuse.
func (w *world) history(a *app) judge.Instance {
	in := a.instance
	in.Calls = a.callsWithRaces()
	if !a.died.IsZero() {
		in.Calls[len(in.Calls)-1].GoneBy = w.goneBy(a)
	}
	for _, c := range w.timeline.cutsOf(a.host) {
		switch {
		case a.sdk.HTTP():
			reachesMajority := slices.ContainsFunc(w.everyNode(), func(n int) bool { return !slices.Contains(c.nodes, n) && within(w.member(n), c.Span) })
			if c.To.Sub(c.From) > heartbeatSlack && (c.hangs || !reachesMajority) {
				in.Excuses = append(in.Excuses, judge.Excuse{Reason: judge.Cut, Span: judge.Span{From: c.From, To: w.timeline.workedFor(c.To, heartbeatTimeout)}})
			}
		case a.touchedBy(c) && (c.resets || c.To.Sub(c.From) > giveUpAfter):
			absent := judge.Span{From: c.From, To: a.seatedAfter(c.To.Add(time.Second))}
			if !c.resets {
				absent.From = c.From.Add(giveUpAfter)
			}
			in.Excuses = append(in.Excuses, judge.Excuse{Reason: judge.Cut, Span: absent})
			// Its node takes the connection for alive, so that claim outlasts the client's calls at another node.
			lingers := judge.Span{From: c.From, To: w.timeline.workedFor(c.From, w.setup.pauseLimit+deadHostDelay)}
			for _, version := range a.versionsDuring(c.Span) {
				in.Excuses = append(in.Excuses, judge.Excuse{Reason: judge.Cut, Span: lingers, Version: version})
			}
		}
	}
	for _, r := range w.timeline.restores {
		in.Calls = append(in.Calls, r.overrides(in)...) // the judge sorts them
	}
	return in
}

// overrides is the rule of docs/backup.md, as calls of unknown outcome: an instance that is not registered during
// the restore returns with the backup's override, or with none.
func (r restore) overrides(in judge.Instance) (calls []judge.Call) {
	drained, absent := false, false
	for _, c := range in.Calls {
		switch {
		case c.Op == judge.Drain && c.From.Before(r.save.To):
			drained = true
		case (c.Op == judge.Undrain || c.Op == judge.Deregister) && c.Acked && c.To.Before(r.save.From):
			drained = false
		}
		switch {
		case c.Op == judge.Deregister && c.From.Before(r.restore.To):
			absent = true
		case c.Op == judge.Register && c.Acked && c.To.Before(r.restore.From):
			absent = false
		}
	}
	cutOff := slices.ContainsFunc(in.Excuses, func(e judge.Excuse) bool { return e.Version == "" && overlap(e.Span, r.restore) })
	add := func(op judge.Op) {
		calls = append(calls, judge.Call{Change: judge.Change{Op: op}, Span: after(r.restore.To, 0), Error: "a restore"})
	}
	if drained && (absent || cutOff) {
		add(judge.Drain)
	}
	if cutOff { // a deregistration has ended the drain anyway
		add(judge.Undrain)
	}
	return calls
}

// callsWithRaces adds, as calls of unknown outcome, the registrations that the SDK repeated while the application was replacing or
// withdrawing them. No node can tell which of the two was meant; test/compat/README.md has the same from the real SDKs.
func (a *app) callsWithRaces() (calls []judge.Call) {
	for _, c := range a.instance.Calls {
		calls = append(calls, c)
		for _, r := range a.repeats {
			if (c.Op == judge.Register || c.Op == judge.Deregister) && overlap(c.Span, r.Span) && !maps.Equal(c.Metadata, r.Metadata) {
				r.Span = c.Span
				calls = append(calls, r)
			}
		}
	}
	return calls
}

// touchedBy reports whether a gRPC client did not sit at another node throughout a cut.
func (a *app) touchedBy(c cut) bool {
	around := judge.Span{From: c.From.Add(-seatEvery), To: c.To.Add(seatEvery)}
	return slices.ContainsFunc(a.seats, func(s seat) bool {
		return around.Contains(s.at) && (s.node == nowhere || slices.Contains(c.nodes, s.node))
	})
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
