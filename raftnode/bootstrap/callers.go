package bootstrap

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

// maxCallers bounds the callers that are remembered. One is enough to prevent a second cluster.
const maxCallers = 16

// Callers are the members of existing clusters that have dialed this node. Every member keeps
// dialing the addresses in its configuration, with or without a leader, so an emptied node hears
// of its cluster although --join does not name it. The zero value is ready, and safe for concurrent use.
type Callers struct {
	mu     sync.Mutex
	byNode map[string]caller
}

type caller struct {
	mux.Identity
	address string // empty until it says
}

// Greeted notes a peer that has authenticated.
func (c *Callers) Greeted(peer mux.Identity) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if peer.Cluster == "" || c.byNode[peer.Node].Identity == peer || len(c.byNode) >= maxCallers {
		return
	}
	if c.byNode == nil {
		c.byNode = make(map[string]caller)
	}
	c.byNode[peer.Node] = caller{Identity: peer}
}

// Located notes the address of a caller. from may be nil.
func (c *Callers) Located(from *peerpb.Member) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if known, found := c.byNode[from.GetId()]; found && known.Incarnation == from.Incarnation {
		known.address = from.Address
		c.byNode[from.Id] = known
	}
}

// forgetEmptied drops the callers that have lost their data since, as when all nodes are emptied
// one after the other to begin anew.
func (c *Callers) forgetEmptied(answers []*peerpb.HelloResponse) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range answers {
		maps.DeleteFunc(c.byNode, func(_ string, old caller) bool {
			samePlace := old.Node == a.Node.Id || old.address == a.Node.Address
			return a.Empty && samePlace && old.Incarnation != a.Node.Incarnation
		})
	}
}

// all returns the callers in the order of their ids.
func (c *Callers) all() []caller {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.SortedFunc(maps.Values(c.byNode), func(a, b caller) int { return strings.Compare(a.Node, b.Node) })
}
