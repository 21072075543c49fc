package roster

// Condition is what a node can do for clients. Every protocol, the readiness probe and the quorum
// guards go by it. The numbers are part of the peer protocol.
type Condition uint8

// The conditions of a node.
const (
	// UnknownCondition is that of a member that does not respond or runs an older version.
	UnknownCondition Condition = iota
	// Starting has not caught up with a leader since its start, or since it was allowed back, and serves no stale reads.
	Starting
	// Serving follows a leader or leads.
	Serving
	// Stale has no leader and knows of none. It serves reads, since no other node is known to do better.
	Stale
	// LeftBehind knows that the others go on without it.
	LeftBehind
	// Expelled was removed from the cluster by an operator.
	Expelled
)

// Serves reports whether a node in this condition responds to clients.
func (c Condition) Serves() bool { return c == Serving || c == Stale }

// String is the condition's name in the API.
func (c Condition) String() string {
	if c > Expelled {
		c = UnknownCondition
	}
	return [...]string{"unknown", "starting", "serving", "stale", "left_behind", "removed"}[c]
}
