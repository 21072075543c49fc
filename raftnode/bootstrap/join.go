package bootstrap

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// askToJoin asks to be taken into the cluster of one of the answers.
func (b *Bootstrap) askToJoin(ctx context.Context, answers []*peerpb.HelloResponse) {
	for _, a := range answers {
		if a.Empty && len(a.Members) == 0 {
			continue
		}
		address := a.Node.Address
		if a.Leader.GetAddress() != "" {
			address = a.Leader.Address
		}
		if b.join(ctx, address) {
			return
		}
	}
}

// joinTimeout bounds one attempt to join: two changes of the configuration.
const joinTimeout = 5 * time.Second

// join asks the node at an address, and then the leader that it names; true once the
// leader has taken this node in under its present address.
func (b *Bootstrap) join(ctx context.Context, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	for range 2 {
		client, err := b.opts.Peers.Client(address)
		if err != nil {
			return false
		}
		req := &peerpb.JoinRequest{Node: b.self(), Cluster: b.opts.Identity.Cluster(), Level: codec.Level}
		resp, err := client.Join(ctx, req)
		switch {
		case err != nil:
			b.noteRefusal(err.Error())
			b.obstacles.set(address, explain(err))
			if strings.Contains(err.Error(), " is of cluster ") {
				b.opts.Warn("a known address leads to another cluster: run rollcall doctor", "address", address)
			}
			b.opts.Log.Debug("join call failed", "address", address, "err", err)
			return false
		case resp.Refusal != "":
			b.noteRefusal(resp.Refusal)
			b.obstacles.set(address, "does not take this node in: "+resp.Refusal)
			b.opts.Warn("the leader does not take this node in", "reason", resp.Refusal)
			return false
		}
		b.obstacles.set(address, "")
		switch {
		case !resp.NotLeader:
			b.obstacles.clear()
			b.removed.Store(false)
			return true
		case resp.Leader.GetAddress() == "" || resp.Leader.Address == address:
			return false
		}
		address = resp.Leader.Address
	}
	return false
}

// Removed tells whether the cluster has refused this node as removed and not taken it back.
func (b *Bootstrap) Removed() bool { return b.removed.Load() }

// noteRefusal looks for this node's removal in a refusal. gRPC hands on only the text of a
// failed handshake.
func (b *Bootstrap) noteRefusal(text string) {
	if refusal := roster.Refusal(b.opts.Local.Node); strings.Contains(text, refusal) {
		b.removed.Store(true)
		b.opts.Warn(refusal)
	}
}

// advertisePause is the pause between two attempts to announce this node.
const advertisePause = 500 * time.Millisecond

// Advertise announces this node to the leader after its start, and again whenever it has lost
// the leader, until ctx ends. So a changed address heals, a removed node learns of its removal,
// and one that was allowed back or cleaned up returns.
func (b *Bootstrap) Advertise(ctx context.Context) {
	join := func(address string) bool { return b.join(ctx, address) }
	for noted := false; ; {
		switch v := b.opts.Observer.Load(); {
		case v.Self: // the leader looks after its own address
			b.removed.Store(false)
		case v.ID == "":
			noted = slices.ContainsFunc(knownAddresses(b), join)
		case !noted || b.Removed():
			noted = join(v.Address)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(advertisePause):
		}
	}
}

// knownAddresses are the others' addresses by the join list and by the configuration.
func knownAddresses(b *Bootstrap) []string {
	addresses := b.joinList()
	for _, s := range b.opts.Local.Others() {
		if !slices.Contains(addresses, string(s.Address)) {
			addresses = append(addresses, string(s.Address))
		}
	}
	return addresses
}
