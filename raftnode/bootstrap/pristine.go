package bootstrap

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// pristineDecision is what becomes of a state that is nothing but the first configuration
// of a cluster, written here and never used: this node died right after.
type pristineDecision int

const (
	pristineWaits   pristineDecision = iota // not enough is known yet
	pristineHolds                           // go on with it
	pristineForgets                         // be as empty as the others
)

// resolvePristine asks the others about such a state until it knows what becomes of it.
// true means that Raft may run with it, false that the node is empty now.
func (b *Bootstrap) resolvePristine(ctx context.Context, c raft.Configuration) (bool, error) {
	b.opts.Log.Info("state holds nothing but the cluster's first configuration, asking the others", "members", c.Servers)
	for {
		answers, complete := b.probePeers(ctx)
		if err := ctx.Err(); err != nil {
			return false, err
		}
		switch b.decidePristine(c, answers, complete) {
		case pristineHolds:
			return true, nil
		case pristineForgets:
			b.opts.Log.Warn("forgetting a first configuration that no longer has its members", "members", c.Servers)
			return false, b.opts.Store.ForgetPristine()
		}
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-time.After(helloPause + rand.N(helloPause)):
		}
	}
}

// decidePristine decides. The configuration holds while the very nodes that it names, not
// others under their names, are a majority, or while one of the others counts on it. It
// is dropped when there is another cluster, since nobody but this node ever had it; and
// when all others are there and empty, which would wait for each other for ever.
func (b *Bootstrap) decidePristine(c raft.Configuration, answers []*peerpb.HelloResponse, complete bool) pristineDecision {
	_, named := member.Find(c.Servers, b.opts.Local.ID())
	reached, counted := 0, false
	if named {
		reached = 1
	}
	for _, a := range answers {
		if len(a.Members) > 0 {
			return pristineForgets
		}
		counted = counted || !a.Empty
		if _, named := member.Find(c.Servers, member.ServerID(a.Node.Id, a.Node.Incarnation)); named {
			reached++
		}
	}
	switch {
	case named && (counted || 2*reached > len(c.Servers)):
		return pristineHolds
	case complete && !counted:
		return pristineForgets
	}
	return pristineWaits
}

// pristineNeedsOthers tells whether the state must be talked about before Raft runs.
func (b *Bootstrap) pristineNeedsOthers() (bool, error) {
	c, only, err := b.opts.Store.Pristine()
	if err != nil || !only {
		return false, err
	}
	if !b.opts.Clustered {
		return len(c.Servers) == 0, nil // a term without a configuration would never elect anybody
	}
	return b.decidePristine(c, nil, false) != pristineHolds, nil
}

// HasNoState tells whether Raft runs and has never heard anything: the node found itself in a
// configuration whose maker has not been elected yet. If its maker lost its disk before,
// nobody else has that configuration, and this node is as good as empty.
func (b *Bootstrap) HasNoState() bool {
	r := b.opts.Local.Raft()
	return r != nil && r.LastIndex() == 0 && r.CurrentTerm() == 0
}

// LookAround goes on looking around while the node is blank, so that others see whom it
// has reached and can form a cluster with it.
func (b *Bootstrap) LookAround(ctx context.Context) {
	for b.HasNoState() {
		select {
		case <-ctx.Done():
			return
		case <-time.After(helloPause + rand.N(helloPause)):
		}
		if b.HasNoState() {
			b.probePeers(ctx)
		}
	}
}
