package waiting

import (
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// servedElsewhere is refuted if an instance that was taken out of its service still gets calls.
func (w *Wait) servedElsewhere() waits.Part {
	if !w.Request.Removes() {
		return waits.Proved()
	}
	for _, key := range w.Request.Services {
		if a, found := w.registeredTwice(key); found {
			return waits.Refuted(w.nameOf(key, a) + apiv1.RegisteredTwice).As(apiv1.FailureRegisteredTwice)
		}
		if a, found := w.bridgedCopy(key); found {
			return waits.Refuted(w.nameOf(key, a) + apiv1.BridgedCopy).As(apiv1.FailureBridgedCopy)
		}
	}
	return waits.Proved()
}

func (w *Wait) nameOf(key registry.ServiceKey, a registry.Address) string {
	if w.selected && !w.Call.MayRead(key) {
		return "a provider"
	}
	return hostPort(a) + " of " + topology.Label(key)
}

func instancesOf(s *registry.Service) []*registry.Instance {
	if s == nil {
		return nil
	}
	return s.Instances()
}

// processesIn is what the wait is about in some of its services.
func (w *Wait) processesIn(keys ...registry.ServiceKey) waits.Processes {
	found := waits.Processes{}
	for _, key := range keys {
		maps.Copy(found, w.Request.ProcessesIn(key, instancesOf(w.State.Service(key)), w.history(key)))
	}
	return found
}

// registeredTwice finds a process that the consumers of a service, or of a borrower, get from another site than the service's.
func (w *Wait) registeredTwice(key registry.ServiceKey) (registry.Address, bool) {
	var foreign []*registry.Instance
	for _, asked := range append(slices.Collect(w.Fallbacks().Borrowers(key)), key) {
		service := w.State.Service(asked)
		if w.crossed && asked != key { // also while it borrows, since an own instance returns with its next heartbeat
			foreign = append(foreign, instancesOf(service)...)
		}
		source, borrows := service.Source()
		if borrows && source.Namespace != key.Namespace && (w.crossed || w.Links.IsMirror(source.Namespace)) {
			foreign = append(foreign, instancesOf(service.Served())...)
		}
	}
	if len(foreign) == 0 {
		return registry.Address{}, false
	}
	processes := w.processesIn(key)
	for _, in := range foreign {
		if consumers.Listed(in) && processes.Has(key, in.Address) {
			return in.Address, true
		}
	}
	return registry.Address{}, false
}
