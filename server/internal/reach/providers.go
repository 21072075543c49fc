package reach

import (
	"sync"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
)

// providers are the HTTP clients that have an instance. Finding them takes a walk of all instances, so the waits share
// the result until the next release, a second later at most.
type providers struct {
	mu  sync.Mutex
	all map[consumers.Process]bool
}

func (ps *providers) has(p consumers.Process, state topology.State) bool {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.all != nil {
		return ps.all[p]
	}
	ps.all = map[consumers.Process]bool{}
	for _, s := range topology.NewView(state, nil).Services("") {
		for _, in := range s.Instances() {
			if in.Session != "" {
				continue
			}
			for _, owner := range consumers.ProcessesOf(in) {
				ps.all[owner] = true
			}
		}
	}
	return ps.all[p]
}

func (ps *providers) release() {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.all = nil
}
