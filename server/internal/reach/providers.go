package reach

import (
	"slices"
	"sync"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
)

// providers are the HTTP clients that have an instance. Finding them takes a walk of all instances, so the waits share
// the result until the next release, a second later at most.
type providers struct {
	mu  sync.Mutex
	all map[consumers.Process][]string // with their applications, "" for none
}

// has reports whether an instance may belong to a consumer's process.
func (ps *providers) has(id *consumers.Identity, state topology.State) bool {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.all == nil {
		ps.find(state)
	}
	own := topology.Reported(id.App)
	return slices.ContainsFunc(ps.all[id.Process()], func(app string) bool { return app == own || app == "" || own == "" })
}

// find needs mu.
func (ps *providers) find(state topology.State) {
	ps.all = map[consumers.Process][]string{}
	for _, s := range topology.NewView(state, nil).LocalServices("") {
		for _, in := range s.Instances() {
			if in.Session != "" {
				continue
			}
			for _, owner := range consumers.ProcessesOf(in) {
				ps.all[owner] = append(ps.all[owner], topology.Reported(in.App))
			}
		}
	}
}

func (ps *providers) release() {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.all = nil
}
