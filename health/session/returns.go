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

// keptFor is what is left of returningFor to a session with that extra grace and age.
func (t *table) keptFor(returning, extra, age time.Duration) time.Duration {
	return min(returning-SlowReconnectGrace+extra, t.ttl+maxReturn-age)
}

// watchReturns notes which absent sessions have been replaced since the last scan, and finds the overdue ones that stay for now.
// A session counts as back once and for all, or one process in a crash loop would keep all the dead listed.
func (t *term) watchReturns(d *due) {
	absent := t.eachSession(d.absent)
	d.back = make(map[string]bool, len(absent))
	for _, a := range absent {
		wasBack, known := t.back[a.id]
		d.back[a.id] = wasBack || t.opts.State.Replaced(a.id)
		if known && !wasBack && d.back[a.id] {
			t.table.returned(d.at, a.age-extraGrace(t.opts.State, a.id))
		}
	}
	t.back = d.back

	returning := t.table.returningFor(d.at)
	d.awaited = map[string]bool{}
	for _, a := range absent {
		if returning == 0 || d.back[a.id] || a.age <= t.opts.TTL {
			continue
		}
		if t.table.keptFor(returning, extraGrace(t.opts.State, a.id), a.age) > 0 {
			d.awaited[a.id] = true
		}
	}
	if len(d.awaited) > 0 && !t.awaiting {
		t.log.Info("clients are still returning: the instances of the others stay listed meanwhile", "sessions", len(d.awaited))
	}
	t.awaiting = len(d.awaited) > 0
}

// eachSession replaces the absence of a start by those of its sessions.
func (t *term) eachSession(absent []absence) (sessions []absence) {
	for _, a := range absent {
		if a.id != "" {
			sessions = append(sessions, a)
			continue
		}
		for _, ref := range t.opts.State.SessionsOf(a.node, a.epoch, math.MaxInt) {
			sessions = append(sessions, absence{a.start, ref.ID, a.age})
		}
	}
	return sessions
}

// Returning reports whether the clients of a lost or restarted node are still coming back although the TTL has passed,
// as far as the leader has told this node. It does not block.
func (m *Manager) Returning() bool {
	n := m.notes.get(m.opts.Now())
	if n.Returning <= n.Age {
		return false
	}
	return slices.ContainsFunc(n.Silent, func(s liveness.SilentNode) bool {
		return s.Age > m.opts.TTL && len(m.opts.State.SessionsOf(s.Node, s.Epoch, 1)) > 0
	})
}
