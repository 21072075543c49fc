package bootstrap

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/identity"
	"github.com/rollcall-io/rollcall/raftnode/leaderview"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/store"
	"github.com/rollcall-io/rollcall/raftnode/transport"
)

// Options make a Bootstrap. All but Listens and Callers are needed.
type Options struct {
	Local    *member.Local
	Observer *leaderview.Observer
	Peers    *transport.Peers
	Store    *store.Store
	Identity *identity.Keeper
	// Expect is the number of nodes that form a new cluster, Join where they are; the own
	// address may be among them. Clustered tells whether there are others at all.
	Expect    int
	Join      []string
	Clustered bool
	// Listens tells that the peer port is open; Callers are told who dials it.
	Listens bool
	Callers *Callers
	// Write makes the first entry of a new cluster's log.
	Write func(raft.Configuration) error
	Log   hclog.Logger
	// Warn logs a line that repeats itself.
	Warn func(message string, args ...any)
}

// Bootstrap brings a node into a cluster. Its methods are safe for concurrent use.
type Bootstrap struct {
	opts    Options
	process string      // see peerpb.HelloResponse
	decided atomic.Bool // the node has state, or is about to make some
	removed atomic.Bool // see Removed
	reached discovered

	obstacles obstacles
}

// New makes a Bootstrap. The error is one of the store.
func New(opts Options) (*Bootstrap, error) {
	b := &Bootstrap{opts: opts, process: identity.NewIncarnation()}
	has, err := opts.Store.HasState()
	if err != nil {
		return nil, err
	}
	open, err := b.pristineNeedsOthers()
	if err != nil {
		return nil, err
	}
	b.decided.Store(has && !open)
	return b, nil
}

// Decided tells whether the node has state, or is about to make some.
func (b *Bootstrap) Decided() bool { return b.decided.Load() }

// Decide notes that the node runs Raft from now on.
func (b *Bootstrap) Decide() { b.decided.Store(true) }

// Form decides how this node comes to run Raft, and returns when it may. A node that
// has Raft state goes on with it, unless that is a first configuration that was never
// used; see resolvePristine. One without waits until it finds itself in the
// configuration of a node that has state, having asked to be taken in; or until all
// nodes that are to form the cluster have nothing and have reached the same nodes, and
// then exactly one of them, the first by id, makes the configuration. So no two nodes
// can form two. None is formed after a member of an existing cluster has dialed one of
// them, and a node that would form one alone waits for that; see FoundingWait.
func (b *Bootstrap) Form(ctx context.Context) error {
	has, err := b.opts.Store.HasState()
	if err != nil {
		return err
	}
	if has {
		c, only, err := b.opts.Store.Pristine()
		if err != nil || !only {
			return err
		}
		if holds, err := b.resolvePristine(ctx, c); err != nil || holds {
			return err
		}
	}
	if !b.opts.Clustered && !b.opts.Listens {
		return b.bootstrap([]*peerpb.Member{b.self()})
	}
	b.opts.Log.Info("no state yet, looking for the cluster", "join", b.opts.Join, "expect", b.opts.Expect)
	if named := 1 + len(b.joinList()); named < b.opts.Expect {
		b.opts.Log.Warn("the join list names too few nodes to make a new cluster", "named", named, "expect", b.opts.Expect)
	}
	// The wait is the sum of the sleeps, not the clock: a process that is paused hears nobody.
	for listened := time.Duration(0); ; {
		answers, complete := b.probePeers(ctx)
		if err := ctx.Err(); err != nil {
			return err
		}
		switch {
		case b.memberIn(answers):
			return nil
		case anyCluster(answers):
			b.askToJoin(ctx, answers)
		case len(b.opts.Callers.all()) > 0:
			b.opts.Warn("not forming a cluster", "reason", b.Awaited())
		case complete && b.mayBootstrap(answers) && (len(answers) > 0 || listened >= FoundingWait):
			return b.bootstrap(b.reached.get())
		}
		sleep := helloPause + rand.N(helloPause)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(sleep):
			listened += sleep
		}
	}
}

// memberIn tells whether one of the answers has this very incarnation as a member.
func (b *Bootstrap) memberIn(answers []*peerpb.HelloResponse) bool {
	for _, a := range answers {
		for _, m := range a.Members {
			if m.Id == b.opts.Local.Node && m.Incarnation == b.opts.Local.Incarnation {
				return true
			}
		}
	}
	return false
}

// anyCluster tells whether one of the answers comes from a cluster that exists.
func anyCluster(answers []*peerpb.HelloResponse) bool {
	return slices.ContainsFunc(answers, func(a *peerpb.HelloResponse) bool { return !a.Empty || len(a.Members) > 0 })
}

// mayBootstrap tells whether this node is the one that forms the cluster now: all
// nodes of the view are empty, expect their number and have reached the same nodes.
func (b *Bootstrap) mayBootstrap(answers []*peerpb.HelloResponse) bool {
	view := b.reached.get()
	if b.knownCluster() != "" || len(view) != b.expect() || len(answers) != len(view)-1 {
		if len(view) > b.expect() {
			b.opts.Warn("more nodes than expected, not forming a cluster", "reached", len(view), "expect", b.opts.Expect)
		}
		return false
	}
	for _, a := range answers {
		if !a.Empty || a.Cluster != "" || int(a.Expect) != b.opts.Expect || !sameNodes(a.View, view) {
			return false
		}
	}
	return view[0].Id == b.opts.Local.Node
}

// knownCluster is the id of this node's cluster or, without one, of a cluster that dials it.
func (b *Bootstrap) knownCluster() string {
	own, callers := b.opts.Identity.Cluster(), b.opts.Callers.all()
	if own == "" && len(callers) > 0 {
		return callers[0].Cluster
	}
	return own
}

func sameNodes(a, b []*peerpb.Member) bool {
	return slices.EqualFunc(a, b, func(x, y *peerpb.Member) bool {
		return x.GetId() == y.GetId() && x.GetIncarnation() == y.GetIncarnation()
	})
}

// bootstrap writes the first configuration.
func (b *Bootstrap) bootstrap(members []*peerpb.Member) error {
	var c raft.Configuration
	for _, m := range members {
		c.Servers = append(c.Servers, raft.Server{
			ID: member.ServerID(m.Id, m.Incarnation), Address: raft.ServerAddress(m.Address), Suffrage: raft.Voter,
		})
	}
	b.opts.Log.Info("forming a new cluster", "members", c.Servers)
	b.decided.Store(true)
	return b.opts.Write(c)
}

// Hello answers a node that looks for its cluster.
func (b *Bootstrap) Hello() *peerpb.HelloResponse {
	resp := &peerpb.HelloResponse{
		Node: b.self(), Cluster: b.knownCluster(), Empty: !b.decided.Load() || b.HasNoState(),
		Expect: uint32(b.opts.Expect), View: b.reached.get(), Leader: b.opts.Observer.Load().Hint(),
		Process: b.process,
	}
	for _, server := range b.opts.Local.Servers() {
		node, incarnation := member.Split(server.ID)
		resp.Members = append(resp.Members, &peerpb.Member{
			Id: node, Incarnation: incarnation, Address: string(server.Address), Voter: server.Suffrage == raft.Voter,
		})
	}
	return resp
}
