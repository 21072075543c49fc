package fsm

import (
	"cmp"
	"slices"
	"sync"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// Reader is the replicated state for those who read it. Its methods are safe for
// concurrent use; each sees the state after some whole batch of entries.
type Reader struct {
	// mu is taken before the locks of feed and waiters.
	mu    sync.RWMutex
	state *state.State
}

// Service is the present value of a service, nil when it is not there. It is immutable
// and stays as it is for as long as the caller keeps it.
func (r *Reader) Service(k registry.ServiceKey) *registry.Service {
	r.mu.RLock()
	s := r.state.Reg.Service(k)
	r.mu.RUnlock()
	return s
}

// Instance is the present value of an instance, nil when it is not there. It is
// immutable.
func (r *Reader) Instance(k registry.InstanceKey) *registry.Instance {
	if s := r.Service(k.Service); s != nil {
		return s.Instance(k.Address())
	}
	return nil
}

// Services are the services of a namespace, sorted by grouped name.
func (r *Reader) Services(namespace string) []*registry.Service {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Reg.Services(namespace)
}

// ServiceAt is the service of a key, nil when there is none, and the applied index at
// which it was so: the events of all later indexes come after it.
func (r *Reader) ServiceAt(k registry.ServiceKey) (*registry.Service, uint64) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Reg.Service(k), r.state.Index
}

// ServicesAt returns the services of a namespace, sorted by grouped name, and the index at which they were read.
func (r *Reader) ServicesAt(namespace string) ([]*registry.Service, uint64) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Reg.Services(namespace), r.state.Index
}

// NamespaceIDs are the ids of all namespaces that have services, sorted, and of those that
// had some and have a record.
func (r *Reader) NamespaceIDs() []string {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Reg.Namespaces()
}

// Namespaces are the records of namespaces, sorted by id.
func (r *Reader) Namespaces() []registry.Namespace {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Records()
}

// Quotas are the quotas of all namespaces.
func (r *Reader) Quotas() registry.Quotas {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Quotas
}

// Counts are the numbers of services and of instances.
func (r *Reader) Counts() (services, instances int) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Reg.Counts()
}

// Switches are the replicated settings of the cluster.
func (r *Reader) Switches() registry.Switches {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Switches
}

// Members are the records of the cluster's members. The value is immutable.
func (r *Reader) Members() roster.Roster {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Members
}

// Accounts are the users, roles and permissions. The value is immutable.
func (r *Reader) Accounts() *account.Accounts {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Accounts
}

// ClusterID is the id that the cluster was given at its bootstrap, empty before.
func (r *Reader) ClusterID() string {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Globals.ClusterID
}

// FeatureLevel is the level up to which command kinds and versions may be used.
func (r *Reader) FeatureLevel() uint32 {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Globals.Level
}

// DeletedStamp is the highest change stamp of a deleted service, 0 when none was ever
// deleted: a service made anew under any name goes on above it.
func (r *Reader) DeletedStamp() int64 {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Globals.DeletedStamp
}

// LastTime is the highest entry time so far, in milliseconds: the time by which
// tombstones end and services have been empty.
func (r *Reader) LastTime() int64 {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Globals.LastTime
}

// Unchanged tells whether a registration would change nothing that a client can see, so
// that its lease need only be renewed; ref is that lease, zero for a persistent instance.
// Of an instance that a session owns a registration is a takeover, even an equal one.
// A PUT may change the instance's edit.
func (r *Reader) Unchanged(c command.Register) (ref registry.LeaseRef, same bool) {
	shown := r.Instance(c.Spec.Address.In(c.Service))
	in := shown.Registered()
	if in == nil || in.Session != "" || c.Named != 0 || c.OverGRPC && !in.OverGRPC || in.SetUnhealthy && c.Spec.Healthy {
		return registry.LeaseRef{}, false
	}
	if !c.Spec.Enabled && shown.Edited().Enabled { // it may end an edit
		return registry.LeaseRef{}, false
	}
	if c.Spec.Weight > 0 {
		c.Spec.Weight = registry.ClampWeight(c.Spec.Weight)
	}
	if !in.Spec.Equal(c.Spec) || !in.Ephemeral && (Inspector{r}).Mirrors().Has(c.Service.Namespace) {
		return registry.LeaseRef{}, false
	}
	return in.LeaseRef(), true
}

// EmptyServices lists deletions, at most max, of services that have been empty since
// before, a time in milliseconds, or longer and were not made by hand, the longest empty
// first. Each names the revision at which the service was found, so that a registration
// in between lets it stay.
func (r *Reader) EmptyServices(before int64, max int) []command.ServiceDelete {
	r.mu.RLock()
	defer r.mu.RUnlock()
	var due []*registry.Service
	for k := range r.state.Empty { // order-free: sorted below
		if svc := r.state.Reg.Service(k); svc != nil && svc.EmptySince <= before {
			due = append(due, svc)
		}
	}
	slices.SortFunc(due, func(a, b *registry.Service) int {
		return cmp.Or(cmp.Compare(a.EmptySince, b.EmptySince), a.Key.Compare(b.Key))
	})
	list := make([]command.ServiceDelete, 0, min(max, len(due)))
	for _, svc := range due[:cap(list)] {
		list = append(list, command.ServiceDelete{Key: svc.Key, IfRevision: svc.Revision})
	}
	return list
}

// Tombstone tells until when, in milliseconds of entry time, a key's tombstone stands,
// and whether it stands at the time of the last entry. That time rests while nothing is
// applied: who proposes an entry compares the end with the time that it would give it.
func (r *Reader) Tombstone(key registry.InstanceKey) (untilMs int64, found bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	mark := r.state.Tombs.Get(key)
	if mark == nil || r.state.Globals.LastTime >= mark.Until {
		return 0, false
	}
	return mark.Until, true
}

// Lease is the lease of a number, and whether the number is in use.
func (r *Reader) Lease(number uint32) (registry.Lease, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	slot := r.state.Leases.Get(number)
	if slot.In == nil {
		return registry.Lease{}, false
	}
	return state.LeaseOf(slot.Key, slot.In), true
}

// Session is a session's present record, and whether it is there. It is immutable.
func (r *Reader) Session(id string) (s *registry.Session, found bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	s = r.state.Sessions.Get(id)
	return s, s != nil
}

// Replaced tells whether a session has instances, but none of them is listed by its own registration.
// That is so once its client has registered them all through another connection.
func (r *Reader) Replaced(id string) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	s := r.state.Sessions.Peek(id)
	if s == nil || len(s.Services) == 0 {
		return false
	}
	for _, p := range s.Services {
		for _, a := range p.Addresses {
			in := r.state.Reg.Instance(a.In(p.Service))
			if in != nil && in.Session == id {
				return false
			}
		}
	}
	return true
}

// Returning is the part of a set that a client had before it reconnected, in the form that was accepted.
func (r *Reader) Returning(client *registry.SessionInfo, k registry.ServiceKey, specs []registry.Spec) []registry.Spec {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Returning(client, k, specs)
}

// Challenges are the claims that wait for the leader's verdict, in their order.
func (r *Reader) Challenges() []registry.Challenge {
	r.mu.RLock()
	all := r.state.Challenges.List()
	r.mu.RUnlock()
	return table.SortChallenges(all)
}

// HeartbeatRenewalDue reports whether a claim of heartbeats waits behind the owner of a key and has
// used a third of its delete timeout at now, in milliseconds since 1970.
func (r *Reader) HeartbeatRenewalDue(key registry.InstanceKey, now int64) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	i := r.state.Covered.Heartbeats(key)
	if i < 0 || !r.state.Rules().SettlesClaims() {
		return false
	}
	claim := &r.state.Covered[key][i]
	return claim.Until-now <= int64(claim.Timeouts.Delete)*2/3
}

// SessionCount is the number of sessions.
func (r *Reader) SessionCount() int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Sessions.Len()
}

// SessionNodes are the starts of nodes that hold sessions, by node and epoch.
func (r *Reader) SessionNodes() []registry.SessionNode {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Sessions.Nodes()
}

// SessionsOf are the sessions of one start of a node, by id; at most limit, all of them
// when limit is 0. It costs as much as it returns.
func (r *Reader) SessionsOf(node string, epoch uint64, limit int) []registry.SessionRef {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Sessions.Of(node, epoch, limit)
}

// TimelineGaps has the time from which no event was dropped for the bound on all of them, or 0, and for each service the time from
// which it has lost none to its own bounds, if that is since or later. Times are milliseconds since 1970.
func (r *Reader) TimelineGaps(since int64) (all int64, byService map[registry.ServiceKey]int64) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.Timeline.Start(), r.state.Timeline.Gaps(since)
}

// CheckTag is what Apply would say now of a condition that is a tag, at any feature level.
func (r *Reader) CheckTag(c command.Command, want uint64) error {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.state.CheckTag(c, want, r.state.Reg.Service)
}

// IsMirror reports whether a link writes the services of a namespace.
func (r *Reader) IsMirror(namespace string) bool { return Inspector{r}.Mirrors().Has(namespace) }
