package membership

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

// Join asks for a node to be taken in, or for its address to be noted. It blocks until Run
// has dealt with it, or ctx ends. refusal says why the node is not taken; after err the node
// should ask again.
func (m *Manager) Join(ctx context.Context, req *peerpb.JoinRequest) (refusal, err error) {
	return serially(ctx, m, func(ctx context.Context, l *leader) error {
		err := l.admit(ctx, req)
		if err != nil {
			l.Log.Warn("node not taken in", "id", req.Node.GetId(), "address", req.Node.GetAddress(), "err", err)
		}
		return err
	})
}

// checkJoin refuses a node that cannot be a member.
func checkJoin(req *peerpb.JoinRequest, state State) error {
	node := req.Node
	if !member.ValidNodeID(node.GetId()) || node.Incarnation == "" {
		return fmt.Errorf("node id %q is not valid", node.GetId())
	}
	if _, _, err := net.SplitHostPort(node.Address); err != nil {
		return fmt.Errorf("address %q: must be host:port", node.Address)
	}
	if own := state.ClusterID(); req.Cluster != "" && own != "" && req.Cluster != own {
		return fmt.Errorf("node is of cluster %s, this is %s", req.Cluster, own)
	}
	if state.Members().Get(node.Id).State == roster.Removed {
		return errors.New(roster.Refusal(node.Id))
	}
	if level := state.FeatureLevel(); req.Level < level {
		return fmt.Errorf("the cluster uses feature level %d, which this node does not know: upgrade it", level)
	}
	return nil
}

// admit takes a node into the configuration, or notes its new address.
func (l *leader) admit(ctx context.Context, req *peerpb.JoinRequest) error {
	if err := checkJoin(req, l.State); err != nil {
		return err
	}
	node, servers := req.Node, l.Local.Servers()
	id, address := member.ServerID(node.Id, node.Incarnation), raft.ServerAddress(node.Address)
	known, isMember := member.Find(servers, id)
	if isMember && known.Address == address {
		return nil
	}
	// Whoever answers there must be the very node that asks: a node with a mistyped
	// address must not push the right one out.
	if err := l.probe(ctx, address, id); err != nil {
		return fmt.Errorf("node cannot be reached under its address: %w", err)
	}
	if isMember {
		if err := checkMoved(ctx, l, known, node); err != nil {
			return err
		}
		if err := l.vacate(address); err != nil {
			return err
		}
	}
	for _, s := range l.Local.Servers() {
		if s.ID == id || member.NodeOf(s.ID) != node.Id && s.Address != address {
			continue
		}
		if err := l.dropReplaced(ctx, s, address); err != nil {
			return err
		}
	}
	return l.enrol(ctx, node, isMember && known.Suffrage == raft.Voter)
}

// enrol records a node and puts it into the configuration. It neither gives nor takes a vote,
// and a demoted member stays demoted even with a new data directory.
func (l *leader) enrol(ctx context.Context, node *peerpb.Member, votes bool) error {
	l.Log.Info("taking node in", "id", node.Id, "incarnation", node.Incarnation, "address", node.Address)
	r, state := l.State.Members().Get(node.Id), roster.Learner
	r.Incarnation, r.Address = node.Incarnation, node.Address
	if votes {
		state = roster.Voter
	}
	if r.State != roster.Demoted {
		r.State = state
	}
	if err := l.write(ctx, r); err != nil {
		return err
	}
	r.State = state
	return l.configure(r)
}

// healOwnAddress notes this node's own address in the configuration if it changed.
func (l *leader) healOwnAddress() {
	me, known := member.Find(l.Local.Servers(), l.Local.ID())
	if !known || string(me.Address) == l.Local.Address {
		return
	}
	me.Address = raft.ServerAddress(l.Local.Address)
	err := l.vacate(me.Address)
	if err == nil {
		err = l.readdress(me)
	}
	if err != nil {
		l.Log.Warn("own address was not changed", "address", l.Local.Address, "err", err)
	}
}

// dropReplaced removes a server that a newcomer replaces: the same id with the
// incarnation of a disk that is gone, or another id at the address where the newcomer
// has just answered. If the old one still runs elsewhere the newcomer is refused.
func (l *leader) dropReplaced(ctx context.Context, old raft.Server, address raft.ServerAddress) error {
	if old.Address != address && l.probe(ctx, old.Address, old.ID) == nil {
		return fmt.Errorf("node id %s is in use at %s", member.NodeOf(old.ID), old.Address)
	}
	l.Log.Warn("removing a node that was replaced", "server", old.ID, "address", old.Address)
	id, incarnation := member.Split(old.ID)
	return l.configure(roster.Record{ID: id, Incarnation: incarnation, State: roster.Absent})
}

// probe tells whether a server answers at an address.
func (l *leader) probe(ctx context.Context, address raft.ServerAddress, id raft.ServerID) error {
	c, err := l.Mux.Dial(ctx, mux.RPC, string(address), member.IdentityOf(id))
	if err != nil {
		return err
	}
	return c.Close()
}
