package raftnode

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/hashicorp/raft"
	grpcpeer "google.golang.org/grpc/peer"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/identity"
	"github.com/rollcall-io/rollcall/raftnode/internal/hints"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/membership"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

// listen opens the peer port; nil when there is nothing to guard it with.
func (o *Options) listen() (net.Listener, error) {
	if !o.open() {
		return nil, nil
	}
	l, err := o.Listen(o.PeerAddr)
	if err != nil {
		return nil, fmt.Errorf("open peer port: %w (--peer-addr chooses another)", err)
	}
	return l, nil
}

// withPort puts the real port into an address that asked for any.
func withPort(address string, real net.Addr) string {
	host, port, err := net.SplitHostPort(address)
	if err != nil || port != "0" {
		return address
	}
	_, port, err = net.SplitHostPort(real.String())
	if err != nil {
		return address
	}
	return net.JoinHostPort(host, port)
}

// doorkeeper decides who may speak to this node on the peer port.
type doorkeeper struct {
	local    *member.Local
	identity *identity.Keeper
	removed  membership.Door
}

func doorOf(n *Node) membership.Door { return membership.Door{Local: n.local, Members: n.fsm.Members} }

// self is how this node names itself to peers.
func (d doorkeeper) self() mux.Identity {
	return mux.Identity{Node: d.local.Node, Incarnation: d.local.Incarnation, Cluster: d.identity.Cluster()}
}

// admits judges an incoming connection of a peer that proved itself. Raft must have
// been meant for this incarnation: what was promised under another is not ours.
func (d doorkeeper) admits(kind mux.Kind, peer, target mux.Identity) error {
	if err := d.removed.Admit(kind, peer); err != nil {
		return err
	}
	if kind == mux.Raft {
		if d.local.Raft() == nil {
			return errors.New("node does not run raft yet")
		}
		if target.Node == "" || target.Incarnation == "" {
			return errors.New("raft connection names no target")
		}
	}
	return mux.Mismatch(target, d.self())
}

// noteCaller takes the source of a call as a hint, if the configuration has that node at the address that it names.
// So a new node with a mistyped address is still refused, and cannot displace the member there. from may be nil.
func (n *Node) noteCaller(ctx context.Context, from *peerpb.Member) {
	id, configured := n.local.At(raft.ServerAddress(from.GetAddress()))
	source, known := grpcpeer.FromContext(ctx)
	if configured && known && member.NodeOf(id) == from.GetId() {
		n.hints.Called(from.Address, hints.Hint{Node: from.Id, Incarnation: from.Incarnation, IP: hints.IPOf(source.Addr)})
	}
}
