package session

import (
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/registry/liveness"
)

const (
	// listValid is how old a list of silent nodes may be at a take-over.
	listValid = 10 * time.Second
	// listGrowth bounds how much a list's ages grow until the take-over: for longer this node
	// may have been cut off, and others been renewed.
	listGrowth = 4 * time.Second
)

// start names one start of a node.
type start struct {
	node  string
	epoch uint64
}

// silence is for how long a start has been silent when a leader takes it over, and how much of
// that passed under leaders that had taken it over silent.
type silence struct{ age, graceUsed time.Duration }

// notes are the newest list of silent nodes that a leader told this node.
type notes struct {
	mu   sync.Mutex
	term uint64
	at   time.Duration
	list []liveness.SilentNode
}

// set replaces the list by that of a term's leader, as of now on the clock; one of an
// earlier term changes nothing.
func (n *notes) set(term uint64, list []liveness.SilentNode, now time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if term >= n.term {
		n.term, n.at, n.list = term, now, list
	}
}

// restored is what a new leader knows as its term begins at time now on the clock.
func (n *notes) restored(term uint64, now time.Duration) map[start]silence {
	n.mu.Lock()
	defer n.mu.Unlock()
	since := now - n.at
	if n.term >= term || since > listValid {
		return nil
	}
	known := make(map[start]silence, len(n.list))
	for _, s := range n.list {
		known[start{s.Node, s.Epoch}] = silence{age: s.Age + min(since, listGrowth), graceUsed: min(s.GraceUsed, s.Age)}
	}
	return known
}
