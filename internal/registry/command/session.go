package command

import (
	"strconv"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// SessionPublish makes Specs the session's whole set in a service: what it published there
// before and is not among them goes. An empty list withdraws the set. The session is made
// when it is not there.
//
// An instance has one owner. Of an ephemeral instance that somebody else owns the session
// becomes the owner, and the other waits behind it (at most MaxCovered do) until the session
// lets go of the key. A key that is registered as persistent: ErrKindMismatch, and nothing
// of the command is carried out, as when one of the specs is invalid. A session that was
// closed, or one of an epoch that its node has left: ErrSessionClosed.
type SessionPublish struct {
	Session registry.SessionInfo
	Service registry.ServiceKey
	Specs   []registry.Spec // all ephemeral
	// Sequence numbers the session's publishes from 1. One whose number is not above the last
	// applied one is skipped. A publish with 0 is never skipped.
	Sequence uint64
	// Withdrawn are the addresses that deregistrations named, whether or not this session
	// publishes them: the client may have done so over an earlier connection.
	Withdrawn []registry.Address
	// Batch tells that the client sent Specs as its complete set.
	Batch bool
	// Deadline, unless 0, is the entry time in milliseconds after which the publish is refused with
	// ErrTimeout. By then the client may have changed the instance through another node.
	Deadline int64
	// Call is that of the last request which withdrew an address, by naming it or by leaving it out.
	Call Call
}

// PublishBatch carries publishes that must reach the log together and in order. Each acts as if it
// were a command of its own in the batch's place, so a refusal of one does not affect the others.
// Result.Refusals names those that were refused.
type PublishBatch struct{ Publishes []SessionPublish }

// SessionClose ends sessions: what they own goes, or returns to who waits behind them. An
// item whose session has published after the index that it names is skipped; so is the
// whole command when Term is neither 0 nor the entry's term. Term is 0 from the node that
// holds the connections; the leader that closes what a dead node left gives its own.
type SessionClose struct {
	Term  uint64
	Items []registry.SessionRef
	// Lost tells that the node was lost, not the connection: the reason that is shown.
	Lost bool
}

// SessionCloseEpochs ends all sessions of a node whose epoch is another than Epoch: what
// its starts before this one left. For SessionTombstone the node's sessions of an epoch
// below Epoch may not publish.
type SessionCloseEpochs struct {
	Node  string
	Epoch uint64
}

// Validate checks everything of a publish that does not depend on the state, save the
// specs. The error is an ErrInvalid that names field and value.
func (c SessionPublish) Validate() error {
	if err := registry.ValidateSession(c.Session); err != nil {
		return err
	}
	if n := max(len(c.Specs), len(c.Withdrawn)); n > registry.MaxPublish {
		return registry.Invalid("instances", strconv.Itoa(n), "the limit is "+strconv.Itoa(registry.MaxPublish)+" in one publish")
	}
	return registry.ValidateServiceKey(c.Service)
}

// Validate checks a close. The error is an ErrInvalid that names field and value.
func (c SessionClose) Validate() error {
	if n := len(c.Items); n > registry.MaxSessionClose {
		return registry.Invalid("sessions", strconv.Itoa(n), "the limit is "+strconv.Itoa(registry.MaxSessionClose)+" in one command")
	}
	for _, item := range c.Items {
		if item.ID == "" || len(item.ID) > registry.MaxSessionText {
			return registry.Invalid("connectionId", item.ID, "must have 1 to "+strconv.Itoa(registry.MaxSessionText)+" bytes")
		}
	}
	return nil
}
