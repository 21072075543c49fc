package command

// Attempt is one copy of a command that a follower forwards. Apply carries the command out only in an entry of
// Term, and refuses it with ErrNotLeader in any other. So a follower that has applied an entry of a later term
// knows for good whether this copy took effect, and may send another if it did not. Attempts do not nest.
type Attempt struct {
	// ID is returned as Result.Attempt, and is not stored.
	ID      uint64
	Term    uint64
	Command Command
}

// CommandKind is KindAttempt.
func (Attempt) CommandKind() Kind { return KindAttempt }
