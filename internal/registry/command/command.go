// Package command holds the changes that pass through the log, and their results. It is pure,
// like registry: internal/codec gives commands their bytes, fsm/apply their effect.
package command

import "github.com/rollcall-io/rollcall/internal/registry"

// Command is a change of the registry's state, as it stands in a log entry. The set of
// commands is closed: those that have a kind in kind.go. A command names single
// instances, never a whole list, and never a result worked out by a follower; what it
// means is decided in Apply against the state as it is then.
type Command interface {
	// CommandKind is the kind, the same for every value of the type.
	CommandKind() Kind
}

// SwitchSet sets one replicated switch; see Switches.With.
type SwitchSet struct {
	Entry string
	Value string
}

// ClusterInit gives the cluster its id, once: the first command after bootstrap. If it
// has another id already: ErrGuardFailed.
type ClusterInit struct{ ClusterID string }

// TermStart is the first command of a leader's term.
type TermStart struct {
	Term  uint64
	Node  string
	Level uint32 // highest feature level that the node knows
}

// DigestCheck carries the leader's digest at an index. Every node compares it with its
// own at that index; a difference is an alarm and never changes state.
type DigestCheck struct {
	At     uint64
	Digest registry.Digest
}

// FeatureLevel raises the level up to which command kinds and versions may be used.
// Levels never fall: a lower one is ErrGuardFailed.
type FeatureLevel struct{ Level uint32 }

// NoOp changes nothing and moves the index.
type NoOp struct{}

// Result is what Apply made of one command. It is the same on every node.
type Result struct {
	// Index is the Raft index of the command's entry plus the offset that restores have added. Of a
	// re-registration answered without an entry it is the applied index at which it was decided.
	Index uint64
	// Err is the typed refusal, nil on success. A refused command left state unchanged.
	Err *registry.Error
	// Changed tells whether anything that a client can see changed.
	Changed bool
	// Skipped counts the items of a batch that a guard left out.
	Skipped int
	// Touched lists the instances that a MetadataBatch changed.
	Touched []registry.Target
	// Refusals has the refusal of each publish of a PublishBatch, nil for one that was taken. It is
	// empty if all share the outcome of the command.
	Refusals []*registry.Error
	// Attempt is the ID of the Attempt that held the command, or 0. A leader's answer does not carry it.
	Attempt uint64
}

// Entry is the content of one log entry. A command that names a term is compared with the term that Raft
// gave the entry, not with the proposer's.
type Entry struct {
	// Node and Term are those of the proposer.
	Node string
	Term uint64
	// Time is the proposer's wall clock in milliseconds since 1970. Apply raises it to
	// the time of the entry before when it lies behind.
	Time     int64
	Commands []Command
}
