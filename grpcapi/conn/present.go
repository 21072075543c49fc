package conn

import (
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/roster"
)

// datedState is a State that shows how long its cluster has existed; fsm.Reader documents the methods.
type datedState interface {
	LastTime() int64
	Members() roster.Roster
}

// Present is the service of a key; one that does not exist is empty, with a stamp that is
// not below the last one that it had.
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

// clusterStamp dates an empty list from this cluster's time, so that clients take it in place of a lost cluster's list.
// It is below the stamp of any service yet to be created, and follows the oldest member's record, which ordinary writes do not change.
func clusterStamp(state State) int64 {
	dated, is := state.(datedState)
	if !is {
		return 0
	}
	oldest := dated.LastTime()
	for _, m := range dated.Members() {
		oldest = min(oldest, m.Since)
	}
	return oldest - 1
}
