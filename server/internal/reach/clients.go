package reach

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/observe/problems"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

const (
	// ClientsTopic is the peer query that AnswerClients serves.
	ClientsTopic = "clients"
	// maxUses and maxClients bound one node's report.
	maxUses, maxClients = 250_000, 30_000
	// maxAiling bounds the services in a question.
	maxAiling = 500
	// fresh is for how long a census serves all callers, so that open consoles share its cost. With a console's 3 s between
	// two looks, a problem shows within 5 s.
	fresh = 1500 * time.Millisecond
)

type clientsQuestion struct {
	// Troubled leaves out what cannot be part of a problem.
	Troubled bool `json:",omitempty"`
	// Ailing are services that the asking node knows to be down or degraded. Another node may not have applied that yet.
	Ailing []registry.ServiceKey `json:",omitempty"`
}

type clientsResponse struct {
	topology.Report
	// Cut says that there were too many for the report or for the node's memory.
	Cut    bool             `json:",omitempty"`
	Claims []mistakes.Claim `json:",omitempty"`
}

// AnswerClients serves another node's question. It fails on malformed JSON.
func (r *Reach) AnswerClients(text []byte) ([]byte, error) {
	return gather.Answer(text, "question about clients", r.localClients)
}

func (r *Reach) facts(view *topology.View, clients *topology.Report) problems.Facts {
	f := problems.Facts{Now: r.opts.Now(), View: view, Timeline: r.opts.Timeline, Failures: r.opts.State.Failures(), Clients: clients, Fallbacks: r.opts.Fallbacks.Fallbacks()}
	f.StandingDrains = r.opts.Standing.StandingDrains()
	f.Sites = planner.NewSites(planner.State{Catalog: r.opts.State, Drains: f.StandingDrains, Fallbacks: f.Fallbacks}, r.opts.Mirrors.Mirrors())
	r.opts.State.ReadOutbox(func(o *outbox.Outbox) { f.Outages, f.Gaps = o.Outages(), o.Gaps() })
	switches := fallback.SwitchesSince(f.Timeline, 0)
	// A source lends only its own instances, so their outages count even while it borrows.
	maps.DeleteFunc(switches, func(k registry.ServiceKey, _ []*timeline.Event) bool {
		return len(slices.Collect(f.Fallbacks.Borrowers(k))) > 0
	})
	open, covered, ended := switches.Unserved(f.Outages, f.Gaps)
	mirrored := problems.MirrorOutages(topology.NewView(r.opts.State, nil), f.Timeline, f.Fallbacks)
	f.Outages, f.Gaps = slices.Concat(mirrored, covered, open), ended
	return f
}

func (r *Reach) localClients(q clientsQuestion) (out clientsResponse) {
	// The state is read outside the locks of connections, so the uses are screened afterwards.
	var all topology.Collector
	var lagging []consumers.Consumer
	longAgo := time.Now().Add(-overdue).UnixNano()
	visit := func(c consumers.Consumer) {
		switch {
		case all.Uses+len(lagging) >= maxUses || len(all.Clients) >= maxClients:
			out.Cut = true
		case c.Why == consumers.Disconnected:
		case c.Protocol == consumers.Watch && strings.HasSuffix(c.Service.Grouped, "*"): // it waits for no service in particular
		case c.Connected() && c.Lacks != 0 && c.Lacks < longAgo:
			lagging = append(lagging, c)
		case c.Why == consumers.Denied || c.Why == consumers.Refused && !c.Connected() && c.Protocol == consumers.GRPC: // a poller asks the next node
			all.Add(topology.PeerOf(&c.Identity), c.Service, topology.Use{Why: c.Why})
		default:
			all.Add(topology.PeerOf(&c.Identity), c.Service, topology.Use{Clusters: c.Clusters})
		}
	}
	everything := consumers.Query{}
	everything.AllNamespaces = true
	var screen *problems.Screen
	if q.Troubled {
		screen = problems.NewScreen(r.facts(topology.NewView(r.opts.State, nil), nil), q.Ailing)
	}
	switch port := r.opts.Port; {
	case port == nil:
	case screen == nil:
		port.Consumers(&everything, visit)
	default: // a walk of all subscriptions is too dear for every look at the overview; Merge drops what both queries find
		if services := screen.Services(port.Subjects()); len(services) > 0 {
			port.Consumers(&consumers.Query{Services: services}, visit)
		}
		port.Consumers(&consumers.Query{SubscriberQuery: everything.SubscriberQuery, LackingSince: longAgo}, visit)
	}
	out.Cut = !r.opts.Memory.Each(&everything, visit) || out.Cut
	r.opts.Memory.EachDenied(visit)
	for _, c := range lagging {
		use := topology.Use{Clusters: c.Clusters}
		if !c.Holds.Has(consumers.ListOf(r.opts.State.Service(c.Service))) {
			use.Why, use.Since = c.Why, c.Lacks/int64(time.Millisecond)
		}
		all.Add(topology.PeerOf(&c.Identity), c.Service, use)
	}
	out.Claims = r.opts.Claims()
	if out.Report = all.Report; screen != nil {
		out.Report = troubled(all.Report, screen)
	}
	return out
}

func troubled(all topology.Report, screen *problems.Screen) topology.Report {
	var kept topology.Collector
	for _, c := range all.Clients {
		for _, use := range c.Uses {
			if k := all.Services[use.Service]; use.Why != "" || screen.Selects(consumers.Subject{Service: k, Clusters: use.Clusters}) {
				kept.Add(c.Peer, k, use)
			}
		}
	}
	return kept.Report
}

// sharedCensus lets callers share one census for a while.
type sharedCensus struct {
	mu     sync.Mutex
	latest *censusRun
}

type censusRun struct {
	done   chan struct{}
	ended  time.Time
	census *topology.Census
	// ailing are the services whose consumers it has asked for, sorted.
	ailing []registry.ServiceKey
}

func (run *censusRun) covers(ailing []registry.ServiceKey) bool {
	return !slices.ContainsFunc(ailing, func(k registry.ServiceKey) bool {
		_, found := slices.BinarySearchFunc(run.ailing, k, registry.ServiceKey.Compare)
		return !found
	})
}

// get joins the census that is under way or fresh, or takes one. A census from before a service began to ail lacks its
// consumers, so another follows. take must bound its own time.
func (s *sharedCensus) get(ailing []registry.ServiceKey, take func() *topology.Census) *topology.Census {
	run := s.join(nil, ailing, take)
	if !run.covers(ailing) {
		run = s.join(run, ailing, take)
	}
	return run.census
}

// join returns a finished run other than outdated.
func (s *sharedCensus) join(outdated *censusRun, ailing []registry.ServiceKey, take func() *topology.Census) *censusRun {
	s.mu.Lock()
	run, mine := s.latest, false
	if run == nil || run == outdated || run.census != nil && time.Since(run.ended) >= fresh {
		run, mine = &censusRun{done: make(chan struct{}), ailing: slices.SortedFunc(slices.Values(ailing), registry.ServiceKey.Compare)}, true
		s.latest = run
	}
	s.mu.Unlock()
	if mine {
		s.finish(run, take)
	}
	<-run.done
	return run
}

// finish lets the other callers go on even if take panics.
func (s *sharedCensus) finish(run *censusRun, take func() *topology.Census) {
	census := &topology.Census{Incomplete: []string{"the clients could not be counted"}}
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		run.census, run.ended = census, time.Now()
		close(run.done)
	}()
	census = take()
}

// release frees a census that is no longer fresh.
func (s *sharedCensus) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if run := s.latest; run != nil && run.census != nil && time.Since(run.ended) >= fresh {
		s.latest = nil
	}
}

func (r *Reach) askClients(ctx context.Context, q clientsQuestion) *topology.Census {
	// Other callers share the result, so it must not end with this one's request.
	responses := gather.Others[clientsResponse](context.WithoutCancel(ctx), r.opts.Node.QueryPeers, ClientsTopic, q, peerTimeout)
	responses[r.opts.Node.ID()] = r.localClients(q)
	census := new(topology.Census)
	var reports []topology.Report
	var claims []mistakes.Claim
	for id, response := range responses {
		claims = append(claims, response.Claims...)
		if reports = append(reports, response.Report); response.Cut {
			census.Incomplete = append(census.Incomplete, id+" has more clients than it can report")
		}
	}
	census.Report = topology.Merge(reports)
	census.Shared = mistakes.SharedAddresses(claims)
	for _, m := range r.opts.Node.Members() {
		if _, heard := responses[m.ID]; !heard {
			census.Unheard = append(census.Unheard, m.ID)
		}
	}
	if slices.Sort(census.Incomplete); len(census.Unheard) > 0 {
		census.Incomplete = append(census.Incomplete,
			fmt.Sprintf("the clients of %s are not known: no response", strings.Join(census.Unheard, ", ")))
	}
	return census
}

// Problems finds those that a view shows, and returns the census that they come from. That is at most 1.5 s old, and has all
// clients or only those that may have a problem. Each census waits up to two seconds for other members.
func (r *Reach) Problems(ctx context.Context, view *topology.View, allClients bool) (*problems.Set, topology.Census) {
	census := r.clients(ctx, allClients, nil)
	found := problems.Find(r.facts(view, &census.Report))
	if len(found.Needs) > 0 && !allClients {
		census = r.clients(ctx, len(found.Needs) > maxAiling, found.Needs)
		found = problems.Find(r.facts(view, &census.Report))
	}
	found.AddShared(view, census.Shared, r.opts.Now())
	if err := r.opts.Node.Ready(); err != nil {
		census.Incomplete = append(slices.Clip(census.Incomplete), r.opts.Node.ID()+" is not ready, so its lists may be old")
	}
	return found, census
}

func (r *Reach) clients(ctx context.Context, all bool, needed []registry.ServiceKey) topology.Census {
	if all {
		return *r.everyone.get(nil, func() *topology.Census { return r.askClients(ctx, clientsQuestion{}) })
	}
	ailing := slices.Concat(needed, r.facts(topology.NewView(r.opts.State, nil), nil).Ailing())
	q := clientsQuestion{Troubled: true, Ailing: ailing[:min(len(ailing), maxAiling)]}
	return *r.suspects.get(ailing, func() *topology.Census { return r.askClients(ctx, q) })
}
