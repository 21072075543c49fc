// Package timeline describes the recent history of services: events, their bounds, queries and
// wording. Events come from the log, so every node has the same. It is pure, like registry.
package timeline

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// The bounds of the timeline. Apply follows them, so they are part of the format.
const (
	// PerService is how many events a service keeps.
	PerService = 32
	// PerKey protects a full ring from a flapping instance: a key that has this many events gives
	// up its own oldest for a new one, not another key's.
	PerKey = 4
	// WithReason is how many events with a Reason a full ring keeps in preference to newer ones without.
	WithReason = PerService / 2
	// MaxBytes bounds the sum of Event.Size over all services; the oldest events go first.
	MaxBytes = 16 << 20
	// Minutes is how far back events are counted per minute.
	Minutes = 60
)

// Kind says what happened. The numbers stand in snapshots and never change.
type Kind uint8

// The kinds of events.
const (
	Registered      Kind = 1
	Updated         Kind = 2 // registered again with other values
	Edited          Kind = 3 // single fields changed
	Unhealthy       Kind = 4
	Recovered       Kind = 5
	Evicted         Kind = 6
	Deregistered    Kind = 7
	Disconnected    Kind = 8 // removed because its session ended
	OverrideSet     Kind = 9
	OverrideCleared Kind = 10
	ServiceCreated  Kind = 11
	ServiceEdited   Kind = 12
	ServiceDeleted  Kind = 13
	CleanedUp       Kind = 14 // an empty service was removed by the leader

	// KindEnd is above all kinds.
	KindEnd Kind = 15
)

var kindNames = [KindEnd]string{
	"", "registered", "updated", "edited", "unhealthy", "recovered", "evicted", "deregistered", "disconnected",
	"override-set", "override-cleared", "service-created", "service-edited", "service-deleted", "cleaned-up",
}

// String is the kind's name in the API, empty for an unknown kind.
func (k Kind) String() string {
	if k >= KindEnd {
		return ""
	}
	return kindNames[k]
}

// Removal tells whether an instance left the registry.
func (k Kind) Removal() bool { return k == Evicted || k == Deregistered || k == Disconnected }

// ParseKind is the inverse of Kind.String: the empty name is 0, which a Query takes for any kind.
// The error is a registry.ErrInvalid that lists the names.
func ParseKind(name string) (Kind, error) {
	if i := slices.Index(kindNames[:], name); i >= 0 {
		return Kind(i), nil
	}
	return 0, registry.Invalid("kind", name, "must be one of "+strings.Join(kindNames[1:], ", "))
}

// Cause says what made an event happen. The numbers stand in snapshots and never change.
type Cause uint8

// The causes.
const (
	ByRequest        Cause = 0
	ByBeat           Cause = 1
	BySilence        Cause = 2 // beats stopped
	ByProbe          Cause = 3
	ByConnection     Cause = 4 // the client's connection ended
	ByNodeLost       Cause = 5 // the node that held the connection was lost
	ByExpiry         Cause = 6 // a time limit ran out
	ByDeregistration Cause = 7

	// CauseEnd is above all causes.
	CauseEnd Cause = 8
)

var causeNames = [CauseEnd]string{
	"request", "beat", "silence", "probe", "connection", "node-lost", "expiry", "deregistration",
}

// String is the cause's name in the API, empty for an unknown cause.
func (c Cause) String() string {
	if c >= CauseEnd {
		return ""
	}
	return causeNames[c]
}

// Event is one thing that happened to an instance or a service. It is immutable once published.
type Event struct {
	// Seq numbers all events of the cluster from 1. A gap means that events were dropped.
	Seq uint64
	// Index and Time (milliseconds since 1970) are those of the log entry.
	Index   uint64
	Time    int64
	Service registry.ServiceKey
	// Address is zero in an event of the service itself.
	registry.Address
	Kind  Kind
	Cause Cause
	// SilentMs is the age of the last beat as the leader counted it, 0 when unknown. After a change
	// of leader the real silence may have been longer.
	SilentMs uint32
	// Origin is who asked for the change, nil for the registry's own decisions.
	Origin *registry.Origin
	// Detail names the changed fields, such as "weight 1 -> 5". It never holds metadata.
	Detail string
	// Reason is what the Origin gave as its reason, if anything.
	Reason string
}

// eventOverhead stands for an event's fixed fields and its place in the tables, in bytes.
const eventOverhead = 256

// Size is what the event counts towards MaxBytes. Shared texts count in full.
func (e *Event) Size() int {
	n := eventOverhead + len(e.Service.Namespace) + len(e.Service.Grouped) + len(e.Cluster) + len(e.IP) + len(e.Detail) + len(e.Reason)
	if o := e.Origin; o != nil {
		n += len(o.User) + len(o.Addr) + len(o.Agent)
	}
	return n
}

// Minute counts the events of one minute by kind, dropped ones included.
type Minute struct {
	// Start is the beginning of the minute in milliseconds since 1970.
	Start  int64
	Counts [KindEnd]uint32
}

// MinuteMs is the length of a Minute in milliseconds.
const MinuteMs = 60_000
