package reach

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// catchUpTime is how long a member waits for the asking node's state, before it filters by address only.
const catchUpTime = 250 * time.Millisecond

// sieve applies a filter to this node's consumers. It reads the state, so its caller must hold no lock.
type sieve struct {
	consumers.Filter
	reach     *Reach
	names     *topology.View
	histories map[registry.ServiceKey]*consumers.History
	now       time.Time
}

func (r *Reach) newSieve(q *question) *sieve {
	s := &sieve{q.Filter, r, topology.NewView(r.opts.State, nil), map[registry.ServiceKey]*consumers.History{}, time.Now()}
	needsState := s.Application != "" || s.Current != nil
	if needsState && !r.hasApplied(q.Applied) { // a consumer that lacks the last change would pass for current
		s.Application = ""
		s.Current = nil
	}
	return s
}

func (r *Reach) hasApplied(index uint64) bool {
	ctx, cancel := context.WithTimeout(context.Background(), catchUpTime)
	defer cancel()
	return r.opts.State.WaitApplied(ctx, index) == nil
}

func (s *sieve) admits(id *consumers.Identity) bool {
	if !s.Locates(id) {
		return false
	}
	peer := topology.PeerOf(id)
	return s.Application == "" || s.names.MayName(&peer, id.Service.Namespace, s.Application)
}

// hasState takes a copy, since Assess changes it.
func (s *sieve) hasState(c consumers.Consumer) bool {
	if s.Current == nil {
		return true
	}
	history := s.histories[c.Service]
	if history == nil {
		history = s.reach.History(c.Service)
		s.histories[c.Service] = history
	}
	return history.Assess(&c, s.now) == *s.Current
}

// eachFiltered visits the consumers that the question's filter selects, and then those whose state other members may
// know better, such as a poller's. It reports what Memory.Each does.
func (r *Reach) eachFiltered(q *question, visit func(consumers.Consumer)) (complete bool) {
	s := r.newSieve(q)
	if r.opts.Port != nil {
		r.opts.Port.ConsumersOf(s.admits, &q.Query, func(c consumers.Consumer) {
			if s.hasState(c) {
				visit(c)
			}
		})
	}
	var remembered []consumers.Consumer
	complete = r.opts.Memory.Each(&q.Query, func(c consumers.Consumer) {
		if s.Locates(&c.Identity) {
			remembered = append(remembered, c)
		}
	})
	var undecided []int
	for i := range remembered {
		switch c := &remembered[i]; {
		case !s.admits(&c.Identity):
		case s.hasState(*c):
			visit(*c)
		case !c.Connected():
			undecided = append(undecided, i)
		}
	}
	for _, i := range undecided {
		visit(remembered[i])
	}
	return complete
}

// followUp completes the responses to a filtered question with all consumers that can stand for an absent one.
// Without its successor, which the filter need not select, that one would seem to be still away.
func (r *Reach) followUp(ctx context.Context, q question, responses map[string]response) {
	next := question{Query: q.Query, Since: q.Since, Hosts: hostsOfAbsent(responses), FollowsUp: true}
	if len(next.Hosts) == 0 {
		return
	}
	askedAgain := func(c consumers.Consumer) bool { return !next.passesOver(&c) }
	again := r.ask(ctx, next)
	for id, first := range responses {
		second, responded := again[id]
		if !responded {
			delete(responses, id)
			continue
		}
		first.Consumers = append(slices.DeleteFunc(first.Consumers, askedAgain), second.Consumers...)
		first.Closed = append(slices.DeleteFunc(first.Closed, askedAgain), second.Closed...)
		first.Connections = append(first.Connections, second.Connections...) // 1.4.0 gives them the first time
		first.Cut = first.Cut || second.Cut
		responses[id] = first
	}
}

// hostsOfAbsent has the hostAndService of the connections that have ended or are silent, sorted.
func hostsOfAbsent(responses map[string]response) (hosts []string) {
	now := time.Now()
	for _, response := range responses {
		for _, list := range [][]consumers.Consumer{response.Consumers, response.Closed} {
			for i := range list {
				if c := &list[i]; c.Connection != "" && c.EvidenceSince(now) != 0 {
					hosts = append(hosts, hostAndService(c))
				}
			}
		}
	}
	slices.Sort(hosts)
	return slices.Compact(hosts)
}
