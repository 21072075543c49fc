package linker

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// Topic is the peer query that Answer serves.
const Topic = "links"

// question asks a member for its settings, and with Check has it try them.
type question struct{ Check bool }

type memberLinks struct {
	Links   map[string]terms
	Mirrors mirror.Mirrors
	link.Report
}

// terms is the part of a link that all members must share.
type terms struct {
	Mirrors map[string]string
	Lend    []string
	TTL     time.Duration
}

func (t terms) equal(o terms) bool {
	return maps.Equal(t.Mirrors, o.Mirrors) && slices.Equal(t.Lend, o.Lend) && t.TTL == o.TTL
}

// Answer responds to another member.
func (l *Linker) Answer(ctx context.Context, text []byte) ([]byte, error) {
	var q question
	if err := json.Unmarshal(text, &q); err != nil {
		return nil, err
	}
	return json.Marshal(l.own(ctx, q))
}

func (l *Linker) own(ctx context.Context, q question) memberLinks {
	var refused error
	if q.Check { // a check right after an edit is about that edit
		refused = l.reload()
	}
	out := memberLinks{Links: map[string]terms{}, Mirrors: l.wanted()}
	for _, p := range l.peers() {
		out.Links[p.Name] = terms{map[string]string{}, slices.Sorted(slices.Values(p.Lend)), p.MirrorTTL()}
	}
	for _, m := range out.Mirrors {
		out.Links[m.Link].Mirrors[m.Namespace] = m.Source
	}
	if q.Check {
		out.Report = l.edition.Load().settings.Check(ctx, l.dialer, l.opts.State.ClusterID())
	}
	if refused != nil {
		out.Findings = append(out.Findings, apiv1.LinkFinding{Problem: refused.Error()})
	}
	return out
}

// nobodyWants reports whether all other members have said that their settings lack a mirror.
func (l *Linker) nobodyWants(ctx context.Context, stored mirror.Mirror) bool {
	responses := gather.Others[memberLinks](ctx, l.opts.Node.QueryPeers, Topic, question{}, time.Second)
	return !slices.ContainsFunc(l.opts.Node.Members(), func(m report.Member) bool {
		r, responded := responses[m.ID]
		want, _ := r.Mirrors.Get(stored.Namespace)
		return m.ID != l.opts.Node.ID() && (!responded || sameSource(stored, want))
	})
}

func (l *Linker) checkOthers(ctx context.Context) map[string]memberLinks {
	return gather.Others[memberLinks](ctx, l.opts.Node.QueryPeers, Topic, question{true}, link.CheckTimeout+time.Second/2)
}

// Check has each member try its own settings and files, since any of them can become the leader or carry a wait.
func (l *Linker) Check(ctx context.Context) apiv1.LinkFindings {
	var own memberLinks
	var local sync.WaitGroup
	local.Go(func() { own = l.own(ctx, question{true}) })
	responses := l.checkOthers(ctx)
	local.Wait()
	responses[l.opts.Node.ID()] = own

	out, ids := apiv1.LinkFindings{Links: []string{}, Findings: []apiv1.LinkFinding{}}, slices.Sorted(maps.Keys(responses))
	first := map[string]string{} // the member that a link is compared with
	for _, id := range slices.Backward(ids) {
		for name := range responses[id].Links {
			first[name] = id
		}
	}
	out.Links = append(out.Links, slices.Sorted(maps.Keys(first))...)
	for _, id := range ids {
		for _, f := range responses[id].Findings {
			f.Node = id
			out.Findings = append(out.Findings, f)
		}
		for _, t := range responses[id].Tokens {
			t.Node = id
			out.Tokens = append(out.Tokens, t)
		}
		for _, name := range out.Links {
			if !responses[id].Links[name].equal(responses[first[name]].Links[name]) {
				out.Findings = append(out.Findings, apiv1.LinkFinding{Link: name, Node: id, Problem: "it is missing, or differs from that of " + first[name] + ": give all members the same links"})
			}
		}
	}
	for _, m := range l.opts.Node.Members() {
		if !slices.Contains(ids, m.ID) {
			out.Unanswered = append(out.Unanswered, m.ID)
		}
	}
	return out
}
