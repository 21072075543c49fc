package membership

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// moveSilence is how long a member must have been silent before it may leave an address that
// neither answers nor refuses connections. The process there may only be paused.
const moveSilence = 10 * time.Second

// checkMoved refuses the new address of a member while another process runs for it at the old
// one. The old address may also be a second name of the process that asks.
func checkMoved(ctx context.Context, l *leader, known raft.Server, node *peerpb.Member) error {
	if known.ID == l.Local.ID() {
		return member.Duplicate(node.Id, l.Local.Address)
	}
	if known.Address == nowhere(known.ID) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, progressTimeout)
	defer cancel()
	if errors.Is(l.probe(ctx, known.Address, known.ID), syscall.ECONNREFUSED) {
		return nil
	}
	var old *peerpb.HelloResponse
	client, err := l.Peers.Connected(ctx, string(known.Address))
	if err == nil {
		old, err = client.Hello(ctx, &peerpb.HelloRequest{})
	}
	if _, heard := l.LastProgress(node.Id); err != nil && time.Since(heard) < moveSilence {
		return fmt.Errorf("node %s may still run at %s: waiting for %s of silence", node.Id, known.Address, moveSilence)
	}
	if err == nil && member.IDOf(old.Node) == known.ID && old.Node.Address != node.Address {
		return member.Duplicate(node.Id, string(known.Address))
	}
	return nil
}

// nowhere is the address of a member until it tells its new one. It has no port, so no other node can respond in its name.
func nowhere(id raft.ServerID) raft.ServerAddress {
	return raft.ServerAddress("unknown-" + member.NodeOf(id))
}

// vacate frees an address to which a member has moved, because Raft gives no address to two servers. The member that had
// it has probably moved too, and must keep its vote.
func (l *leader) vacate(address raft.ServerAddress) error {
	id, taken := l.Local.At(address)
	if !taken {
		return nil
	}
	l.Log.Warn("another member has taken this member's address; waiting for its new one", "id", member.NodeOf(id), "address", address)
	return l.readdress(raft.Server{ID: id, Address: nowhere(id)})
}

// readdress changes only the address of a server: AddNonvoter leaves a voter its vote.
func (l *leader) readdress(s raft.Server) error {
	return l.raft.AddNonvoter(s.ID, s.Address, 0, configTimeout).Error()
}
