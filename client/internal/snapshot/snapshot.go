package snapshot

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// Snapshot is a service at one moment. It never changes, and its slices are shared: do
// not change them. No method of it blocks, and all are safe for concurrent use. It comes
// from a Service or from Cached; its zero value is not usable.
type Snapshot struct {
	service  naming.ServiceName
	all      []*Instance // by cluster, IP and port
	healthy  pool
	clusters map[string]*pool

	stamp   int64  // lastRefTime
	index   uint64 // 0 where the server is no rollcall
	ordered bool   // stamps come from a replicated log and never go back
	source  Source
	at      time.Time
}

// Source is where a snapshot comes from; the zero value is FromNowhere.
type Source int

// The sources of snapshots.
const (
	FromNowhere  Source = iota // before the first list: empty, which says nothing
	FromServer                 // a list that a server gave, some time ago when none answers now
	FromDisk                   // CacheDir, until a server answers
	FromFailover               // FailoverDir, while its switch is on
)

// String is a word for messages: nowhere, server, disk or failover.
func (s Source) String() string {
	switch s {
	case FromServer:
		return "server"
	case FromDisk:
		return "disk"
	case FromFailover:
		return "failover"
	}
	return "nowhere"
}

// New is a snapshot FromNowhere of these instances, which are sorted. It sorts out who may get traffic. turn is the service's own, so that round
// robin goes on from one snapshot to the next.
func New(name naming.ServiceName, all []*Instance, turn *atomic.Uint64) *Snapshot {
	usable := make([]*Instance, 0, len(all))
	for _, i := range all {
		if i.Usable() {
			usable = append(usable, i)
		}
	}
	s := &Snapshot{service: name, all: all, healthy: newPool(usable, turn), clusters: map[string]*pool{}, at: time.Now()}
	for from := 0; from < len(usable); {
		cluster, to := usable[from].Cluster, from+1
		for to < len(usable) && usable[to].Cluster == cluster {
			to++
		}
		p := newPool(usable[from:to:to], turn)
		s.clusters[cluster] = &p
		from = to
	}
	return s
}

// Service is whose snapshot this is, with its group.
func (s *Snapshot) Service() naming.ServiceName { return s.service }

// All are the instances as the registry lists them, by cluster, IP and port, also those
// that may get no traffic. Servers leave disabled ones out, as Nacos does.
func (s *Snapshot) All() []*Instance { return s.all }

// Healthy are those that may get traffic: healthy, enabled, with a weight above 0, in the
// same order. When too few are, by the service's protection threshold, servers list
// all as healthy, as Nacos does.
func (s *Snapshot) Healthy() []*Instance { return s.healthy.all }

// Source is where it comes from.
func (s *Snapshot) Source() Source { return s.source }

// Time is when this host put it in place; a list that is equal renews it. So time.Since is
// how old the knowledge is, up to the poll interval while all is well, and without bound
// while no server answers: the last list is kept however old it is.
func (s *Snapshot) Time() time.Time { return s.at }

// Without is the snapshot as if these instances were not listed: for another choice after
// one that did not answer. It takes time and memory by the number of instances. Instances
// are told apart by their Key.
func (s *Snapshot) Without(lost ...*Instance) *Snapshot {
	return s.filter(func(i *Instance) bool {
		return !slices.ContainsFunc(lost, func(l *Instance) bool { return i.compare(l) == 0 })
	}, s.healthy.turn)
}

func (s *Snapshot) filter(keep func(*Instance) bool, turn *atomic.Uint64) *Snapshot {
	next := New(s.service, slices.DeleteFunc(slices.Clone(s.all), func(i *Instance) bool { return !keep(i) }), turn)
	next.stamp, next.index, next.ordered, next.source, next.at = s.stamp, s.index, s.ordered, s.source, s.at
	return next
}

// Same tells whether two snapshots list the same instances with the same values.
func Same(a, b *Snapshot) bool {
	return slices.EqualFunc(a.all, b.all, func(a, b *Instance) bool { return a.compare(b) == 0 && a.equal(b) })
}
