package refusal

import (
	"slices"
	"time"
)

const (
	// attempts is how often the Go SDK sends one call before the call fails. Go 2.3.6 sends a denied one only once.
	attempts = 3
	// roundTimeout ends the wait for a round that makes no progress, as when its client has dropped a subscription.
	// Go 2.3.6 starts none after a denial, so this is also how long its redo can be delayed.
	roundTimeout = 10 * time.Second
	// failurePause is the least time between two failures of one subject. An application that keeps asking would
	// otherwise start several rounds a second.
	failurePause = 30 * time.Second
	// maxUnproven is how many calls may fail in a row while only refused subjects are repeated. The application's own
	// lookups do that too, so the round that they seem to be may not have begun.
	maxUnproven = 2
	// maxRefused bounds the refused subjects that a connection remembers. Further ones never get an error.
	maxRefused = 64
	// maxRound bounds the subjects that a round gains while it is awaited.
	maxRound = 1024
)

// rounds decides when a call of the Go SDK may fail.
//
// After each failed call that SDK starts a round, in which it repeats all its subscriptions and then its registrations.
// From the third failure within one round on it sends nothing more, so its registrations are lost. Therefore only one
// call fails at a time: the next may fail when the round has repeated every subject. The round itself thus meets no
// error, and starts no further one.
type rounds struct {
	refused []refused // the client repeats these too, although the connection may have no subscription for them

	failing id  // the subject of the call that fails
	left    int // its attempts that have yet to get their error

	unproven int       // see maxUnproven
	quiet    time.Time // no call fails before

	// awaited is nil while no round is due. Its values tell which subjects the round has yet to repeat, and owed counts those.
	awaited  map[id]bool
	owed     int
	added    int
	begun    bool // something was repeated, so the round knows nothing that comes from now on
	progress time.Time
}

// refused is a subject that was not served, with the time of its last failure.
type refused struct {
	subject id
	failed  time.Time
}

// fails reports whether a refused attempt gets an error.
func (r *rounds) fails(subject id, conn Connection, now time.Time) bool {
	idle := r.idle(now)
	if !idle && r.left > 0 && subject == r.failing {
		r.left--
		return true
	}
	known := r.remember(subject)
	quiet := now.Before(r.quiet) || r.unproven >= maxUnproven && now.Sub(r.progress) < roundTimeout
	if known == nil || !idle || quiet || now.Sub(known.failed) < failurePause {
		r.saw(subject, now)
		return false
	}
	r.await(conn, now)
	known.failed, r.failing, r.left = now, subject, attempts-1
	r.unproven++
	return true
}

// remember returns the entry of a refused subject, or nil if there is no room for it.
func (r *rounds) remember(subject id) *refused {
	i := slices.IndexFunc(r.refused, func(other refused) bool { return other.subject == subject })
	if i < 0 {
		if i = len(r.refused); i == maxRefused {
			return nil
		}
		r.refused = append(r.refused, refused{subject: subject})
	}
	return &r.refused[i]
}

// served notes a subscription that was not refused.
func (r *rounds) served(subject id, now time.Time) {
	r.refused = slices.DeleteFunc(r.refused, func(other refused) bool { return other.subject == subject })
	if r.awaited[subject] {
		r.unproven = 0
	}
	r.saw(subject, now)
}

// idle reports whether no round is due. After one that never came no call fails for a while. That leaves the node
// time to ask for a round or a move, both of which wait for this.
func (r *rounds) idle(now time.Time) bool {
	if r.awaited != nil && now.Sub(r.progress) >= roundTimeout {
		r.refused = slices.DeleteFunc(r.refused, func(other refused) bool { return r.awaited[other.subject] })
		r.awaited, r.quiet = nil, r.progress.Add(2*roundTimeout)
	}
	return r.awaited == nil
}

// await notes that the client is about to start a round.
func (r *rounds) await(conn Connection, now time.Time) {
	*r = rounds{refused: r.refused, unproven: r.unproven, awaited: make(map[id]bool), progress: now}
	for _, subject := range conn.Subscriptions() {
		r.awaited[subject.id()] = true
	}
	for _, other := range r.refused {
		r.awaited[other.subject] = true
	}
	r.owed = len(r.awaited)
}

// saw notes a call that did not fail. After a reconnect, the call that failed is part of a round already. The rest of
// that round then comes first, with subjects that are new to the connection, and the awaited round repeats those too.
func (r *rounds) saw(subject id, now time.Time) {
	switch owed, known := r.awaited[subject]; {
	case owed:
		r.awaited[subject], r.begun, r.progress = false, true, now
		if r.owed--; r.owed == 0 {
			r.awaited = nil
		}
	case r.awaited == nil || known || r.begun:
	case r.added < maxRound:
		r.awaited[subject], r.progress = true, now
		r.owed++
		r.added++
	default:
		r.progress = now
	}
}
