package raftnode

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

// Status is what an operator wants to know of a node. It is a copy.
type Status struct {
	ID, Incarnation, ClusterID string
	Address                    string
	// State is Follower, Candidate, Leader or Shutdown; Forming before Raft runs.
	State  string
	Term   uint64
	Leader string
	Voter  bool
	// LastIndex and CommitIndex are Raft's, Applied is the state machine's,
	// SnapshotIndex that of the newest snapshot. All include the offset that restores have added.
	LastIndex, CommitIndex, Applied, SnapshotIndex uint64
	// LastContact is the time since a leader was heard, 0 on the leader.
	LastContact time.Duration
	Lag         time.Duration
	FreeDisk    uint64
	Members     []report.Member
}

// Status collects the node's status from memory.
func (n *Node) Status() Status {
	v := n.observer.Load()
	s := Status{
		ID: n.local.Node, Incarnation: n.local.Incarnation, ClusterID: n.identity.Cluster(), Address: n.local.Address,
		State: "Forming", Leader: v.ID, Applied: n.fsm.Applied(), Lag: n.Lag(),
		SnapshotIndex: n.store.Snapshots.LastIndex(), FreeDisk: n.disk.Free(), Members: n.Members(),
	}
	if r := n.local.Raft(); r != nil {
		s.State, s.Term = r.State().String(), r.CurrentTerm()
		offset := n.position.Offset()
		s.LastIndex, s.CommitIndex = r.LastIndex()+offset, r.CommitIndex()+offset
		if s.SnapshotIndex > 0 {
			s.SnapshotIndex += offset
		}
		if contact := r.LastContact(); !v.Self && !contact.IsZero() {
			s.LastContact = time.Since(contact)
		}
	}
	s.Voter = n.local.Votes()
	return s
}

// OutOfContact returns the sorted ids of the members that writes do not wait for; only a leader has any.
func (n *Node) OutOfContact() (ids []string) {
	for _, id := range n.visible.NotAwaited() {
		ids = append(ids, member.NodeOf(id))
	}
	slices.Sort(ids)
	return ids
}

// PingPeer makes one call to a peer address, which the peer serves from memory.
func (n *Node) PingPeer(ctx context.Context, address string) error {
	client, err := n.peers.Client(address)
	if err == nil {
		_, err = client.Term(ctx, &peerpb.TermRequest{})
	}
	return err
}

// Members are the nodes of the configuration as this node sees them, in its order.
func (n *Node) Members() []report.Member {
	v := n.observer.Load()
	var members []report.Member
	for _, s := range n.local.Servers() {
		m := report.Member{
			ID: member.NodeOf(s.ID), PeerAddress: string(s.Address), Leader: member.NodeOf(s.ID) == v.ID,
			Voter: s.Suffrage == raft.Voter,
		}
		if s.ID == n.local.ID() {
			m.Address, m.State = n.opts.HTTPAddr, report.MemberStarting
			if n.Ready() == nil {
				m.State = report.MemberUp
			}
		} else {
			m.Address, m.State = n.readiness.HeardOf(m.ID)
		}
		members = append(members, m)
	}
	return members
}

// Leader is the node that leads, as far as this node knows: id is empty when it knows
// of none. self tells whether it is this node. It is cheap and takes no lock.
func (n *Node) Leader() (id string, term uint64, self bool) {
	v := n.observer.Load()
	return v.ID, v.Term, v.Self
}

// Condition is what this node can do for clients. It is cheap and takes no lock.
func (n *Node) Condition() roster.Condition { return n.readiness.Condition() }

// Ready tells whether new clients should be sent to this node: its Condition serves, it has caught up
// since its start, it is not about to stop and its log store does not hang. The error says why not, and matches
// registry.ErrNotReady or registry.ErrShuttingDown.
func (n *Node) Ready() error { return n.readiness.Ready() }

// HadState reports whether this node runs Raft or has done so. Before Start that says whether it restarts.
func (n *Node) HadState() bool { return n.bootstrap.Decided() }

// WouldFoundAlone reports whether this node has fellow members, and flags with which it would ask
// none of them after the loss of its disk.
func (n *Node) WouldFoundAlone() bool { return n.bootstrap.WouldFoundAlone() }

// Lag is how old this node's state may be: 0 on the leader; for a node that has all that
// it was told of, how long ago the leader was last heard; else since when it knows of
// something newer.
func (n *Node) Lag() time.Duration { return n.readiness.Lag() }

// ProbePeer makes a new connection to a peer address, runs the handshake and closes it. id,
// unless empty, is the node that must answer there. It blocks for a few seconds at most.
func (n *Node) ProbePeer(ctx context.Context, id, address string) error {
	conn, err := n.mux.Dial(ctx, mux.RPC, address, mux.Identity{Node: id})
	if err != nil {
		return err
	}
	return conn.Close()
}
