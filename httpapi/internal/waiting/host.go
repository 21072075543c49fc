package waiting

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// Host is the drain of an address in all services of a scope, or its end.
type Host struct {
	// Namespace is "" for all.
	Namespace string
	Address   registry.Address
	Ended     bool
	// Visible reports whether a service is in the scope, and the caller may read it.
	Visible func(registry.ServiceKey) bool
	// Keys lists the instances and the drains that are at the address now.
	Keys func() []registry.InstanceKey

	services Services
}

func (h *Host) subject() apiv1.ServiceKey { return apiv1.ServiceKey{Namespace: h.Namespace} }

func (h *Host) missing(*Wait) string { return "" }

// aim includes the services that the address has lately left, since a consumer that is behind may still have it.
func (h *Host) aim(w *Wait) string {
	keys := h.Keys()
	since := w.Now().Add(-lately).UnixMilli()
	for _, e := range w.Events(timeline.Query{Namespace: h.Namespace, IP: h.Address.IP, Since: since, MayRead: h.Visible}) {
		if e.Kind.Removal() && (waits.Targets{h.Address}).Has(e.Address) {
			keys = append(keys, e.Address.In(e.Service))
		}
	}
	for _, key := range keys {
		h.services.Keys = append(h.services.Keys, key.Service)
	}
	slices.SortFunc(h.services.Keys, registry.ServiceKey.Compare)
	h.services.Keys = slices.Compact(h.services.Keys)
	if !h.Ended {
		h.services.Instances = waits.Targets{h.Address}
	}
	w.selected = true
	h.services.aim(w)
	return "No instance is at this address."
}

func (h *Host) across(w *Wait) []*apiv1.LinkWait { return h.services.across(w) }

func (h *Host) holds(w *Wait) (waits.Part, error) {
	if err := CatchUp(w.Call); err != nil {
		return waits.Part{}, err
	}
	if len(h.services.Keys) == 0 && !h.Ended {
		return unknownInstance("No instance that you may read is known at " + targetText(h.Address) + ": check its address."), nil
	}
	// A service may have registered at the address since the wait began.
	for _, key := range h.Keys() {
		in := w.State.Instance(key)
		switch {
		case in == nil:
		case !h.Ended && in.Enabled:
			return waits.Refuted(w.served(key)), nil
		case h.Ended && in.Override().Drained() && !in.Override().DrainedSeparately():
			return waits.Refuted("the host is drained again"), nil
		}
	}
	return h.services.stayedAway(w), nil
}
