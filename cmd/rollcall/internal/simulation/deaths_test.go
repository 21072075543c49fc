package simulation

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// This file gives each death the deadline of its case in docs/instances.md.
const (
	heartbeatTimeout, evictionTimeout = 15 * time.Second, 30 * time.Second
	// A dead host is noticed within deadHostDelay after the pause limit. Changing leaders add as much to a timeout, once.
	deadHostDelay = 12 * time.Second
	pythonGrace   = time.Minute
	// A node keeps the session of a connection that ends so soon after its own trouble, or after a Python client's reconnect.
	afterTrouble, afterReconnect = 10 * time.Second, 20 * time.Second
	// The real Java SDK also closes a connection that it has just made, which a node cannot tell from its exit.
	afterJavaReconnect = 3 * time.Second
	// After a repair, a node has no word from its leader until a call on the broken link has timed out.
	backInTouch = 2 * time.Second
	// scans covers the leader's rounds and a commit.
	scans = 3 * time.Second
)

// runsOut is when a timeout ends that runs only in some spans, and starts again after each of some sorted gaps.
func runsOut(start time.Time, length time.Duration, runs, gaps []judge.Span) time.Time {
	due := inAll(runs, start, length)
	for _, gap := range gaps {
		if gap.To.After(start) && gap.From.Before(due) {
			due = inAll(runs, gap.To, length)
		}
	}
	return due
}

// restarting are the gaps that may have been long enough for an outage, or in which nodes lost their memory.
func (w *world) restarting(gaps []judge.Span) []judge.Span {
	const outage = 8 * time.Second
	return slices.DeleteFunc(merged(gaps), func(gap judge.Span) bool {
		return gap.To.Sub(gap.From) < outage && !slices.ContainsFunc(w.timeline.troubles, func(t *trouble) bool { return t.down && overlap(longer(t.Span, settle), gap) })
	})
}

// leadersTimeout is when a timeout has run out that passes from leader to leader.
func (w *world) leadersTimeout(start time.Time, length time.Duration) time.Time {
	if within(w.timeline.working(), after(start.Add(-time.Second), length+2*time.Second)) {
		return start.Add(length + time.Second + w.overSlowLinks(start.Add(length)))
	}
	return runsOut(start, length+deadHostDelay, w.timeline.working(), w.restarting(w.timeline.outages()))
}

// overSlowLinks is how much longer a leader's decision may take at some time. It needs a round trip to confirm the
// leader and one to commit, and then has to reach the followers.
func (w *world) overSlowLinks(at time.Time) time.Duration {
	for _, node := range w.everyNode() {
		if meets(w.timeline.far[nodeHost(node)], after(at, time.Second)) {
			return time.Second
		}
	}
	return 0
}

// lastHeartbeat is the death, or later if a cut link or node may have held one back.
func (w *world) lastHeartbeat(a *app) time.Time {
	last := a.died
	for _, t := range w.timeline.troubles {
		if t.behind && t.Contains(a.died) && t.To.Before(a.died.Add(settle)) {
			last = latest(last, t.To.Add(time.Second))
		}
	}
	for _, c := range w.timeline.cutsOf(a.host) {
		if c.hangs && c.Contains(a.died) && !a.hostDied {
			last = latest(last, c.To)
		}
	}
	return last
}

// goneBy is when the instances of a dead application must have left. If the faults leave open which row applies, it takes
// the latest, and exact is false.
func (w *world) goneBy(a *app) (due time.Time, exact bool) {
	if a.sdk.HTTP() {
		return w.leadersTimeout(w.lastHeartbeat(a), heartbeatTimeout), true
	}
	last := seat{after(a.began, 0), nowhere}
	for _, s := range a.seats {
		if s.node != nowhere {
			last = s
		}
	}
	if due = a.died; last.node != nowhere {
		due, exact = w.sessionEnd(a, last)
	}
	if last.node == nowhere || a.registeredAfter(last.To) { // on a connection to any node
		for _, node := range w.everyNode() {
			if end, _ := w.sessionEnd(a, seat{after(a.died, 0), node}); end != judge.Never {
				due, exact = latest(due, end), false
			}
		}
	}
	return due, exact
}

func (a *app) registeredAfter(t time.Time) bool {
	return slices.ContainsFunc(a.repeats, func(r repeat) bool { return r.To.After(t) }) || slices.ContainsFunc(a.offers, func(o *offer) bool {
		return slices.ContainsFunc(o.calls, func(c judge.Call) bool { return c.Op == judge.Register && c.To.After(t) })
	})
}

// sessionEnd is goneBy for the session at one node.
func (w *world) sessionEnd(a *app, at seat) (due time.Time, exact bool) {
	noticed := a.died
	if a.hostDied || slices.ContainsFunc(w.timeline.cutsOf(a.host), func(c cut) bool {
		return slices.Contains(c.nodes, at.node) && overlap(c.Span, judge.Span{From: at.To, To: a.died})
	}) {
		noticed = noticed.Add(w.setup.pauseLimit + deadHostDelay)
	}
	ttl := w.setup.sessionTTL
	if a.sdk == sdkmodel.Python {
		ttl += pythonGrace
	}
	sound, troubles := w.member(at.node), w.timeline.troublesOf(at.node)
	kept, exact := w.keepsSession(a, at, judge.Span{From: at.To.Add(settle - afterTrouble), To: noticed})
	switch {
	case kept:
		gaps := w.timeline.outages()
		for _, t := range troubles {
			gaps = append(gaps, longer(t.Span, settle))
		}
		due = w.afterReturns(runsOut(noticed, ttl+scans, sound, w.restarting(gaps)), ttl)
	case within(sound, after(noticed, time.Second)):
		due = noticed.Add(time.Second)
	default:
		due = inAll(sound, noticed, settle)
	}
	for _, t := range troubles { // if the node is lost first, the leader ends its sessions
		if !t.down && !t.isolated || !t.To.After(at.To) || t.From.After(due) {
			continue
		}
		if lost := w.leadersTimeout(t.From, ttl); t.down || t.To.After(lost) {
			lost = w.afterReturns(lost, ttl)
			if t.down && !t.held && at.From.After(t.From) && due != judge.Never { // it may have connected after the node's restart
				return latest(lost, due), false
			}
			return latest(lost, a.died), true
		}
	}
	return due, exact
}

// keepsSession reports whether a node may take the end of a connection in some span for its own fault.
func (w *world) keepsSession(a *app, at seat, end judge.Span) (may, known bool) {
	for _, t := range w.timeline.troublesOf(at.node) {
		if overlap(longer(t.Span, settle), end) {
			may, known = true, known || t.down || t.isolated
		}
		may = may || t.behind && overlap(longer(t.Span, settle+backInTouch), end)
	}
	moved := judge.Span{From: at.To.Add(-settle), To: end.To}
	if a.sdk == sdkmodel.Python { // which does not move when it is asked to
		moved.From = at.To.Add(-time.Minute)
	}
	lately := judge.Span{From: at.To.Add(-afterReconnect), To: a.left}
	if a.sdk == sdkmodel.Java {
		lately.From = at.To.Add(-afterJavaReconnect)
	}
	replaces := a.sdk == sdkmodel.Python || a.sdk == sdkmodel.Java
	reconnected := replaces && !a.hostDied && (lately.Contains(at.From) && (at.From.Sub(a.began) > time.Second || w.hadPredecessor(a)) ||
		slices.ContainsFunc(a.repeats, func(r repeat) bool { return overlap(r.Span, lately) }))
	before := judge.Span{From: end.From.Add(-settle - time.Second), To: end.To}
	if known || reconnected || w.readers.leaderless(at.node, before) > 2 {
		return true, true
	}
	longElection := w.readers.sawElection(at.node, before) && !w.readers.stayedInTouch(at.node, before)
	may = may || longElection || meets(w.timeline.outages(), end) || meets(w.timeline.moves, moved)
	return may, !may
}

func (w *world) hadPredecessor(a *app) bool {
	return slices.ContainsFunc(w.fleet.everyApp(), func(old *app) bool { return old.host == a.host && old.began.Before(a.began) })
}

func (w *world) evictedBy(a *app) time.Time {
	if !a.sdk.HTTP() {
		due, _ := w.goneBy(a)
		return due
	}
	return w.leadersTimeout(w.lastHeartbeat(a), evictionTimeout)
}

// theDead are the applications that have died, and whose address nobody has taken.
func (w *world) theDead() []*app {
	return slices.DeleteFunc(w.fleet.everyApp(), func(a *app) bool { return !a.gone() || a.died.IsZero() || a.restarted })
}

// awaitTheDead prolongs the run while an instance of a dead application is listed and still has time to leave.
func (w *world) awaitTheDead() {
	apps := w.fleet.everyApp()
	for _, dead := range w.theDead() {
		for due := judge.Earlier(w.evictedBy(dead).Add(pushLag), time.Now().Add(active)); time.Now().Before(due) && slices.ContainsFunc(apps, func(a *app) bool {
			return !a.gone() && slices.ContainsFunc(dead.offers, a.lists.has)
		}); {
			time.Sleep(pushLag)
		}
	}
	time.Sleep(pushLag) // for the readers
}

// judgeDeaths checks that dead HTTP instances do not stay as unhealthy ones, which the lists' judge takes for absent.
func (w *world) judgeDeaths(report *judge.Report) {
	for _, a := range w.theDead() {
		_, exact := w.goneBy(a)
		if w.story.timed(ofDeaths, exact); !a.sdk.HTTP() {
			continue
		}
		due, o := w.evictedBy(a), a.offers[0]
		for _, r := range w.readers.all {
			sound := w.member(r.node)
			late := slices.IndexFunc(r.lists.of[o.service], func(d *delivery) bool {
				return d.held[0].After(due) && slices.Contains(d.unhealthy, o.addr.String()) && within(sound, d.span())
			})
			report.Check(judge.Leaves, late < 0, "%s died at %s and was to be evicted by %s, but %s listed it later", a.name, judge.Clock(a.died), judge.Clock(due), r.name())
		}
	}
}
