package plan

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const (
	// A source may have restarted if it loses all its instances between two readings, or
	// massLoss or more that are over a quarter of them, as when one node of three fails.
	massLoss = 10
	// adoptAfter exceeds the 20 s within which r-nacos marks a silent instance unhealthy.
	adoptAfter = 25 * time.Second
	// Beats between minBeatGap and maxBeatGap apart come from a client, which sends one every
	// 5 s. A bridge sends one every 20 s at most, so it cannot make quickBeats such gaps in a row.
	minBeatGap, maxBeatGap = time.Second, 8 * time.Second
	quickBeats             = 2
)

type (
	keySet    = map[apiv1.InstanceKey]bool
	instances = map[apiv1.InstanceKey]Instance
)

// history is what a Planner remembers of a mirror.
type history struct {
	confirmed time.Time // when the source last listed the original
	unread    time.Time // since when the source cannot be read
	missing   time.Time // since when the source no longer lists the original
	released  time.Time // since when the mirror is left to expire
	lastBeat  time.Time
	revision  uint64
	quickGaps int // consecutive gaps between beats that only a client makes
	attempt   attempt
}

// Planner plans one direction of a bridge. Its memory only delays removals and adoptions, so
// a new Planner can take over at any time. It is not safe for concurrent use.
type Planner struct {
	policy  Policy
	traits  Traits
	mirrors map[apiv1.InstanceKey]history
	listed  keySet    // the ephemeral instances of the source's last reading; nil after a failed one
	doubted time.Time // when the source last looked restarted
}

// New returns a Planner for a target with the given traits.
func New(policy Policy, target Traits) *Planner {
	if target.StickyMetadata {
		policy.TTL = 0
	}
	return &Planner{policy: policy, traits: target}
}

// round is the input and the result of one call of Plan.
type round struct {
	*Planner
	now       time.Time
	source    Snapshot
	originals instances
	wanted    instances // the mirrors that should exist
	taken     keySet    // endpoints of the target that hold anything but a mirror of ours
	plan      Plan
}

// Plan returns the changes that make the mirrors in target match the ephemeral originals in
// source. It never changes an original, and plans nothing for what is unread in target.
func (p *Planner) Plan(now time.Time, source, target Snapshot) Plan {
	p.watchForRestart(now, source)
	r := round{Planner: p, now: now, source: source, originals: instances{}, wanted: instances{}, taken: keySet{}}
	r.plan.Failing = map[apiv1.InstanceKey]string{}
	present := instances{}
	for _, in := range target.Instances {
		if in.Ephemeral && in.Source() == p.policy.Source {
			present[in.InstanceKey] = in
		} else {
			r.taken[in.endpoint()] = true
		}
	}
	r.selectWanted()
	next := map[apiv1.InstanceKey]history{}
	for key, h := range p.mirrors {
		if !target.knows(key.ServiceKey) {
			next[key] = h
		}
	}
	for key, mirror := range present {
		next[key] = r.reconcile(mirror, p.mirrors[key].withBeat(mirror))
	}
	first := len(r.plan.Changes)
	for key, mirror := range r.wanted {
		if _, found := present[key]; !found && target.knows(key.ServiceKey) {
			h := history{confirmed: now, attempt: p.mirrors[key].attempt}
			if due, _ := r.due(key, &h.attempt, "is not listed after its registration", mirror.Metadata[keyDigest]); due {
				r.add(Create, mirror, 0)
			}
			next[key] = h
		}
	}
	for _, part := range [][]Change{r.plan.Changes[:first], r.plan.Changes[first:]} {
		slices.SortFunc(part, func(a, b Change) int { return CompareKeys(a.InstanceKey, b.InstanceKey) })
	}
	p.mirrors, r.plan.Originals, r.plan.Mirrors = next, len(r.originals), len(present)
	return r.plan
}

// watchForRestart notes when the source may have forgotten live clients: at the first
// reading, after a failed one, and after a mass loss.
func (p *Planner) watchForRestart(now time.Time, source Snapshot) {
	if source.Down {
		p.listed = nil
		return
	}
	listed, lost := keySet{}, 0
	for _, in := range source.Instances {
		if in.Ephemeral {
			listed[in.InstanceKey] = true
		}
	}
	for key := range p.listed {
		if !listed[key] {
			lost++
		}
	}
	if before := len(p.listed); p.listed == nil || lost > before/4 && lost >= min(before, massLoss) {
		p.doubted = now
	}
	p.listed = listed
}

func (r *round) selectWanted() {
	for _, in := range r.source.Instances {
		// Nacos 2 lists a key once for each client that registers it.
		if in.Ephemeral && in.Source() == "" && !r.originals[in.InstanceKey].Serving() {
			r.originals[in.InstanceKey] = in
		}
	}
	chosen := instances{}
	for slot, in := range r.originals {
		if r.taken[in.endpoint()] || r.traits.ServingOnly && !in.Serving() {
			continue
		}
		if r.traits.OnePerEndpoint {
			slot = in.endpoint()
		}
		if rival, found := chosen[slot]; !found || in.Cluster < rival.Cluster {
			chosen[slot] = in
		}
	}
	for _, in := range chosen {
		r.wanted[in.InstanceKey] = in.mirror(r.policy.Source, r.policy.TTL)
	}
}

// reconcile decides about a mirror that exists, and returns its new history.
func (r *round) reconcile(mirror Instance, h history) history {
	original, listed := r.originals[mirror.InstanceKey]
	want, wanted := r.wanted[mirror.InstanceKey]
	if listed {
		h.confirmed, h.missing, h.unread = r.now, time.Time{}, time.Time{}
	}
	switch {
	case wanted && !original.Healthy && mirror.Healthy && h.quickGaps >= quickBeats:
		// The client was redirected without a restart: it beats here and never registers.
		original.Healthy = true
		r.add(Adopt, original, mirror.Revision)
	case wanted:
		r.update(want, mirror, &h.attempt)
		r.renew(want)
	case !listed && !r.taken[mirror.endpoint()] && h.released.IsZero() && r.spares(mirror, &h):
		r.renew(mirror)
	default:
		r.retire(mirror, &h)
		return h
	}
	h.released = time.Time{}
	return h
}

// spares reports whether a mirror stays although the source does not list its original.
func (r *round) spares(mirror Instance, h *history) bool {
	if !r.source.knows(mirror.ServiceKey) {
		h.missing = time.Time{}
		return r.hold(r.since(&h.unread) < r.policy.Hold)
	}
	h.unread = time.Time{}
	missing := r.since(&h.missing)
	forgotten := h.confirmed.Before(r.doubted) && r.now.Sub(r.doubted) < r.policy.Settle
	return r.hold(forgotten && missing < r.policy.Settle) || missing < r.policy.Linger
}

func (r *round) hold(held bool) bool {
	if held {
		r.plan.Held++
	}
	return held
}

// retire removes a mirror. Where the mark proves nothing it only stops the beats: what stays
// healthy without them belongs to a client.
func (r *round) retire(mirror Instance, h *history) {
	if !r.traits.StickyMetadata {
		r.remove(mirror, &h.attempt)
	} else if r.since(&h.released) >= adoptAfter && mirror.Healthy {
		r.add(Adopt, mirror.unmarked(), mirror.Revision)
	}
}

// since returns the time that has passed since start, which it sets if it is zero.
func (r *round) since(start *time.Time) time.Duration {
	if start.IsZero() {
		*start = r.now
	}
	return r.now.Sub(*start)
}

// renew leaves out unhealthy mirrors, because a beat would make them healthy.
func (r *round) renew(mirror Instance) {
	if mirror.Healthy {
		r.plan.Renew = append(r.plan.Renew, mirror)
	}
}

func (r *round) add(action Action, in Instance, revision uint64) {
	in.Revision = revision
	r.plan.Changes = append(r.plan.Changes, Change{action, in, r.policy.Source})
}

// withBeat counts the quick gaps since the last write, which also renews a lease.
func (h history) withBeat(mirror Instance) history {
	switch gap := mirror.LastBeat.Sub(h.lastBeat); {
	case gap > maxBeatGap || mirror.Revision != h.revision:
		h.lastBeat, h.quickGaps, h.revision = mirror.LastBeat, 0, mirror.Revision
	case gap >= minBeatGap:
		h.lastBeat, h.quickGaps = mirror.LastBeat, h.quickGaps+1
	}
	return h
}
