// Package displaced reports a claim that has made room for newer ones. The observers' interfaces are released and
// cannot gain a method for that.
package displaced

import "github.com/rollcall-io/rollcall/internal/registry"

// Observer tells a displaced claim from one that was deregistered.
type Observer interface {
	SessionDisplaced(id string, key registry.InstanceKey)
}

// LossObserver is what every observer of sessions has.
type LossObserver interface {
	SessionLost(id string, key registry.InstanceKey)
}

// Tell reports the claim as displaced to an Observer, and as lost to any other.
func Tell(to LossObserver, id string, key registry.InstanceKey) {
	if o, is := to.(Observer); is {
		o.SessionDisplaced(id, key)
		return
	}
	to.SessionLost(id, key)
}
