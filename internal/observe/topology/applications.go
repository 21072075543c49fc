package topology

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

type set[T comparable] map[T]struct{}

func (s *set[T]) add(item T) {
	if *s == nil {
		*s = set[T]{}
	}
	(*s)[item] = struct{}{}
}

// sorted leaves out the empty text, and is never nil.
func sorted(s set[string]) []string {
	return slices.DeleteFunc(append([]string{}, slices.Sorted(maps.Keys(s))...), func(text string) bool { return text == "" })
}

type appKey struct{ namespace, name string }

// App is an application in a Map.
type App struct {
	Namespace string
	Name

	guest bool // see addBorrowers
	// Most applications of a Map are never shown, so their hosts, SDKs and connections are derived from these on demand.
	instances []*registry.Instance
	peers     []*Peer

	provides, subscribes map[registry.ServiceKey]int
}

// Troubles says which problems there are. Its results are kinds of apiv1.Problem, or "".
type Troubles interface {
	// Of is the most severe problem of a service itself, and For that which an application has with it.
	Of(registry.ServiceKey) string
	For(k registry.ServiceKey, app string) string
}

// Map is the applications that one caller may see.
type Map struct {
	view      *View
	troubles  Troubles
	apps      map[appKey]*App
	providers map[registry.ServiceKey][]*App
	consumers map[registry.ServiceKey][]*App
	serving   map[registry.ServiceKey]int // of the services that exist
}

// NewMap derives the applications of a namespace, or of all for "". It has those of a mirror only if that is the namespace.
func NewMap(v *View, r *Report, namespace string, troubles Troubles) *Map {
	m := &Map{v, troubles, map[appKey]*App{}, map[registry.ServiceKey][]*App{}, map[registry.ServiceKey][]*App{}, map[registry.ServiceKey]int{}}
	for _, s := range v.Services(namespace) {
		m.serving[s.Key] = Serving(s.Served())
		if namespace == "" && v.IsMirror(s.Key.Namespace) {
			continue
		}
		m.addProviders(s)
	}
	wanted := make([]bool, len(r.Services))
	for i, k := range r.Services {
		wanted[i] = (namespace == "" || k.Namespace == namespace) && v.MayRead(k)
	}
	for i := range r.Clients {
		m.addClient(&r.Clients[i], r.Services, wanted)
	}
	m.addBorrowers(r, namespace)
	return m
}

func (m *Map) app(namespace string, name Name) *App {
	a := m.apps[appKey{namespace, name.Text}]
	if a == nil {
		a = &App{Namespace: namespace, Name: name, provides: map[registry.ServiceKey]int{}, subscribes: map[registry.ServiceKey]int{}}
		m.apps[appKey{namespace, name.Text}] = a
	} else if name.By == byClient {
		a.By = byClient
	}
	return a
}

// addProviders looks an application up once for each run of instances with its name.
func (m *Map) addProviders(s *registry.Service) {
	instances := s.Instances()
	for len(instances) > 0 {
		name, n := m.view.Provider(s.Key, instances[0]), 1
		for n < len(instances) && m.view.Provider(s.Key, instances[n]) == name {
			n++
		}
		a := m.app(s.Key.Namespace, name)
		if a.provides[s.Key] == 0 {
			m.providers[s.Key] = append(m.providers[s.Key], a)
		}
		a.provides[s.Key] += n
		a.instances = append(a.instances, instances[:n]...)
		instances = instances[n:]
	}
}

func (m *Map) addClient(c *Client, services []registry.ServiceKey, wanted []bool) {
	var own []*App // one for each namespace
	last := -1
	for _, use := range c.Uses {
		// Anybody can be denied under any name.
		if !wanted[use.Service] || use.Why == consumers.Denied || use.Service == last {
			continue
		}
		last = use.Service
		k := services[use.Service]
		at := slices.IndexFunc(own, func(a *App) bool { return a.Namespace == k.Namespace })
		if at < 0 {
			at, own = len(own), append(own, m.app(k.Namespace, m.view.Consumer(&c.Peer, k.Namespace)))
			own[at].addPeer(&c.Peer)
		}
		m.subscribe(own[at], k)
	}
}

// subscribe counts one client of an application, unless that provides the service itself.
func (m *Map) subscribe(a *App, k registry.ServiceKey) {
	if a.provides[k] > 0 {
		return
	}
	a.subscribes[k]++
	if a.subscribes[k] == 1 {
		m.consumers[k] = append(m.consumers[k], a)
	}
}

func (a *App) addPeer(p *Peer) { a.peers = append(a.peers, p) }

// Apps lists the applications by namespace and name.
func (m *Map) Apps() []*App {
	all := slices.SortedFunc(maps.Values(m.apps), func(a, b *App) int {
		return cmp.Or(strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Text, b.Text))
	})
	return slices.DeleteFunc(all, func(a *App) bool { return a.guest })
}

// App is nil if there is none of that name.
func (m *Map) App(namespace, name string) *App { return m.apps[appKey{namespace, name}] }

// Shares reports whether another application is on one of an application's hosts too.
func (m *Map) Shares(a *App, host string) bool {
	for _, other := range m.apps {
		if other != a && !other.guest && other.HasHost(func(own string) bool { return own == host }) {
			return true
		}
	}
	return false
}

// Dependents counts the applications that subscribe to a service.
func (m *Map) Dependents(k registry.ServiceKey) int { return len(m.consumers[k]) }

// Describe converts an application.
func (m *Map) Describe(a *App) apiv1.Application {
	out := apiv1.Application{
		Namespace: a.Namespace, Name: a.Text, NamedBy: a.By, Instances: a.addresses(), Clients: len(a.peers),
		Hosts: a.Hosts(), SDKs: a.SDKs(), Protocols: a.protocols(),
		Provides:   m.uses(a.provides, m.troubles.Of),
		Subscribes: m.uses(a.subscribes, func(k registry.ServiceKey) string { return m.troubles.For(k, a.Text) }),
	}
	for _, use := range slices.Concat(out.Provides, out.Subscribes) {
		out.Problem = Worse(out.Problem, use.Problem)
	}
	return out
}

func (m *Map) uses(counts map[registry.ServiceKey]int, problem func(registry.ServiceKey) string) []apiv1.ServiceUse {
	uses := []apiv1.ServiceUse{}
	for _, k := range slices.SortedFunc(maps.Keys(counts), registry.ServiceKey.Compare) {
		uses = append(uses, apiv1.ServiceUse{ServiceKey: Key(k), Count: counts[k], Serving: m.serving[k], Problem: problem(k)})
	}
	return uses
}

// Severity is 0 for the most severe kind of problem, and highest for "".
func Severity(kind string) int {
	kinds := apiv1.ProblemKinds()
	if i := slices.Index(kinds, kind); i >= 0 {
		return i
	}
	return len(kinds)
}

// Worse is the more severe of two kinds.
func Worse(a, b string) string {
	if Severity(b) < Severity(a) {
		return b
	}
	return a
}

// Detail describes a service for a list.
func (m *Map) Detail(s *registry.Service) apiv1.ServiceDetail {
	var versions, zones set[string]
	for _, in := range s.Instances() {
		version, _ := in.Metadata.Get("version")
		if versions.add(version); Zone(in) != registry.DefaultCluster {
			zones.add(Zone(in))
		}
	}
	return apiv1.ServiceDetail{Serving: Serving(s.Served()), Dependents: m.Dependents(s.Key), Versions: sorted(versions), Zones: sorted(zones), Problem: m.troubles.Of(s.Key)}
}
