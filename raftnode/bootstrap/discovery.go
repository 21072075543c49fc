package bootstrap

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

const (
	helloTimeout = time.Second
	helloPause   = 150 * time.Millisecond
)

// discovered is what a node knows before Raft runs: whom it has reached.
type discovered struct {
	mu   sync.Mutex
	last round
}

// round is the outcome of one call of probePeers.
type round struct {
	view    []*peerpb.Member // sorted by id, this node included
	answers []*peerpb.HelloResponse
	silent  []string // addresses
	// misplaced names a node that responds at one address of the join list and advertises another, if there is one.
	misplaced string
}

func (f *discovered) set(r round) {
	f.mu.Lock()
	f.last = r
	f.mu.Unlock()
}

func (f *discovered) round() round {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.last
}

func (f *discovered) get() []*peerpb.Member { return f.round().view }

// self is this node as others see it.
func (b *Bootstrap) self() *peerpb.Member {
	return &peerpb.Member{Id: b.opts.Local.Node, Incarnation: b.opts.Local.Incarnation, Address: b.opts.Local.Address}
}

// probePeers asks every node of the join list and every caller what it knows, all at once, and
// notes who was reached. complete tells whether all answered, and under different ids.
func (b *Bootstrap) probePeers(ctx context.Context) (answers []*peerpb.HelloResponse, complete bool) {
	others := b.joinList()
	for _, c := range b.opts.Callers.all() {
		if c.address != "" && !slices.Contains(others, c.address) {
			others = append(others, c.address)
		}
	}
	all := make([]*peerpb.HelloResponse, len(others))
	var group sync.WaitGroup
	for i, address := range others {
		group.Go(func() { all[i] = b.probe(ctx, address) })
	}
	group.Wait()
	complete = true
	view := []*peerpb.Member{b.self()}
	var silent []string
	misplaced := ""
	for i, a := range all {
		if advertised := a.GetNode().GetAddress(); advertised != others[i] && slices.Contains(b.opts.Join, advertised) {
			misplaced = "the node at " + others[i] + " advertises " + advertised
		}
		switch {
		case a == nil:
			complete, silent = false, append(silent, others[i])
			continue
		case a.Node.Id == b.opts.Local.Node && a.Node.Incarnation == b.opts.Local.Incarnation:
			continue // this node under another spelling of its address
		case slices.ContainsFunc(view, func(m *peerpb.Member) bool { return m.Id == a.Node.Id && m.Incarnation != a.Node.Incarnation }):
			b.opts.Warn("two nodes have one id", "id", a.Node.Id, "address", a.Node.Address)
			b.obstacles.set(others[i], "has the id "+a.Node.Id+", as another node has: check --node-id")
			complete = false
			continue
		case slices.ContainsFunc(view, func(m *peerpb.Member) bool { return m.Id == a.Node.Id }):
			continue
		}
		view = append(view, a.Node)
		answers = append(answers, a)
	}
	slices.SortFunc(view, func(a, b *peerpb.Member) int { return strings.Compare(a.Id, b.Id) })
	b.reached.set(round{view, answers, silent, misplaced})
	b.opts.Callers.forgetEmptied(answers)
	return answers, complete
}

// joinList are the addresses of the others.
func (b *Bootstrap) joinList() []string {
	var others []string
	for _, a := range b.opts.Join {
		if a != b.opts.Local.Address && !slices.Contains(others, a) {
			others = append(others, a)
		}
	}
	return others
}

func hello(ctx context.Context, b *Bootstrap, address string) (*peerpb.HelloResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, helloTimeout)
	defer cancel()
	client, err := b.opts.Peers.Client(address)
	if err != nil {
		return nil, err
	}
	return client.Hello(ctx, &peerpb.HelloRequest{Node: b.self()})
}

// probe asks one node; nil when it does not answer sensibly.
func (b *Bootstrap) probe(ctx context.Context, address string) *peerpb.HelloResponse {
	resp, err := hello(ctx, b, address)
	if err != nil {
		b.noteRefusal(err.Error())
		b.obstacles.set(address, explain(err))
		b.opts.Warn("node of the join list does not answer", "address", address, "err", err)
		return nil
	}
	if !anyCluster([]*peerpb.HelloResponse{resp}) { // else the request to join tells
		b.obstacles.set(address, "")
	}
	if !member.ValidNodeID(resp.Node.GetId()) || resp.Node.Incarnation == "" || resp.Node.Address == "" {
		return nil
	}
	return resp
}

// FallbackAddrs are the addresses of the join list that the configuration does not know. When
// all nodes have moved at once none finds another under the addresses on disk, and no
// leader is there to change them; the join list knows better. There are none, and no
// needless dials, while the list says what the configuration says.
func (b *Bootstrap) FallbackAddrs() []string {
	var moved []string
	for _, address := range b.joinList() {
		if _, known := b.opts.Local.At(raft.ServerAddress(address)); !known {
			moved = append(moved, address)
		}
	}
	return moved
}
