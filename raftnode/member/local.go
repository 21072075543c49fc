package member

import (
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// Local is this node as a member, and the Raft that it runs. Its fields are set before it
// is shared; its methods are safe for concurrent use.
type Local struct {
	// Node and Incarnation make the node's ServerID; Address is where others reach it.
	Node, Incarnation, Address string

	raft      atomic.Pointer[raft.Raft]
	transfers atomic.Int32
}

// ID is this node's name to Raft.
func (l *Local) ID() raft.ServerID { return ServerID(l.Node, l.Incarnation) }

// Raft is the Raft that this node runs, nil until it has decided to.
func (l *Local) Raft() *raft.Raft { return l.raft.Load() }

// Run notes that this node runs Raft from now on.
func (l *Local) Run(r *raft.Raft) { l.raft.Store(r) }

// BeginTransfer notes that this node is handing its leadership over, until end is called.
func (l *Local) BeginTransfer() (end func()) {
	l.transfers.Add(1)
	return func() { l.transfers.Add(-1) }
}

// Transferring reports whether a leadership transfer is under way.
func (l *Local) Transferring() bool { return l.transfers.Load() > 0 }

// Servers is the newest configuration that this node knows, perhaps not committed yet;
// nil before Raft runs.
func (l *Local) Servers() []raft.Server {
	r := l.Raft()
	if r == nil {
		return nil
	}
	future := r.GetConfiguration()
	if future.Error() != nil {
		return nil
	}
	return future.Configuration().Servers
}

// Others are the servers of the configuration without this node.
func (l *Local) Others() []raft.Server {
	var others []raft.Server
	for _, s := range l.Servers() {
		if s.ID != l.ID() {
			others = append(others, s)
		}
	}
	return others
}

// At is the server that the configuration has at an address.
func (l *Local) At(address raft.ServerAddress) (raft.ServerID, bool) {
	for _, s := range l.Servers() {
		if s.Address == address {
			return s.ID, true
		}
	}
	return "", false
}

// IsRaftLeader tells whether this node leads for Raft. Its first command need not be
// applied yet.
func (l *Local) IsRaftLeader() bool {
	r := l.Raft()
	return r != nil && r.State() == raft.Leader
}

// Votes tells whether the configuration gives this node a vote.
func (l *Local) Votes() bool {
	me, known := Find(l.Servers(), l.ID())
	return known && me.Suffrage == raft.Voter
}
