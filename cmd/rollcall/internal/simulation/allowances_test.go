package simulation

import (
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// allowance is a wrong or late result that the judge accepts. The function that counts one says when it applies.
// Delete one that never applies in a whole `make simulate`. Those for an absent instance or an older list count addresses.
type allowance struct {
	name string
	// inOne and inMany are how often it may apply in one seed, and on average in manySeeds.
	inOne, inMany int
	// own is set for a limit of rollcall. The others have a cause outside it.
	own bool
}

var (
	providerCutOff = allowance{"a provider's link is cut", 8, 80, false}
	lateRedo       = allowance{"an SDK repeats an outdated registration", 10, 40, false}
	olderList      = allowance{"an SDK takes an older list", 15, 120, false}
	pollsBackOff   = allowance{"Java 1.4 pauses its polls", 6, 20, false}
	noRoom         = allowance{"other clients have filled a node's memory", 6, 20, false}
	emptyIgnored   = allowance{"an SDK ignores an empty list", 30, 650, false}
	namedAsLeftOut = allowance{"a wait names a consumer that is cut off", 15, 40, false}
	responseLost   = allowance{"a wait counts a list that was lost", 6, 10, false}
	oldConnection  = allowance{"a wait counts on a connection that its client has left", 6, 15, false}
	earlyHeartbeat = allowance{"Java 1.4 sends heartbeats before it has registered", 3, 5, false}
	hiddenHang     = allowance{"an outage hides a fault of a disk", 4, 35, false}
	siteRebuilt    = allowance{"a cluster that has lost its data lacks an instance", 20, 120, false}
	siteLeftOut    = allowance{"a wait names a link whose site has no working cluster", 30, 70, false}
	emptyMirror    = allowance{"an SDK ignores the empty list of a mirror", 30, 550, false}

	slowMember     = allowance{"a read misses a publish on a slow member", 4, 15, true}
	eventLost      = allowance{"a wait counts a watch's event that was lost", 6, 10, true}
	keptConnection = allowance{"a wait counts on an old connection that rollcall could rule out", 6, 15, true}
	crashDoubted   = allowance{"a wait stalls for a node that has forgotten its consumers", 12, 250, true}
	ownClientLate  = allowance{"rollcall's client is late during a node's fault", 4, 20, true}
	strangerServed = allowance{"a node that is cut off serves a poller that it does not know", 3, 5, true}
	unknownList    = allowance{"a wait counts on a list that its node does not know", 3, 5, true}
	unnamedCluster = allowance{"a new cluster serves before it has an id", 2, 5, true}
	mirrorEarly    = allowance{"a new leader empties a mirror early", 2, 20, true}
	movedAhead     = allowance{"a consumer brings a list that is dated ahead", 24, 150, true}
	movedUnready   = allowance{"a consumer moves to a site that cannot commit", 15, 100, true}

	allowances = []allowance{providerCutOff, lateRedo, olderList, pollsBackOff, noRoom, emptyIgnored, namedAsLeftOut,
		responseLost, oldConnection, earlyHeartbeat, hiddenHang, siteRebuilt, siteLeftOut, emptyMirror,
		slowMember, eventLost, keptConnection, crashDoubted, ownClientLate, strangerServed, unknownList, unnamedCluster,
		mirrorEarly, movedAhead, movedUnready}
)

func (a allowance) kind() string {
	if a.own {
		return "own limit"
	}
	return "allowance"
}

func (s *story) allow(a allowance) { s.count(a.name) }

// judgeAllowances counts those that no rule has counted, and checks the caps.
func (w *world) judgeAllowances() {
	for _, a := range w.fleet.apps {
		for range w.crowdedOut(a) {
			w.story.allow(noRoom)
		}
		for s, delivered := range a.lists.of {
			if len(delivered) > len(a.cache.of[s]) {
				w.story.allow(w.ignoredEmpty(s))
			}
		}
	}
	if slices.ContainsFunc(w.readers.probes, func(p judge.Probe) bool { return p.Cluster == "" }) {
		w.story.allow(unnamedCluster)
	}
	w.countHiddenFaults()
	for _, a := range allowances {
		if times := w.story.occurred[a.name]; times > a.inOne {
			w.story.check(overCap, false, "the %s %q applied %d times, and may %d times in a seed", a.kind(), a.name, times, a.inOne)
		}
	}
}

// countHiddenFaults counts the faults of disks after which the cluster gets longer than settle.
func (w *world) countHiddenFaults() {
	outages := merged(w.timeline.outages())
	for _, t := range w.timeline.troubles {
		if len(t.noticedLate(outages)) > 0 {
			w.story.allow(hiddenHang)
		}
	}
}

const (
	// heartbeatSlack is how long a client may lack all nodes before its heartbeats can be too late.
	heartbeatSlack = 7 * time.Second
	// firstHeartbeat is how long after the start of a registration Java 1.4 sends one.
	firstHeartbeat = 5 * time.Second
	// giveUpAfter is the shortest silence after which an SDK leaves its node.
	giveUpAfter = 2900 * time.Millisecond
	// slowerBy is how far a sound node may lag, with the way of its list.
	slowerBy = time.Second
)

// history is an application's instance, with what the cuts of its links excuse.
func (w *world) history(a *app, o *offer) judge.Instance {
	in := o.history(a.name)
	in.Heartbeats, in.Calls, in.Excuses = a.sdk.HTTP(), a.callsWithRaces(o), w.excuses(a, o)
	if !a.died.IsZero() {
		in.Calls[len(in.Calls)-1].GoneBy, _ = w.goneBy(a)
	}
	drained := false
	for _, c := range o.calls {
		if c.Op == judge.Deregister && drained && mayKeepDrain(c, in.Excuses) {
			in.Calls = append(in.Calls, judge.Call{Change: drain.change, Span: c.Span, Error: string(judge.Cut)}) // the judge sorts them
			continue
		}
		drained = c.Op == judge.Drain || drained && (!c.Acked || c.Op != judge.Undrain && c.Op != judge.Deregister)
	}
	return in
}

// mayKeepDrain reports whether the claim of an old connection may have kept a deregistration from ending a drain.
func mayKeepDrain(deregistration judge.Call, excuses []judge.Excuse) bool {
	return slices.ContainsFunc(excuses, func(e judge.Excuse) bool { return e.Version != "" && overlap(e.Span, deregistration.Span) })
}

func (w *world) excuses(a *app, o *offer) (all []judge.Excuse) {
	for _, c := range w.timeline.cutsOf(a.host) {
		if a.sdk.HTTP() {
			all = append(all, w.missedHeartbeats(c)...)
			continue
		}
		for _, absent := range w.unseatedBy(a, c) {
			all = append(all, judge.Excuse{Reason: judge.Cut, Span: absent})
			// Its node takes the connection for alive, so that claim outlasts the client's calls at another node.
			lingers := judge.Span{From: c.From, To: w.timeline.workedFor(absent.From, w.setup.pauseLimit+deadHostDelay)}
			for _, version := range o.versionsDuring(judge.Span{From: c.From, To: absent.To}) {
				all = append(all, judge.Excuse{Reason: judge.Cut, Span: lingers, Version: version})
			}
		}
	}
	return all
}

func (w *world) missedHeartbeats(c cut) []judge.Excuse {
	hasOtherNode := slices.ContainsFunc(w.everyNode(), func(n int) bool { return !slices.Contains(c.nodes, n) && within(w.member(n), c.Span) })
	if hasOtherNode || c.To.Sub(c.From) <= heartbeatSlack {
		return nil
	}
	return []judge.Excuse{{Reason: judge.Cut, Span: judge.Span{From: c.From.Add(heartbeatSlack), To: w.timeline.workedFor(c.To, heartbeatTimeout)}}}
}

// revivals excuse the last registration of a process whose successor on its address has sent a heartbeat before its own
// registration got through. A heartbeat makes an instance healthy, but does not replace its values.
func revivals(old, next judge.Instance) (all []judge.Excuse) {
	acked := slices.IndexFunc(next.Calls, func(c judge.Call) bool { return c.Op == judge.Register && c.Acked })
	if !old.Heartbeats || !next.Heartbeats || acked < 0 {
		return nil
	}
	early := judge.Span{From: next.Calls[0].From.Add(firstHeartbeat), To: next.Calls[acked].To}
	if early.To.Before(early.From) {
		return nil
	}
	for _, version := range (&offer{calls: old.Calls}).versionsDuring(early) {
		all = append(all, judge.Excuse{Reason: judge.Revived, Span: early, Version: version})
	}
	return all
}

// unseatedBy are the times from when a cut could end a gRPC client's connection until it had registered again.
func (w *world) unseatedBy(a *app, c cut) (absent []judge.Span) {
	if !c.resets {
		c.From = c.From.Add(giveUpAfter)
	}
	if c.To.Before(c.From) {
		return nil
	}
	exposed := []judge.Span{{From: c.From, To: unbroken(w.timeline.working(), c.To, returnTime(a.sdk))}}
	for _, s := range a.seats {
		if slices.Contains(c.nodes, s.node) {
			s.From = latest(s.From, c.To.Add(time.Second))
		}
		if s.node != nowhere && !s.To.Before(s.From) {
			exposed = judge.Without(exposed, s.Span)
		}
	}
	for _, s := range during(exposed, w.lifetime(a)) {
		keptSeat := slices.ContainsFunc(a.seats, func(at seat) bool { return at.node != nowhere && within([]judge.Span{at.Span}, longer(s, seatEvery)) }) &&
			!slices.ContainsFunc(a.repeats, func(r repeat) bool { return overlap(r.Span, s) })
		if overlap(s, c.Span) && !keptSeat {
			absent = append(absent, s)
		}
	}
	return absent
}

// versionsDuring are those that the application had registered at some time of a span.
func (o *offer) versionsDuring(s judge.Span) (versions []string) {
	for _, c := range o.calls {
		if c.Op == judge.Register && c.From.Before(s.To) {
			if c.Acked && c.To.Before(s.From) {
				versions = nil
			}
			versions = append(versions, c.Metadata[judge.VersionKey])
		}
	}
	return slices.Compact(versions)
}

// callsWithRaces adds, as calls of unknown outcome, the registrations that the SDK repeated while the application was replacing or
// withdrawing them. No node can tell which of the two was meant; test/compat/README.md has the same from the real SDKs.
func (a *app) callsWithRaces(o *offer) (calls []judge.Call) {
	for _, c := range o.calls {
		calls = append(calls, c)
		for _, r := range a.repeats {
			if r.service != o.service.name || c.Op != judge.Register && c.Op != judge.Deregister || !overlap(c.Span, r.Span) {
				continue
			}
			change := judge.Change{Op: judge.Deregister}
			if i := slices.IndexFunc(r.all, func(in sdkmodel.Instance) bool { return in.Port == int(o.addr.Port()) }); i >= 0 {
				change = registration(r.all[i])
			}
			if c.Weight != change.Weight || !maps.Equal(c.Metadata, change.Metadata) {
				calls = append(calls, judge.Call{Change: change, Span: c.Span, Error: string(judge.LateRedo)})
				a.story.allow(lateRedo)
				break
			}
		}
	}
	return calls
}

// rewinds are the lists that an SDK took in place of a newer one, and that their sender could not have kept in order:
// the newer one came another way. Each has the time from which the sender's state may have been.
func (w *world) rewinds(a *app) map[*delivery]judge.Span {
	found := map[*delivery]judge.Span{}
	for _, all := range a.lists.of {
		newest := all[0]
		for _, d := range all {
			redated := !a.sdk.HTTP() && reflect.DeepEqual(d.usable, newest.usable) // over gRPC, one list has many stamps
			if d.stamp >= newest.stamp || redated {
				newest = d
				continue
			}
			if from := w.behindSince(a, d.node, d.held[0]); d.origin != newest.origin || a.sdk.HTTP() || from.Before(d.held[0]) {
				found[d] = judge.Span{From: from.Add(-slowerBy), To: d.held[0]}
			}
		}
	}
	return found
}

// behindSince is when a fault began to keep changes from a node, or its responses from an application.
func (w *world) behindSince(a *app, node int, at time.Time) time.Time {
	stale, away := w.timeline.outages(), w.timeline.broken(a.host, node)
	for _, t := range w.timeline.troublesOf(node) {
		if away = append(away, longer(t.Span, settle)); t.behind || t.silent {
			stale = append(stale, longer(t.Span, settle))
		}
	}
	for _, t := range w.timeline.troubles { // over slow links, a new leader needs several round trips to catch a node up
		if !t.followers {
			stale = append(stale, during(w.timeline.far[nodeHost(node)], longer(t.Span, settle))...)
		}
	}
	for _, c := range w.timeline.cutsOf(a.host) {
		if slices.Contains(c.nodes, node) {
			stale = append(stale, longer(c.Span, time.Second))
		}
	}
	for _, s := range merged(slices.Concat(stale, away)) {
		if s.Contains(at) && meets(stale, after(at, 0)) {
			return s.From
		}
	}
	return at
}

// crowdedOut are the times in which a gateway may have met a node without room. Its refused lists then pause.
func (w *world) crowdedOut(a *app) (spans []judge.Span) {
	for _, crowded := range w.timeline.crowded {
		subscribed := slices.ContainsFunc(a.repeats, func(r repeat) bool { return overlap(r.Span, crowded) }) ||
			slices.ContainsFunc(a.seats, func(s seat) bool {
				return longer(crowded, seatEvery).Contains(s.From) || s.node == nowhere && overlap(s.Span, crowded)
			})
		for _, without := range a.unsubscribed {
			subscribed = subscribed || meets(without, crowded)
		}
		if a.gateway && subscribed {
			spans = append(spans, longer(crowded, 2*settle))
		}
	}
	return spans
}
