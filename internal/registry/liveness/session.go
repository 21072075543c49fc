package liveness

import "time"

// SessionRenewal renews all sessions that one start of a node holds, but the exceptions. It is
// sent to the leader once a second and never enters the log.
type SessionRenewal struct {
	Node  string
	Epoch uint64
	// Exceptions are the ids of sessions that the node holds no more while their close is
	// still on its way, at most MaxSessionExceptions.
	Exceptions []string
	// HoldsBack says that clients wait to be admitted to the node. They may be those of sessions that are
	// about to expire.
	HoldsBack bool
	// ExceptionAges are for how long leaders have known each of Exceptions. Older versions send none.
	ExceptionAges []time.Duration
	// Notes let a new leader go on where the last one stopped.
	Notes SessionNotes
}

// SessionNotes are the last list of silent nodes that a node got: Age ago, from the leader of Term. Term is 0 if it got none.
type SessionNotes struct {
	Term   uint64
	Age    time.Duration
	Silent []SilentNode
	// Returning is that of the answer.
	Returning time.Duration
}

// SessionRenewalAnswer is the leader's answer to a renewal.
type SessionRenewalAnswer struct {
	Term uint64
	// Silent are the nodes that do not renew their sessions, so that a new leader need not
	// start them fresh; at most MaxSilentNodes.
	Silent []SilentNode
	// Postpones says that the leader postpones expiry, because some node holds clients back.
	Postpones bool
	// Returning is how much longer the leader keeps overdue sessions at most, because other clients have come back late.
	Returning time.Duration
}

// SilentNode is one start of a node that holds sessions and does not renew them.
type SilentNode struct {
	Node  string
	Epoch uint64
	// Age is for how long it has been silent, GraceUsed how much of that passed under leaders
	// that took it over silent. Whole milliseconds travel.
	Age       time.Duration
	GraceUsed time.Duration
}

// Limits of what nodes tell each other of sessions.
const (
	MaxSessionExceptions = 10_000
	// MaxSilentNodes bounds a list of silent nodes, and the starts of nodes that a leader keeps
	// the renewals of.
	MaxSilentNodes = 256
)
