// Package outbox is the replicated part of webhooks: which ones exist, the events that they wait for, and
// how far each has come. It holds no address and no secret. It is pure, like registry, and all of it,
// bounds and texts included, is a rule of Apply.
package outbox

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Kind is what happened. The numbers are stored.
type Kind uint8

// The kinds. Those from MemberLost to BackupRestored belong to no namespace.
const (
	ConfigChanged Kind = iota + 1
	ConfigDeleted
	ServiceDown
	ServiceUp
	InstanceDrained
	InstanceUndrained
	MemberLost
	MemberBack
	BackupRestored
	// ServiceSwitched has no bit in Kinds, so that stored filters stay valid. It goes to those that have ServiceDown and ServiceUp.
	ServiceSwitched
	// ConfigDrafted goes to those that have AllKinds, and to those that have its own bit, which needs command.LevelDrafts.
	// A receiver that has asked for changes of configurations may act on every message, and a draft is no change.
	ConfigDrafted
	// ConfigDiscarded is filtered in the same way. Its bit needs command.LevelDiscards.
	ConfigDiscarded
	// KindEnd is above all kinds.
	KindEnd
)

var kindNames = [KindEnd]string{
	ConfigChanged: "config.changed", ConfigDeleted: "config.deleted",
	ServiceDown: "service.down", ServiceUp: "service.up",
	InstanceDrained: "instance.drained", InstanceUndrained: "instance.undrained",
	MemberLost: "member.lost", MemberBack: "member.back",
	BackupRestored: "backup.restored", ServiceSwitched: "service.switched",
	ConfigDrafted: "config.drafted", ConfigDiscarded: "config.discarded",
}

// String is the kind's name in settings and messages.
func (k Kind) String() string { return kindNames[k] }

// Kinds is a set of kinds: bit 1<<k stands for k.
type Kinds uint32

// AllKinds gets every kind, at every feature level.
const AllKinds Kinds = 1<<ServiceSwitched - 2

// draftKinds belong to no family.
const draftKinds Kinds = 1<<ConfigDrafted | 1<<ConfigDiscarded

// NamedKinds are those that a filter can have.
const NamedKinds = AllKinds | draftKinds

// KindsNamed is the kind of a name such as service.down, or all kinds of a family such as service. It is
// empty for any other word.
func KindsNamed(name string) (set Kinds) {
	for k := ConfigDrafted; k <= ConfigDiscarded; k++ {
		if k.String() == name {
			return 1 << k
		}
	}
	for k := ConfigChanged; k < ServiceSwitched; k++ {
		if k.String() == name || strings.HasPrefix(k.String(), name+".") {
			set |= 1 << k
		}
	}
	return set
}

// Has reports whether k is in the set.
func (s Kinds) Has(k Kind) bool { return s&(1<<k) != 0 }

// Names lists the set.
func (s Kinds) Names() (names []string) {
	for k := ConfigChanged; k < KindEnd; k++ {
		if s.Has(k) {
			names = append(names, k.String())
		}
	}
	return names
}

// Filter chooses events.
type Filter struct {
	Kinds Kinds
	// Namespaces ascend; none stands for all. They do not restrict events of the whole cluster.
	Namespaces []string
}

// Wants reports whether an event of a kind in a namespace passes.
func (f Filter) Wants(k Kind, namespace string) bool {
	if k == ServiceSwitched {
		return f.Wants(ServiceDown, namespace) && f.Kinds.Has(ServiceUp)
	}
	if draftKinds.Has(k) && f.Kinds&AllKinds == AllKinds {
		return f.Wants(ConfigChanged, namespace)
	}
	return f.Kinds.Has(k) && (k >= MemberLost && k <= BackupRestored || len(f.Namespaces) == 0 || slices.Contains(f.Namespaces, namespace))
}

// Equal reports whether two filters are the same.
func (f Filter) Equal(o Filter) bool {
	return f.Kinds == o.Kinds && slices.Equal(f.Namespaces, o.Namespaces)
}

// The causes of ServiceDown, ServiceUp and InstanceUndrained.
const (
	ByDeregistration = "deregistered"
	ByDisconnection  = "disconnected"
	ByExpiry         = "expired"
	ByHealth         = "unhealthy"
	ByDisabling      = "disabled"
	ByRestore        = "restored"
)

// Stamp is the index and the time, in milliseconds since 1970, of a log entry.
type Stamp struct {
	Index uint64
	Time  int64
}

// Event is one thing that happened. It is immutable once appended.
type Event struct {
	// Seq orders the events. Append sets it.
	Seq uint64
	Stamp
	Kind Kind
	// Name is that of the configuration, the service or the member.
	Namespace, Group, Name string
	// Gray names a gray content, Revision the version of a configuration.
	Gray     string
	Revision uint64
	// Draft is the id of a new draft, or of one that User has approved or discarded. Drafter is then its author.
	Draft   uint64
	Drafter string
	// Instance is what was drained, Until when that ends; 0 is never.
	Instance registry.Address
	Until    int64
	// Selector has the terms of a standing drain, with commas between them. Such an event has no Instance.
	Selector string
	// From and To are the sources of a service that has switched; "" for its own instances. An event without a Name
	// is about a fallback, and has all its sources, with commas between them.
	From, To string
	// Since is when a service that is up again went down.
	Since int64
	// User and Addr are who asked for the change and Reason is their text. Cause is one word of rollcall's.
	User, Addr, Reason, Cause string
}

// Switched is the event of a service whose consumers get the instances of another source.
func Switched(k registry.ServiceKey, from, to string) Event {
	return Event{Kind: ServiceSwitched, Namespace: k.Namespace, Group: k.Group(), Name: k.FullName(), From: from, To: to}
}

// eventBytes is what an event takes beside its texts.
const eventBytes = 240

func (e *Event) texts() [14]*string {
	return [...]*string{&e.Namespace, &e.Group, &e.Name, &e.Gray, &e.Instance.Cluster, &e.Instance.IP, &e.User, &e.Addr, &e.Reason, &e.Cause, &e.Selector, &e.From, &e.To, &e.Drafter}
}

func (e *Event) weight() int {
	bytes := eventBytes
	for _, text := range e.texts() {
		bytes += len(*text)
	}
	return bytes
}

// clone shares no memory with the log entry or snapshot that the texts came from.
func (e Event) clone() *Event {
	for _, text := range e.texts() {
		*text = strings.Clone(*text)
	}
	return &e
}

// Type is the event's name in messages. A standing drain has names of its own, because receivers of instance.drained
// expect an instance.
func (e *Event) Type() string {
	switch {
	case e.Kind == ServiceSwitched && e.Name == "":
		return "fallback.changed"
	case e.Selector == "":
		return e.Kind.String()
	case e.Kind == InstanceDrained:
		return "standing_drain.set"
	}
	return "standing_drain.ended"
}
