package succession

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/raftnode/mux"
)

const (
	// callerMemory is for how long a caller counts. A running member dials at least every 2.6 s.
	callerMemory = 10 * time.Second
	maxCallers   = 16
)

// callers are the members of replaced clusters, with the time of their last call.
type callers struct {
	mu   sync.Mutex
	last map[string]time.Time
}

// Greeted notes a peer that has proved itself. A node that is on trial or halted calls nobody old: its
// callers may hold the only current data.
func (g *Guard) Greeted(peer mux.Identity) {
	old := !g.OnTrial() && g.Halted() == nil && replaces(g.opts.Identity.Cluster(), peer.Cluster)
	c := &g.callers
	c.mu.Lock()
	defer c.mu.Unlock()
	if !old {
		delete(c.last, peer.Node) // it has been emptied, and must not be again
		return
	}
	if c.last == nil {
		c.last = make(map[string]time.Time)
	}
	if c.forgetSilent(); len(c.last) < maxCallers {
		c.last[peer.Node] = time.Now()
	}
}

// OldMembers are the sorted ids of the nodes that still run with the data of a cluster that this one replaced.
func (g *Guard) OldMembers() []string {
	c := &g.callers
	c.mu.Lock()
	defer c.mu.Unlock()
	c.forgetSilent()
	return slices.Sorted(maps.Keys(c.last))
}

func (c *callers) forgetSilent() {
	maps.DeleteFunc(c.last, func(_ string, at time.Time) bool { return time.Since(at) > callerMemory })
}
