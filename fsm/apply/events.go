package apply

import (
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
	"github.com/rollcall-io/rollcall/registry/notify"
)

// record notes a visible change of an instance for the entry's event.
func (t *Tx) record(e *edit, before, after *registry.Instance) {
	if !t.wanted {
		return
	}
	e.changes = append(e.changes, notify.InstanceEvent{Reason: reasonOf(t.kind, t.lost, before, after), Before: before, After: after})
}

// reasonOf follows from the kind of command and what it did. lost tells that the command
// ends sessions whose node was lost.
func reasonOf(kind command.Kind, lost bool, before, after *registry.Instance) notify.Reason {
	switch {
	case after == nil && lost:
		return notify.ReasonLost
	case after == nil && kind == command.KindEvictBatch:
		return notify.ReasonExpired
	case after == nil:
		return notify.ReasonDeregistered
	case before == nil:
		return notify.ReasonRegistered
	case onlyHealth(before, after) && after.Healthy:
		return notify.ReasonRecovered
	case onlyHealth(before, after):
		return notify.ReasonUnhealthy
	case kind == command.KindPatch || kind == command.KindMetadataBatch:
		return notify.ReasonEdited
	}
	return notify.ReasonUpdated
}

// onlyHealth tells whether health is all that differs.
func onlyHealth(before, after *registry.Instance) bool {
	if before.Healthy == after.Healthy {
		return false
	}
	spec := before.Spec
	spec.Healthy = after.Healthy
	return spec.Equal(after.Spec)
}

// emit makes an event of what the entry changed of a service.
func (t *Tx) emit(e *edit) {
	edited := e.edited
	e.edited = false
	if !t.wanted || len(e.changes) == 0 && !edited {
		return
	}
	t.events = append(t.events, notify.ServiceEvent{
		Service: e.key, Index: t.index, Changes: e.changes, Edited: edited, Deleted: e.draft == nil,
	})
	e.changes = nil
}

func (t *Tx) granted(key registry.ServiceKey, in *registry.Instance) {
	t.told.LeaseGranted(state.LeaseOf(key, in))
}

func (t *Tx) flipped(in *registry.Instance) {
	t.told.LeaseFlipped(in.LeaseRef(), in.Healthy)
}

func (t *Tx) released(in *registry.Instance) {
	t.told.LeaseReleased(in.LeaseRef())
}
