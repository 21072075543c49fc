// Package waits decides whether a wait for consumers has reached its goal, from what the nodes report. It is pure.
// docs/drains.md has the rules.
package waits

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// Request is what a caller waits for.
type Request struct {
	// Services are sorted and distinct.
	Services []registry.ServiceKey
	// Named, unless nil, are those that the caller has named. The other Services may borrow from them.
	Named []registry.ServiceKey
	// Former has those whose fallback no longer connects them, with the time of their switch in milliseconds since 1970.
	Former map[registry.ServiceKey]int64
	// Instances, unless empty, ask that nobody can call these. Otherwise all consumers must have the changes up to Revision.
	Instances Targets
	// Selector, unless nil, names the instances in place of Instances.
	Selector *standing.Selector
	// Matched has the FullName of each named service in which the Selector is known to match, now or earlier.
	Matched map[string]bool
	// Mirrored has the processes behind the instances if the wait has crossed a link. Addresses are routable between
	// sites, so a borrower's own instance at one of them is the same process.
	Mirrored Processes
	// Switched says that a fallback has changed the lists. A consumer that ignores an empty one then lacks the change.
	Switched bool
	// Revision 0 stands for every write that was acknowledged before the wait.
	Revision uint64
	Ignore   Ignore
	// Timeout is that of the caller's whole wait, which decides how long new subscribers get to acknowledge their list.
	Timeout time.Duration
	// Spent is the part of Timeout that this call does not have: it has passed in another cluster, or belongs to other requests.
	Spent time.Duration
	// Caller is whose limit of waits this one counts for.
	Caller string
	// MayRead keeps the names of applications to the services that the caller may read; nil for all.
	MayRead func(registry.ServiceKey) bool
}

// Removes reports whether the wait asks that nobody can call some instances.
func (r *Request) Removes() bool { return len(r.Instances) > 0 || r.Selector != nil }

// Selects reports whether the wait asks that nobody can call an instance of a named service.
func (r *Request) Selects(in *registry.Instance) bool {
	if r.Selector != nil {
		return r.Selector.Matches(in)
	}
	return r.Instances.Has(in.Address)
}

// Targets select instances. An empty cluster and the port 0 select all.
type Targets []registry.Address

// Has reports whether an address is selected.
func (ts Targets) Has(a registry.Address) bool {
	return slices.ContainsFunc(ts, func(t registry.Address) bool {
		return (t.Port == 0 || t.Port == a.Port) && (t.Cluster == "" || t.Cluster == a.Cluster) && ipaddr.Same(t.IP, a.IP)
	})
}

// Exclusion is why a wait leaves out a consumer that it would otherwise wait for. The values are those of the API.
type Exclusion string

// The exclusions that follow from evidence.
const (
	Exited       Exclusion = "exited"
	SingleRead   Exclusion = "single_read"
	Closed       Exclusion = "closed"
	Replaced     Exclusion = "replaced"
	Unsubscribed Exclusion = "not_resubscribed"
	NeverServed  Exclusion = "never_served"
	Vanished     Exclusion = "vanished"
)

// The exclusions that a caller asks for.
const (
	Silent    Exclusion = "silent"
	ByApp     Exclusion = "app"
	ByAgent   Exclusion = "agent"
	ByNetwork Exclusion = "network"
)

// LeftOut is a consumer that a wait has left out.
type LeftOut struct {
	consumers.Consumer
	As Exclusion
}

// Result is how far a wait has come.
type Result struct {
	// Consumers are those that it still waits for, and Current counts those that have the change.
	Consumers []consumers.Consumer
	Current   int
	// Revision is the highest of the services.
	Revision uint64
	// Members has a part for each member, and for each doubt about one.
	Members []Part
	LeftOut []LeftOut
	// Unlisted counts the vanished consumers that may lack the change, and for which the members' responses had no room.
	Unlisted int
	// RemembersVanished says that a member remembers a vanished consumer, which need not lack the change.
	RemembersVanished bool
	// Unacknowledged counts the current consumers of which a node knows only that it has sent them the list.
	Unacknowledged int
	// Shared are the pollers that count as current, and may stand for several processes.
	Shared []consumers.Consumer
	// Served are the named instances that consumers get now.
	Served []registry.InstanceKey
	// Unknown are the services of which nothing shows that they have had a named instance.
	Unknown []registry.ServiceKey
	// Known are the named instances that a provider has registered in one of the services, with repeats.
	Known []registry.Address
	// Stuck counts the consumers whose list is empty now, and whose SDK keeps the old one.
	Stuck int
	// stuckFormer are those of them in Request.Former. They fail a wait only at its end, since the source's owner cannot help them.
	stuckFormer int
	// Idle counts the clients that subscribe to none of the services, and whose SDK may use lists from its disk.
	Idle int
	// Bridged says that a member has lately been read by the bridge to Nacos.
	Bridged bool
	// Forgetful are the members that could not keep or report all evidence.
	Forgetful []string
	// Crashed are the members that have lost what they knew of consumers within consumers.NamedFor, and Crowded those
	// that have had no room for a vanished one.
	Crashed, Crowded []string
	// Since, unless 0, is the time from which on the result needs evidence; see consumers.Consumer.EvidenceSince.
	Since int64
}

// Add joins the result for other services of the same wait.
func (r *Result) Add(o *Result) {
	union := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(append(a, b...)))) }
	r.Consumers, r.LeftOut, r.Shared = append(r.Consumers, o.Consumers...), append(r.LeftOut, o.LeftOut...), append(r.Shared, o.Shared...)
	r.Served, r.Unknown = append(r.Served, o.Served...), append(r.Unknown, o.Unknown...)
	r.Known = append(r.Known, o.Known...)
	r.Members = append(r.Members, o.Members...)
	r.Forgetful = union(r.Forgetful, o.Forgetful)
	r.Crashed = union(r.Crashed, o.Crashed)
	r.Crowded = union(r.Crowded, o.Crowded)
	r.Unlisted += o.Unlisted
	r.Unacknowledged += o.Unacknowledged
	r.RemembersVanished = r.RemembersVanished || o.RemembersVanished
	r.Current, r.Stuck, r.stuckFormer = r.Current+o.Current, r.Stuck+o.Stuck, r.stuckFormer+o.stuckFormer
	r.Revision = max(r.Revision, o.Revision)
	r.Bridged = r.Bridged || o.Bridged
	r.Idle = max(r.Idle, o.Idle)
}

// Failed reports whether waiting longer is of no use.
func (r *Result) Failed() bool {
	if len(r.Served) > 0 || r.Stuck > r.stuckFormer {
		return true
	}
	return r.Stuck > 0 && r.Stuck == len(r.Consumers) && allPass(r.Members)
}

// Proof has the parts for this cluster's consumers and members. failure puts Failed into words.
func (r *Result) Proof(failure string) Proof {
	p := Proof{Members: r.Members}
	switch {
	case len(r.Served) > 0:
		p.Consumers = Refuted(failure)
	case r.Failed():
		p.Consumers = Refuted(failure).As(apiv1.FailureOldList)
	case len(r.Consumers) == 0:
		p.Consumers = Proved()
	}
	return p
}

// Reached reports whether this cluster's parts need no further look. The verdict also needs the change and the links.
func (r *Result) Reached() bool {
	return r.Proof("").Consumers.passes() && len(r.Members) > 0 && allPass(r.Members)
}
