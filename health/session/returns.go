package session

import (
	"math"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// absence is a session that has not been renewed for age. Without an id it stands for all sessions of the start.
type absence struct {
	start
	id  string
	age time.Duration
}

// lateAfter is the age from which a client's return shows that its fleet is slow. An earlier one extends nothing, so
// after an ordinary loss of a node the dead leave at the TTL.
func (t *table) lateAfter() time.Duration { return t.ttl / 2 }

// absencesLocked lists what has not been renewed for lateAfter, as of lease time now.
func (t *table) absencesLocked(key start, e *entry, now time.Duration) (late []absence) {
	if age := now - e.seen; age >= t.lateAfter() {
		return []absence{{start: key, age: age}}
	}
	for id, since := range e.excepted {
		if age := now - since; age >= t.lateAfter() {
			late = append(late, absence{key, id, age})
		}
	}
	return late
}

// returned notes that a client has come back, at lease time at, after it was away for so long beyond its extra grace.
// If that is late, the others get the whole TTL again.
func (t *table) returned(at, away time.Duration) {
	if away < t.lateAfter() {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.returning = max(t.returning, at+t.ttl+SlowReconnectGrace)
}

// returningFor is how much longer than lease time at the late returns keep the sessions of a slow SDK.
func (t *table) returningFor(at time.Duration) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return max(t.returning-at, 0)
}

// stillReturning is returningFor at present. A renewal can arrive between a pause and the scan that notices it.
func (t *table) stillReturning() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return max(t.returning-t.settledLocked(), 0)
}

// keptFor is what is left of returningFor to a session with that extra grace and age.
func (t *table) keptFor(returning, extra, age time.Duration) time.Duration {
	return min(returning-SlowReconnectGrace+extra, t.ttl+maxReturn-age)
}

// sighting is what a scan found of an absent session.
type sighting struct {
	// replaced says that others list its instances. That may have been so before, as with workers that share an address.
	replaced bool
	// back says that its client was seen to return. That is final, or one process in a crash loop would keep all the dead listed.
	back bool
}

// watchReturns notes which absent sessions have been replaced since the last scan, and finds those that stay for now.
func (t *term) watchReturns(d *due) {
	absent := t.eachSession(d.absent)
	d.seen = make(map[string]sighting, len(absent))
	for _, a := range absent {
		last, known := t.seen[a.id]
		now := sighting{replaced: last.back || t.opts.State.Replaced(a.id), back: last.back}
		if known && now.replaced && !last.replaced {
			now.back = true
			t.table.returned(d.at, a.age-extraGrace(t.opts.State, a.id))
		}
		d.seen[a.id] = now
	}
	t.seen = d.seen

	returning, overdue := t.table.returningFor(d.at), 0
	d.awaited = map[string]bool{}
	for _, a := range absent {
		if returning == 0 || d.seen[a.id].replaced || !t.keeps(a, returning) {
			continue
		}
		d.awaited[a.id] = true
		if a.age > t.opts.TTL {
			overdue++
		}
	}
	if overdue > 0 && !t.awaiting {
		t.log.Info("clients are still returning: the instances of the others stay listed meanwhile", "sessions", overdue)
	}
	t.awaiting = overdue > 0
}

// keeps reads the session only if its SDK matters, which is not so during a storm.
func (t *term) keeps(a absence, returning time.Duration) bool {
	return t.table.keptFor(returning, 0, a.age) > 0 || t.table.keptFor(returning, extraGrace(t.opts.State, a.id), a.age) > 0
}

// eachSession replaces the absence of a start by those of its sessions.
func (t *term) eachSession(absent []absence) (sessions []absence) {
	for _, a := range absent {
		if a.id != "" {
			sessions = append(sessions, a)
			continue
		}
		refs := t.opts.State.SessionsOf(a.node, a.epoch, math.MaxInt)
		sessions = slices.Grow(sessions, len(refs))
		for _, ref := range refs {
			sessions = append(sessions, absence{a.start, ref.ID, a.age})
		}
	}
	return sessions
}

// noteSlowFleet takes the answer to a renewal of this node at time now.
func (m *Manager) noteSlowFleet(r liveness.SessionRenewal, a liveness.SessionRenewalAnswer, now time.Duration) {
	left := a.Returning - SlowReconnectGrace
	var oldest time.Duration
	for _, s := range a.Silent {
		oldest = max(oldest, s.Age)
	}
	for _, age := range r.ExceptionAges {
		oldest = max(oldest, age)
	}
	beyondAnySDK := left > 0 && oldest+left > m.opts.TTL+SlowReconnectGrace
	if beyondAnySDK {
		m.awaited = lateExceptions(r, m.opts.TTL/2)
	}
	// An outage starts the ages afresh, but the fleet is no faster.
	stillAbsent := m.slow.Load() && (len(a.Silent) > 0 || slices.ContainsFunc(r.Exceptions, func(id string) bool { return m.awaited[id] }))
	if stillAbsent {
		left = max(left, silentAfter)
	}
	goesOn := m.slow.Load() && left > 0 // slowUntil may have passed in a pause, which the leader does not count
	slow := beyondAnySDK || stillAbsent || goesOn || now < m.slowUntil
	if slow && left > 0 {
		m.slowUntil = now + left
	}
	if !slow {
		m.awaited = nil
	}
	m.slow.Store(slow)
}

// lateExceptions leaves out the ordinary coming and going of clients, which would keep a wait in doubt for ever.
func lateExceptions(r liveness.SessionRenewal, lateAfter time.Duration) map[string]bool {
	late := map[string]bool{}
	for i, age := range r.ExceptionAges {
		if age >= lateAfter {
			late[r.Exceptions[i]] = true
		}
	}
	return late
}

// Returning reports whether a fleet is coming back more slowly than any SDK would by itself. That lasts for the TTL after
// the last return, since clients subscribe after they have registered, and through a time without a leader. It does not block.
func (m *Manager) Returning() bool { return m.slow.Load() }
