package session

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/health/lease"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

const (
	// silentAfter is the age from which a node is listed as silent.
	silentAfter = 3 * time.Second
	// leastGrace is what a leader gives in any case: two renewals of a living node.
	// So a dead node's sessions end only if some leaders last longer than this. With a new leader every 5 s they end
	// within the TTL plus 12 s.
	leastGrace = 2 * time.Second
)

// entry is what the leader knows of one start of a node.
type entry struct {
	// seen is the lease time of the last renewal, or what stands for it: first sight, or the
	// take-over less the age that the node had then.
	seen time.Duration
	// renewed tells whether it was renewed in this term; until then graceUsed counts.
	renewed   bool
	graceUsed time.Duration
	// takenOver tells that seen rests on what earlier leaders knew.
	takenOver bool
	// renewals counts those of this term.
	renewals uint64
	// sessions is how many the state showed at the last scan.
	sessions int
	// excepted is since when each exception is listed.
	excepted map[string]time.Duration
}

// table holds the renewals of one term. Safe for concurrent use.
type table struct {
	clock  *lease.Clock
	ttl    time.Duration
	grace  time.Duration
	outage time.Duration // a longer time without service is one
	began  time.Duration
	term   uint64
	pacing time.Duration // the scan interval

	mu      sync.Mutex
	entries map[start]*entry
	scanned time.Duration // lease time of the last scan
	skipped time.Duration // what the clock had skipped by then
	held    time.Duration // lease time until which some node counts as holding clients back
	// returning is the lease time until which late returns keep the sessions of a slow SDK.
	returning time.Duration
	// inherited are the notes that the ages were taken from, with their age at the take-over.
	inherited liveness.SessionNotes
}

func newTable(o Options, clock *lease.Clock, term uint64) *table {
	now := clock.Now()
	t := &table{
		clock: clock, ttl: o.TTL, grace: o.grace(), outage: o.fenceAfter(), began: now, term: term, pacing: o.ScanInterval,
		entries: make(map[start]*entry), scanned: now, held: math.MinInt64,
	}
	for _, n := range o.State.SessionNodes() {
		t.entries[start{n.Node, n.Epoch}] = &entry{seen: now, takenOver: true, sessions: n.Sessions}
	}
	return t
}

// renew takes a renewal. It is refused when too many nodes renew, or too much of it is excepted.
func (t *table) renew(r liveness.SessionRenewal) error {
	if len(r.Exceptions) > liveness.MaxSessionExceptions {
		return registry.Invalid("exceptions", strconv.Itoa(len(r.Exceptions)), "at most "+strconv.Itoa(liveness.MaxSessionExceptions)+" sessions")
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	now, key := t.clock.Now(), start{r.Node, r.Epoch}
	e := t.entries[key]
	if e == nil {
		if len(t.entries) >= liveness.MaxSilentNodes {
			return registry.ErrOverloaded
		}
		e = &entry{}
		t.entries[key] = e
	}
	e.seen, e.renewed = now, true
	e.renewals++
	if r.HoldsBack {
		t.held = now + postponeFor
	}
	excepted := make(map[string]time.Duration, len(r.Exceptions))
	for i, id := range r.Exceptions {
		since, listed := e.excepted[id]
		if !listed {
			since = now
			if i < len(r.ExceptionAges) {
				since -= r.ExceptionAges[i]
			}
		}
		excepted[id] = since
	}
	e.excepted = excepted
	return nil
}

// interrupted tells whether an outage has followed the last scan, as of lease time now. It needs mu.
func (t *table) interrupted(now time.Duration) bool {
	return now-t.scanned+t.clock.Skipped()-t.skipped > t.outage+t.pacing
}

// restart starts all ages afresh. It needs mu.
func (t *table) restart(now time.Duration) {
	for _, e := range t.entries {
		e.seen, e.takenOver = now, false
		for id := range e.excepted {
			e.excepted[id] = now
		}
	}
}

// postpones tells whether some node holds clients back.
func (t *table) postpones() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.clock.Now() < t.held
}

// lifetime is how long a session lasts without a renewal, as of lease time now. It needs mu.
func (t *table) lifetime(now time.Duration) time.Duration {
	if now < t.held {
		return t.ttl + maxPostponement
	}
	return t.ttl
}

// due is what one scan found to be closed, as of at in lease time.
type due struct {
	at         time.Duration
	lost       []start
	excepted   map[start][]string
	challenges []registry.Challenge

	absent []absence
	// By session: seen has all absent ones, and awaited those that stay since their fleet is returning.
	seen    map[string]sighting
	awaited map[string]bool
}

// scan takes up what the state shows and returns what is due.
func (t *table) scan(nodes []registry.SessionNode) due {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.clock.Now()
	if t.interrupted(now) {
		t.restart(now)
	}
	t.scanned, t.skipped = now, t.clock.Skipped()
	for _, e := range t.entries {
		e.sessions = 0
		e.seen = min(e.seen, now) // stamped with a pause in it that was found only now
	}
	for _, n := range nodes {
		t.sight(start{n.Node, n.Epoch}, now).sessions = n.Sessions
	}
	d := due{at: now, excepted: make(map[start][]string)}
	for key, e := range t.entries {
		if e.sessions > 0 {
			d.absent = append(d.absent, t.absencesLocked(key, e, now)...)
		}
		switch {
		case e.sessions == 0:
			if now-e.seen > t.ttl {
				delete(t.entries, key) // gone, and nothing left of it
			}
		case t.lostLocked(e, now):
			d.lost = append(d.lost, key)
		default:
			if ids := t.overdueLocked(e, now); len(ids) > 0 {
				d.excepted[key] = ids
			}
		}
	}
	return d
}

// sight is the entry of a start that holds sessions. One that is seen for the first time starts fresh.
func (t *table) sight(key start, now time.Duration) *entry {
	if e := t.entries[key]; e != nil {
		return e
	}
	e := &entry{seen: now}
	t.entries[key] = e
	return e
}

// lostLocked tells whether a start has been silent for longer than the TTL at lease time now,
// and, when it was not renewed in this term, has had its grace: so its timer starts at the
// smaller of its age and the TTL less what is owed of the grace.
func (t *table) lostLocked(e *entry, now time.Duration) bool {
	if now-e.seen <= t.lifetime(now) {
		return false
	}
	return e.renewed || now-t.began > max(t.grace-e.graceUsed, leastGrace)
}

func (t *table) overdueLocked(e *entry, now time.Duration) (ids []string) {
	for id, since := range e.excepted {
		if now-since > t.lifetime(now) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// lost tells whether a start that a scan found silent at lease time at still is. It goes by
// the scan's time: a pause in between makes nobody older.
func (t *table) lost(key start, at time.Duration) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.entries[key]
	return e != nil && t.lostLocked(e, at)
}

// connection tells how often a start has renewed in this term, and whether the connection of one
// of its sessions is gone at lease time at: the node reports so, or has stopped renewing.
func (t *table) connection(key start, id string, at time.Duration) (renewals uint64, gone bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.entries[key]
	if e == nil {
		return 0, false
	}
	_, excepted := e.excepted[id]
	return e.renewals, excepted || at-max(e.seen, t.began) > abandonedAfter
}

// pastTTL is by how much a start's time without a renewal exceeds the TTL at lease time at.
func (t *table) pastTTL(key start, at time.Duration) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.entries[key]; e != nil {
		return at - e.seen - t.ttl
	}
	return 0
}

// overdue is which of ids are still excepted and due at lease time at, with extra time beyond the TTL.
func (t *table) overdue(key start, ids []string, at, extra time.Duration) []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.entries[key]
	if e == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
		since, listed := e.excepted[id]
		return !listed || at-since <= max(t.lifetime(at), t.ttl+extra)
	})
}

// silent lists the starts that hold sessions and are silent, or were not renewed since the
// take-over: should the term end soon, the next leader must not start them afresh again. The
// ages end where the next scan is overdue: then the process stood still. as is that time,
// on the node's clock. No age outlasts an outage.
func (t *table) silent() (list []liveness.SilentNode, as time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.settledLocked()
	as = now + t.skipped
	if t.interrupted(t.clock.Now()) {
		return nil, as
	}
	for key, e := range t.entries {
		age := now - e.seen
		if e.sessions == 0 || e.renewed && age <= silentAfter {
			continue
		}
		s := liveness.SilentNode{Node: key.node, Epoch: key.epoch, Age: age}
		if !e.renewed {
			s.GraceUsed = min(e.graceUsed+now-t.began, age)
		}
		list = append(list, s)
	}
	slices.SortFunc(list, func(a, b liveness.SilentNode) int {
		return cmp.Or(cmp.Compare(b.Age, a.Age), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Epoch, b.Epoch))
	})
	return list[:min(len(list), liveness.MaxSilentNodes)], as
}

// settledLocked is the lease time, without a pause that has just ended and that the next scan will take out.
func (t *table) settledLocked() time.Duration {
	return min(t.clock.Now(), t.scanned+t.pacing+lease.MaxLate)
}

// ages is for how long each node with sessions has not renewed them, the latest of its starts.
func (t *table) ages() map[string]time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	now, latest := t.clock.Now(), make(map[string]start)
	for key := range maps.Keys(t.entries) {
		if was, found := latest[key.node]; !found || was.epoch < key.epoch {
			latest[key.node] = key
		}
	}
	ages := make(map[string]time.Duration, len(latest))
	for node, key := range latest {
		ages[node] = now - t.entries[key].seen
	}
	return ages
}
