// Package problems says which services are down, misdirected, degraded or behind, or would not fail over. It is pure, and the one place with those rules.
// docs/problems.md describes them.
package problems

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

const (
	// restart is how long a service may lack instances after a clean deregistration.
	restart = time.Minute
	// maxApplications bounds those that a problem names.
	maxApplications = 20

	causeNearMiss, causeFailed, causeMinimum = "near_miss", "failed", "below_minimum"
)

// Timeline reads the events of the replicated state.
type Timeline interface {
	Events(timeline.Query) []*timeline.Event
}

// Facts are what problems are derived from.
type Facts struct {
	Now      time.Time
	View     *topology.View
	Timeline Timeline
	Outages  []*outbox.Outage
	Gaps     []*outbox.Gap
	Failures []outbox.Failure
	// Clients has at least the uses that a Screen selects, and those with a reason.
	Clients        *topology.Report
	StandingDrains standing.Rules
	Fallbacks      fallback.Rules
	// Sites reads the whole state, whatever View shows.
	Sites planner.Sites
}

type key struct {
	kind            string
	service         registry.ServiceKey
	cause, clusters string
}

type problem struct {
	apiv1.Problem
	apps map[string]int
	last *topology.Client // so that a client counts once
}

// Set is the problems that one caller may see.
type Set struct {
	// Needs are the services whose subscriptions the result depends on, although a Screen does not select them by itself.
	Needs []registry.ServiceKey

	byService map[registry.ServiceKey][]*problem
	all       []*problem
}

type finder struct {
	Facts
	misses  misses
	own     ownClients
	outages map[registry.ServiceKey]*outbox.Outage
	found   map[key]*problem
	downs   map[registry.ServiceKey]*problem
	// astray is the near miss of each subscription, or nil.
	astray  map[consumers.Subject]*apiv1.NearMiss
	looping map[registry.ServiceKey]loop
	held    map[registry.ServiceKey]*heldService
	// opaqueUsers are the hosts that subscribe to an opaque Dubbo application of a group.
	opaqueUsers map[groupIn]map[string]bool
}

// Find applies the rules.
func Find(facts Facts) *Set {
	f := finder{Facts: facts, misses: misses{view: facts.View}, outages: map[registry.ServiceKey]*outbox.Outage{}, found: map[key]*problem{},
		astray: map[consumers.Subject]*apiv1.NearMiss{}, own: ownClients{Facts: &facts}, held: facts.heldServices(),
		downs: map[registry.ServiceKey]*problem{}, looping: facts.loops(), opaqueUsers: map[groupIn]map[string]bool{}}
	for _, o := range f.Outages {
		f.outages[o.Service] = o
	}
	losses := f.losses()
	for i := range f.Clients.Clients {
		c := &f.Clients.Clients[i]
		for _, use := range c.Uses {
			if k := f.Clients.Services[use.Service]; f.View.MayRead(k) {
				f.affect(f.judge(c, k, use), c, k)
				if loss := cmp.Or(losses[k], losses[f.provider(k)]); loss != nil && use.Why != consumers.Denied && !f.own.has(&c.Peer, k) {
					f.affect(loss, c, k)
				}
			}
		}
	}
	for k := range losses { // an outage that counts, or that an operator has ended, says all
		if f.downs[k] != nil || f.outages[k] != nil && f.outages[k].Cause == outbox.Dismissed {
			delete(f.found, key{apiv1.ProblemDegraded, k, causeFailed, ""})
		}
	}
	f.findLostFailovers()
	set := &Set{byService: map[registry.ServiceKey][]*problem{}}
	for group := range f.opaqueUsers {
		set.Needs = slices.AppendSeq(set.Needs, maps.Keys(f.misses.dubboIn(group).opaque))
	}
	for _, k := range slices.SortedFunc(maps.Keys(f.found), compare) {
		p := f.found[k]
		p.finish()
		set.all, set.byService[k.service] = append(set.all, p), append(set.byService[k.service], p)
	}
	return set
}

// losses adds the problems that a service has even without consumers.
func (f *finder) losses() map[registry.ServiceKey]*problem {
	losses := map[registry.ServiceKey]*problem{}
	for k, loss := range f.degraded() {
		losses[k] = f.problem(key{apiv1.ProblemDegraded, k, causeFailed, ""}, loss.last)
		losses[k].Lost = loss.missing
	}
	for _, s := range f.View.BelowMinimum() {
		losses[s.Key] = f.shortage(s)
	}
	for k := range f.looping {
		if f.minimum(k) != nil && !f.mayBeEmpty(k) && f.isDown(k) {
			losses[k] = f.down(k)
		}
	}
	return losses
}

func compare(a, b key) int {
	return cmp.Or(topology.Severity(a.kind)-topology.Severity(b.kind), a.service.Compare(b.service), strings.Compare(a.cause, b.cause),
		strings.Compare(a.clusters, b.clusters))
}

// judge returns the problem that a use is part of, or nil.
func (f *finder) judge(c *topology.Client, k registry.ServiceKey, use topology.Use) *problem {
	provider := f.provider(k)
	outage := f.outages[provider]
	switch {
	case use.Why == consumers.Denied, use.Why == consumers.Refused && use.Since == 0:
		return f.problem(key{apiv1.ProblemMisdirected, k, string(use.Why), ""}, 0)
	case provider == k && f.isDown(k) && !f.own.has(&c.Peer, k):
		return f.down(k)
	case provider != k && !f.borrows(k) && !f.mayBeEmpty(k) && f.fails(provider):
		return f.starved(c, k, provider)
	case use.Why != "":
		return f.problem(key{apiv1.ProblemBehind, k, string(use.Why), ""}, use.Since)
	case outage != nil && outage.Cause != outbox.Dismissed: // it restarts
		return nil
	}
	// A service that has had instances in this namespace is not mistaken for that of another environment.
	if miss := f.nearMiss(k, use.Clusters); miss != nil && (outage == nil || miss.Namespace == k.Namespace) && !f.own.has(&c.Peer, k) && !f.usesOpaque(c, k) {
		id := key{apiv1.ProblemMisdirected, k, causeNearMiss, ""}
		if miss.Cluster != "" {
			id.clusters = use.Clusters
		}
		p := f.problem(id, 0)
		p.NearMiss = miss
		return p
	}
	return nil
}

func (f *finder) isDown(k registry.ServiceKey) bool { return f.fails(k) && !f.borrows(k) }

// fails looks at a service's own instances.
func (f *finder) fails(k registry.ServiceKey) bool {
	if f.held[k] != nil {
		return true
	}
	o := f.outages[k]
	lasts := o != nil && o.Cause != outbox.Dismissed && (o.Cause != outbox.ByDeregistration || f.Now.Sub(time.UnixMilli(o.Since)) >= restart)
	if f.mayBeEmpty(k) { // workers that exit without deregistering are unhealthy until they expire
		unhealthy := func(in *registry.Instance) bool { return in.Enabled && !in.Healthy }
		s := cmp.Or(f.View.Service(k), &registry.Service{})
		return lasts && f.Now.Sub(time.UnixMilli(o.Since)) >= restart && slices.ContainsFunc(s.Instances(), unhealthy)
	}
	return lasts || f.looping[k] != nil
}

// down finds or adds the problem of a service that has a loop or an outage, or is held.
func (f *finder) down(k registry.ServiceKey) *problem {
	p, l := f.downs[k], f.looping[k]
	switch {
	case p != nil:
		return p
	case f.held[k] != nil:
		p = f.heldDown(k)
	case l != nil:
		p = f.problem(key{apiv1.ProblemDown, k, l.last().Cause, ""}, l[0].Since)
		p.Gaps, p.GapSeconds = len(l), int(l.length().Seconds())
	default:
		p = f.problem(key{apiv1.ProblemDown, k, f.outages[k].Cause, ""}, f.outages[k].Since)
	}
	p.NearMiss, f.downs[k] = f.moved(k), p
	return p
}

// moved is another group or spelling under which a service that is down has instances. Another namespace is no hint: it is usually another environment.
func (f *finder) moved(k registry.ServiceKey) *apiv1.NearMiss {
	if miss := f.misses.elsewhere(k); miss != nil && miss.Namespace == k.Namespace {
		return miss
	}
	return nil
}

func (f *finder) nearMiss(k registry.ServiceKey, clusters string) *apiv1.NearMiss {
	subject := consumers.Subject{Service: k, Clusters: clusters}
	miss, known := f.astray[subject]
	if !known {
		if miss = f.misses.of(k, clusters); miss != nil && miss.Cluster != "" && f.restarts(k, clusters) {
			miss = nil
		}
		f.astray[subject] = miss
	}
	return miss
}

// restarts reports whether an instance of one of the clusters has just deregistered.
func (f *finder) restarts(k registry.ServiceKey, clusters string) bool {
	asked := splitClusters(clusters)
	recent := f.Timeline.Events(timeline.Query{Namespace: k.Namespace, Grouped: k.Grouped, Kind: timeline.Deregistered, Since: f.Now.Add(-restart).UnixMilli()})
	return slices.ContainsFunc(recent, func(e *timeline.Event) bool { return slices.Contains(asked, e.Cluster) })
}

// problem finds or adds one, and keeps its earliest time.
func (f *finder) problem(k key, since int64) *problem {
	p := f.found[k]
	if p == nil {
		p = &problem{apps: map[string]int{}}
		p.Problem = apiv1.Problem{Kind: k.kind, ServiceKey: topology.Key(k.service), Cause: k.cause, Clusters: k.clusters, Serving: topology.Serving(f.View.Service(k.service))}
		p.MinInstances, p.BorrowedFrom, f.found[k] = f.minimum(k.service), fallback.From(f.View.Service(k.service)), p
	}
	if at := apiv1.Time(since); since > longAgo && (p.Since.IsZero() || at.Before(p.Since)) {
		p.Since = at
	}
	return p
}

// affect adds a client to a problem, unless that is nil.
func (f *finder) affect(p *problem, c *topology.Client, k registry.ServiceKey) {
	if p != nil && p.last != c {
		p.last = c
		p.Consumers++
		p.apps[f.View.Consumer(&c.Peer, k.Namespace).Text]++
	}
}

func (p *problem) finish() {
	all := make([]apiv1.ApplicationRef, 0, len(p.apps))
	for name, n := range p.apps {
		all = append(all, apiv1.ApplicationRef{Name: name, Clients: n})
	}
	slices.SortFunc(all, func(a, b apiv1.ApplicationRef) int {
		return cmp.Or(b.Clients-a.Clients, strings.Compare(a.Name, b.Name))
	})
	p.Applications = all[:min(len(all), maxApplications)]
	p.MoreApplications, p.Summary = len(all)-len(p.Applications), summary(&p.Problem)
	if p.Kind == apiv1.ProblemDown && p.Failover != nil {
		p.Summary += "; it does not fail over: " + obstacle(p.Failover)
	}
	if p.BorrowedFrom != "" {
		p.Summary += "; it falls back to " + p.BorrowedFrom
	}
}

// List has the most severe first, and within a kind is sorted by service.
func (s *Set) List() []apiv1.Problem {
	list := make([]apiv1.Problem, len(s.all))
	for i, p := range s.all {
		list[i] = p.Problem
	}
	return list
}

// Of is the kind of the most severe problem of a service itself, or "".
func (s *Set) Of(k registry.ServiceKey) string {
	for _, p := range s.byService[k] {
		if p.Kind == apiv1.ProblemDown || p.Kind == apiv1.ProblemDegraded || p.Kind == apiv1.ProblemMisdirected && p.Serving == 0 {
			return p.Kind
		}
	}
	return ""
}

// For is the kind of the most severe problem that an application has with a service now, or "".
func (s *Set) For(k registry.ServiceKey, app string) string {
	for _, p := range s.byService[k] {
		if p.apps[app] > 0 && p.Kind != apiv1.ProblemNoFailover {
			return p.Kind
		}
	}
	return ""
}
