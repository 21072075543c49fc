package conn

import (
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Present is the service of a key; one that does not exist is empty, with a stamp that is
// not below the last one that it had, nor below clusterStamp.
func (t *Table) Present(key registry.ServiceKey) *registry.Service {
	state := t.opts.State
	if s := state.Service(key).Served(); s != nil {
		return s
	}
	stamp := max(state.DeletedStamp(), clusterStamp(state))
	if s := state.Service(key).Served(); s != nil { // created meanwhile, so its stamp may be lower
		return s
	}
	return &registry.Service{Key: key, Stamp: stamp}
}

// clusterStamp is just before the earliest time at which a member entered its present state. That is after the lists that
// clients may have from a lost cluster and before any service yet to be created, and ordinary writes do not change it.
func clusterStamp(state State) int64 {
	oldest := state.LastTime()
	for _, m := range state.Members() {
		oldest = min(oldest, m.Since)
	}
	return oldest - 1
}
