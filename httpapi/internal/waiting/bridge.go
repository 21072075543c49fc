package waiting

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/timeline"
)

// restoredWithin is ample for a bridge to register a copy again that somebody else has removed.
const restoredWithin = time.Minute

const bridgeWarning = "A bridge connects this namespace with Nacos, and consumers in Nacos are not covered. " +
	"They get a change after about two of its rounds, and only after minutes if it has stopped."

func isCopy(in *registry.Instance) bool {
	source, _ := in.Registered().Metadata.Get(registry.KeyMirror)
	return source != "" && in.Ephemeral // a link's copy of one is persistent, and a matter for its source
}

// HasEnabledOriginal reports whether an instance is the bridge's copy of one that Nacos hands out, whatever is drained here.
func HasEnabledOriginal(in *registry.Instance) bool { return isCopy(in) && in.Registered().Enabled }

// bridgedCopy finds one of the wait's instances whose original is enabled.
func (w *Wait) bridgedCopy(key registry.ServiceKey) (registry.Address, bool) {
	escapes := func(in *registry.Instance) bool { return HasEnabledOriginal(in) && w.Request.Selects(in) }
	for _, in := range instancesOf(w.State.Service(key)) {
		if escapes(in) {
			return in.Address, true
		}
	}
	if len(w.Request.Instances) == 0 {
		return registry.Address{}, false
	}
	for _, change := range w.Reach.History(key).Changes {
		for _, e := range change.Changes {
			if e.After == nil && escapes(e.Before) && w.removedByHand(e.Before.In(key), change.Index) {
				return e.Before.Address, true
			}
		}
	}
	return registry.Address{}, false
}

// removedByHand reports whether a copy is absent because of a recent deregistration, at an index, that did not come from the bridge.
func (w *Wait) removedByHand(k registry.InstanceKey, index uint64) bool {
	events := w.Events(timeline.Query{
		Namespace: k.Service.Namespace, Grouped: k.Service.Grouped, Cluster: k.Cluster, IP: k.IP, Port: k.Port,
		Kind: timeline.Deregistered, Since: w.Now().Add(-restoredWithin).UnixMilli(),
	})
	if len(events) == 0 || events[0].Index != index || w.State.Instance(k) != nil {
		return false
	}
	return events[0].Origin == nil || events[0].Origin.Agent != apiv1.BridgeAgent
}

// bridged also goes by the copies, since the bridge of an older release does not give its name.
func (r report) bridged() bool {
	return r.Bridged || slices.ContainsFunc(r.Request.Services, func(key registry.ServiceKey) bool {
		return slices.ContainsFunc(instancesOf(r.State.Service(key)), isCopy)
	})
}
