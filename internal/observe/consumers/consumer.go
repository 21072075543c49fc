// Package consumers describes which list of instances each consumer holds. Every node knows that of its own
// consumers, and nothing of it is replicated: Merge joins the nodes' reports. docs/drains.md has the rules.
package consumers

import (
	"net/netip"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// List names one state of a service.
type List struct {
	// Revision is at least that of the service in this state; 0 if it did not exist, or the list is unknown.
	Revision uint64 `json:",omitempty"`
	Empty    bool   `json:",omitempty"`
}

// ListOf names the state of a service, which is nil if it does not exist.
func ListOf(s *registry.Service) List {
	if s == nil {
		return List{Empty: true}
	}
	return List{Revision: s.Revision, Empty: s.Served().Len() == 0}
}

// Has reports whether l has all changes of want.
func (l List) Has(want List) bool {
	if want.Revision == 0 {
		return l.Empty
	}
	return l.Revision >= want.Revision
}

// Protocol is how a consumer gets its lists. The values are those of the API.
type Protocol string

// The protocols.
const (
	GRPC  Protocol = "grpc"
	UDP   Protocol = "udp"
	HTTP  Protocol = "http"
	Watch Protocol = "watch"
)

// Reason is why a consumer lacks a change, if it does. The values are those of the API.
type Reason string

// The reasons.
const (
	Unacknowledged Reason = "no_acknowledgement"
	Postponed      Reason = "postponed"
	Refused        Reason = "refused"
	Oversized      Reason = "oversized"
	PollDue        Reason = "poll_due"
	Disconnected   Reason = "disconnected"
	// Denied is a refusal for its credentials. No node reports the reasons from here on for a consumer that has a list:
	// they follow from all reports together.
	Denied           Reason = "denied"
	Resubscribing    Reason = "resubscribing"
	OldList          Reason = "keeps_old_list"
	SeveralProcesses Reason = "several_processes"
	Served           Reason = "instance_served"
)

// Identity tells consumers apart.
type Identity struct {
	Protocol Protocol
	Service  registry.ServiceKey
	Clusters string `json:",omitempty"`
	// Addr has no port for HTTP and for watches.
	Addr  netip.AddrPort
	Agent string `json:",omitempty"`
	App   string `json:",omitempty"`
	// ClientIP is the address that a gRPC client reports.
	ClientIP string `json:",omitempty"`
	// Connection is that of a gRPC client or of a watch stream.
	Connection string `json:",omitempty"`
}

// Subscribed is the identity of a subscriber.
func Subscribed(s notify.Subscriber) Identity {
	id := Identity{
		Protocol: UDP, Service: s.Service, Clusters: s.Clusters, Addr: s.Addr, Agent: s.Agent, App: s.App, ClientIP: s.ClientIP, Connection: s.Connection,
	}
	if s.Connection != "" {
		id.Protocol = GRPC
	}
	return id
}

// polls reports whether the consumer may ask another node each time.
func (id *Identity) polls() bool { return id.Protocol == UDP || id.Protocol == HTTP }

// Sighting is a list that a consumer got. All times of this package are nanoseconds since 1970, and 0 for none.
type Sighting struct {
	List
	At int64 `json:",omitempty"`
}

// Dial is the position of a connection among those that one client makes in turn, as that client tells it.
type Dial struct {
	// Session is random, and Number grows with each connection.
	Session, Number uint64
}

// Consumer is what a node knows of one consumer of one service. It travels between nodes as JSON.
type Consumer struct {
	Identity
	Node  string `json:"-"`
	Holds Sighting
	Why   Reason
	// Unconfirmed says that only the response to a gRPC subscription had the list. The Java SDK discards that after a reconnect.
	// It is also set while the list is dated before the connection.
	Unconfirmed bool `json:",omitempty"`
	// MayHaveDropped adds that the node could not date the list in time, so that an SDK may prefer one from another cluster.
	MayHaveDropped bool `json:",omitempty"`
	// PushMissed says that it has not acknowledged the last gRPC push in time.
	PushMissed bool `json:",omitempty"`
	// Native marks rollcall's own client, which gives the Go SDK's name when it asks for UDP pushes.
	Native bool `json:",omitempty"`
	// Closed says that its connection ended at the client's side, which is mostly an exit.
	Closed bool `json:",omitempty"`
	// Reset adds that it ended with a reset, which a proxy may have sent.
	Reset bool `json:",omitempty"`
	// Exited says that its client deregistered its last instance and then ended the connection, or closed its watch in order.
	Exited bool `json:",omitempty"`
	// Proxied says that it comes from a trusted proxy. The node that merges the reports sets it.
	Proxied bool `json:"-"`
	// Stopped marks a vanished poller in a file that 1.3.0 has saved. Load clears it.
	Stopped bool `json:",omitempty"`
	// PollsEnded says that a poller's last request at this node announced its subscription.
	PollsEnded bool `json:",omitempty"`
	// Merge sets these: a newer connection stands for it; or it is refused, and no node remembers giving it a list.
	Replaced, OnlyDenied bool `json:"-"`
	// Dial is zero except for the gRPC connections of rollcall's client.
	Dial Dial `json:",omitzero"`
	// Sent is the revision of the newest list that a gRPC client was sent, or that a vanished consumer can have been sent.
	Sent uint64 `json:",omitempty"`
	// Heard is its last sign of life.
	Heard    int64    `json:",omitempty"`
	Requests Requests `json:",omitzero"`
	// Lacks is the time of the oldest change that it lacks, if that is known.
	Lacks int64 `json:",omitempty"`
	// Opened is when its connection began, and Left when the node ended or refused it.
	Opened int64 `json:",omitempty"`
	Left   int64 `json:",omitempty"`
	// Due is when it will have noticed that its node is back from a planned restart. Its silence before that says nothing.
	Due int64 `json:",omitempty"`
	// First is when this node began to know a poller.
	First int64 `json:",omitempty"`
	// Sought is the time up to which reviews have searched for its successor: nothing that began until then stands for it.
	Sought int64 `json:",omitempty"`
	// Polled is the time of a poller's read before the last, and Pushed the last UDP push that it acknowledged.
	Polled int64    `json:",omitempty"`
	Pushed Sighting `json:",omitzero"`
}

// Confirms reports whether the consumer is certain to hold a list with all changes of want.
func (c *Consumer) Confirms(want List) bool { return c.Holds.Has(want) && !c.Unconfirmed }

// Current reports whether a display shows the consumer as up to date. A new subscriber gets some seconds to acknowledge its first push.
func (c *Consumer) Current(want List, now time.Time) bool {
	return c.Confirms(want) || c.Holds.Has(want) && age(c.Holds.At, now) < ackTimeout
}

// Connected reports whether the consumer has a connection to the node that reports it, and to no other.
func (c *Consumer) Connected() bool { return !c.polls() && c.Left == 0 }

// ClosedInOrder reports whether the client has ended its connection itself, without a reset.
func (c *Consumer) ClosedInOrder() bool { return c.Closed && !c.Reset }

// Acknowledges reports whether the client has confirmed its list. A response over HTTP, or an event, may have been lost.
func (c *Consumer) Acknowledges() bool {
	pushed := c.Pushed.At != 0 && c.Pushed.List == c.Holds.List
	return c.Protocol == GRPC || pushed
}

// Subject is what a subscription asks for.
type Subject struct {
	Service  registry.ServiceKey
	Clusters string
}

// Query selects consumers. It travels between nodes as JSON.
type Query struct {
	// Services, unless empty, replace the names of the SubscriberQuery. They are sorted and distinct.
	Services []registry.ServiceKey `json:",omitempty"`
	notify.SubscriberQuery
	// LackingSince, unless 0, selects the connected consumers that may have lacked a change since before then.
	LackingSince int64 `json:",omitempty"`
}

// Wants reports whether the query is about a service.
func (q *Query) Wants(k registry.ServiceKey) bool {
	if len(q.Services) == 0 {
		return q.Matches(k)
	}
	_, found := slices.BinarySearchFunc(q.Services, k, registry.ServiceKey.Compare)
	return found
}

// Recent reports whether LackingSince excludes a consumer with that Lacks.
func (q *Query) Recent(lacks int64) bool {
	return q.LackingSince != 0 && (lacks == 0 || lacks > q.LackingSince)
}

// Census is what all nodes know.
type Census struct {
	Consumers []Consumer
	// Incomplete says why consumers may be missing, in one sentence for each cause.
	Incomplete []string
	// Lost are the members that have been silent for so long that their consumers have gone elsewhere.
	Lost []string
}

// Progress is how far a change of a service has come.
type Progress struct {
	// Census has only the consumers that lack the change.
	Census
	Want    List
	Current int
}
