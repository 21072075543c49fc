package waiting

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// restoredWithin is ample for a bridge to register a copy again that somebody else has removed.
const restoredWithin = time.Minute

const bridgeWarning = "A bridge connects this namespace with Nacos, and consumers in Nacos are not covered. " +
	"They get a change after about two of its rounds, and only after minutes if it has stopped. A provider that also registers in Nacos must be disabled there."

func isCopy(in *registry.Instance) bool {
	source, _ := in.Registered().Metadata.Get(registry.KeyMirror)
	return source != "" && in.Ephemeral // a link's copy of one is persistent, and a matter for its source
}

// HasEnabledOriginal reports whether an instance is the bridge's copy of one that Nacos hands out, whatever is drained here.
func HasEnabledOriginal(in *registry.Instance) bool { return isCopy(in) && in.Registered().Enabled }

// bridgedCopy finds one of the wait's instances whose original is enabled. A hook's PUT can replace the copy, which
// hides the original's state. Waits then go on failing until the bridge has written the copy again or restoredWithin
// has passed since the instance expired. An enabled registration ends that at once.
func (w *Wait) bridgedCopy(key registry.ServiceKey) (registry.Address, bool) {
	escapes := func(in *registry.Instance) bool { return HasEnabledOriginal(in) && w.Request.Selects(in) }
	for _, in := range instancesOf(w.State.Service(key)) {
		if escapes(in) {
			return in.Address, true
		}
	}
	if len(w.Request.Instances) == 0 || !slices.ContainsFunc(w.history(key).Changes, changesCopy) {
		return registry.Address{}, false
	}
	// Somebody may have removed or disabled the copy's registration itself. The bridge will undo that.
	superseded := map[registry.Address]bool{}
	for _, change := range w.history(key).Changes {
		for _, e := range change.Changes {
			a := consumers.AddressOf(e)
			switch {
			case superseded[a], !w.Request.Instances.Has(a):
			case e.After == nil && time.Since(change.At) > restoredWithin && w.State.Instance(a.In(key)) == nil:
				superseded[a] = true
			case e.Before == nil && leftByHook(e.After):
			case e.Before == nil, w.followsProvider(e, key, change.Index):
				superseded[a] = true
			case HasEnabledOriginal(e.Before):
				return a, true
			}
		}
	}
	return registry.Address{}, false
}

func changesCopy(c consumers.Change) bool {
	return slices.ContainsFunc(c.Changes, func(e notify.InstanceEvent) bool { return e.Before != nil && isCopy(e.Before) })
}

// leftByHook reports whether an instance looks like what a PUT with enabled=false registers.
func leftByHook(in *registry.Instance) bool {
	return !isCopy(in) && !in.Registered().Enabled && in.Session == ""
}

// followsProvider reports whether a change of an instance, at an index, has come from the provider or the bridge, or is an expiry.
func (w *Wait) followsProvider(e notify.InstanceEvent, key registry.ServiceKey, index uint64) bool {
	if after := e.After.Registered(); after != nil {
		rewritten := isCopy(after) && !slices.Equal(after.Metadata, e.Before.Registered().Metadata) // the bridge's marks cover the values
		return rewritten || after.Enabled || after.Session != ""
	}
	if leftByHook(e.Before) {
		return false // the end of what a hook has put in a copy's place says nothing of the original
	}
	a := e.Before.Address
	events := w.Events(timeline.Query{Namespace: key.Namespace, Grouped: key.Grouped, Cluster: a.Cluster, IP: a.IP, Port: a.Port, Kind: timeline.Deregistered})
	return !slices.ContainsFunc(events, func(event *timeline.Event) bool {
		return event.Index == index && (event.Origin == nil || event.Origin.Agent != apiv1.BridgeAgent)
	})
}

// bridged also goes by the copies, since the bridge of an older release does not give its name.
func (r report) bridged() bool {
	return r.Bridged || slices.ContainsFunc(r.Request.Services, func(key registry.ServiceKey) bool {
		return slices.ContainsFunc(instancesOf(r.State.Service(key)), isCopy)
	})
}
