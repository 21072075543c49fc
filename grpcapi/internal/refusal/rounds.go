package refusal

import (
	"slices"
	"time"
)

const (
	// attempts is how often the Go SDK sends one call before the call fails.
	attempts = 3
	// roundTimeout ends the wait for a round that makes no progress, as when its client has dropped a subscription.
	roundTimeout = 10 * time.Second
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
	refused []id // the client repeats these too, although the connection may have no subscription for them

	failing id  // the subject of the call that fails
	left    int // its attempts that have yet to get their error

	// awaited is nil while no round is due. Its values tell which subjects the round has yet to repeat, and owed counts those.
	awaited  map[id]bool
	owed     int
	added    int
	begun    bool // something was repeated, so the round knows nothing that comes from now on
	progress time.Time
}

// fails reports whether a refused attempt gets an error.
func (r *rounds) fails(subject id, conn Connection, now time.Time) bool {
	idle := r.idle(now)
	if !idle && r.left > 0 && subject == r.failing {
		r.left--
		return true
	}
	if r.remember(subject) && idle {
		r.await(conn, now)
		r.failing, r.left = subject, attempts-1
		return true
	}
	r.saw(subject, now)
	return false
}

// remember reports whether there is room to keep a refused subject.
func (r *rounds) remember(subject id) bool {
	if slices.Contains(r.refused, subject) {
		return true
	}
	if len(r.refused) == maxRefused {
		return false
	}
	r.refused = append(r.refused, subject)
	return true
}

// served notes a subscription that was not refused.
func (r *rounds) served(subject id, now time.Time) {
	r.refused = slices.DeleteFunc(r.refused, func(other id) bool { return other == subject })
	r.saw(subject, now)
}

// idle reports whether no round is due.
func (r *rounds) idle(now time.Time) bool {
	if r.awaited != nil && now.Sub(r.progress) >= roundTimeout {
		r.awaited, r.refused = nil, nil
	}
	return r.awaited == nil
}

// await notes that the client is about to start a round.
func (r *rounds) await(conn Connection, now time.Time) {
	*r = rounds{refused: r.refused, awaited: make(map[id]bool), progress: now}
	for _, subject := range conn.Subscriptions() {
		r.awaited[subject.id()] = true
	}
	for _, subject := range r.refused {
		r.awaited[subject] = true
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
