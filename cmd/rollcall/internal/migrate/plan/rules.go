package plan

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Policy holds the operator's choices for one direction of a bridge.
type Policy struct {
	// Source is the name with which mirrors are marked. Mirrors with another name belong to
	// another bridge: they are neither copied nor changed.
	Source string
	// TTL is how long a mirror outlives the bridge.
	TTL time.Duration
	// Linger is how long a mirror outlives its original, so that a moving client can take it over.
	Linger time.Duration
	// Hold is how long mirrors stay while their source cannot be read.
	Hold time.Duration
	// Settle is how long clients get to register again after their source may have restarted.
	Settle time.Duration
}

// Traits are the limits of the registry that holds the mirrors.
type Traits struct {
	// ServingOnly says that it cannot keep a mirror unhealthy or disabled; it then gets none.
	ServingOnly bool
	// OnePerEndpoint says that an address can be in only one cluster of a service.
	OnePerEndpoint bool
	// StickyMetadata says that a client can inherit the metadata of a mirror, mark included, as
	// on r-nacos. Mirrors there carry no timeouts, and expire instead of being removed.
	StickyMetadata bool
	// Overlay says that an operator's edit of an address outlives its instance and hides the values of
	// whatever registers there next, as on Nacos 2 and 3.
	Overlay bool
}

// Action is what a change does to a mirror.
type Action string

// The actions.
const (
	Create Action = "create"
	Update Action = "update"
	Remove Action = "remove"
	// Correct replaces the overlay that hides the values of a mirror.
	Correct Action = "correct"
	// Adopt turns a mirror that a client keeps alive into that client's original.
	Adopt Action = "adopt"
)

// Change is one write. The Revision of its instance is that of the mirror it replaces, 0 for Create.
type Change struct {
	Action Action
	Instance
	// Mark is the Policy.Source of the mirror.
	Mark string
}

// Allowed reports whether the change is still safe, given a new reading of its service. It
// stands in for a conditional write where a registry has none.
func (c Change) Allowed(present []Instance) bool {
	var own, healthy, other bool
	for _, in := range present {
		switch {
		case in.endpoint() != c.endpoint():
		case in.Source() != c.Mark:
			other = true
		case in.Cluster == c.Cluster:
			own, healthy = true, in.Healthy
		}
	}
	switch c.Action {
	case Create:
		return !own && !other
	case Remove: // Nacos 2 lists a gRPC client beside its mirror, and removes only the mirror
		return own
	case Adopt:
		return healthy && !other
	default:
		return own && !other
	}
}

// Plan is what one round asks for in one direction.
type Plan struct {
	// Changes are sorted by key, creations last: they can be many and must not delay the others.
	Changes []Change
	// Renew lists the mirrors that need beats.
	Renew []Instance
	// Failing describes the mirrors on which repeated writes had no effect.
	Failing map[apiv1.InstanceKey]string
	// Originals counts the ephemeral originals of the source, Mirrors their present copies,
	// and Held the copies that stay although the source does not confirm them.
	Originals, Mirrors, Held int
}
