package txn

import (
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// Observer is told what commands do, in their order. It must not block, nor call the Tx or
// change the state.
type Observer interface {
	// LeaseGranted, LeaseFlipped and LeaseReleased are those of a registry.LeaseObserver.
	LeaseGranted(l registry.Lease)
	LeaseFlipped(ref registry.LeaseRef, healthy bool)
	LeaseReleased(ref registry.LeaseRef)
	// SessionClosed, SessionLost and SessionDisplaced are those of a registry.SessionObserver.
	SessionClosed(id string)
	SessionLost(id string, key registry.InstanceKey)
	SessionDisplaced(id string, key registry.InstanceKey)
	// ServiceChanged reports a service that was published with a visible change, or is gone,
	// the index of its last change, and the least leeway of them all.
	ServiceChanged(key registry.ServiceKey, index uint64, leeway notify.Leeway)
	// InstanceFailed reports a usable instance that has turned unhealthy, expired or lost its connection. The times are
	// in milliseconds since 1970.
	InstanceFailed(key registry.InstanceKey, registered, now int64)
	// DigestChecked reports the leader's digest.
	DigestChecked(c command.DigestCheck)
	// WantsEvents tells whether anybody hears events; EventsApplied hands over those of a
	// batch, to keep.
	WantsEvents() bool
	EventsApplied(events []notify.ServiceEvent)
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
	case kind == command.KindPatch || kind == command.KindMetadataBatch || kind == command.KindStandingDrain || kind == command.KindOverrideExpire ||
		before.Override() != after.Override() || before.Edit() != after.Edit():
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
