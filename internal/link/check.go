package link

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/hostdial"
)

const (
	// CheckTimeout bounds Check.
	CheckTimeout = 4 * time.Second
	// Itself is the problem of a link whose servers are the cluster's own.
	Itself = "the link leads to this cluster itself: servers must name the other cluster"
)

// Report is what a node has found out about its links.
type Report struct {
	Findings []apiv1.LinkFinding
	Tokens   []apiv1.LinkToken
}

// Check asks every server of valid settings for its side of the link. ownCluster is this cluster's id, or "" if that is not known.
func (s Settings) Check(ctx context.Context, dialer *hostdial.Dialer, ownCluster string) (all Report) {
	ctx, cancel := context.WithTimeout(ctx, CheckTimeout)
	defer cancel()
	reports := make([]Report, len(s.Links))
	var checks sync.WaitGroup
	for i, p := range s.Peers(dialer) {
		checks.Go(func() { reports[i] = p.check(ctx, ownCluster) })
	}
	checks.Wait()
	for _, r := range reports {
		all.Findings = append(all.Findings, r.Findings...)
		all.Tokens = append(all.Tokens, r.Tokens...)
	}
	return all
}

func (p *Peer) check(ctx context.Context, ownCluster string) (r Report) {
	defer p.CloseIdle()
	ends, failures := make([]apiv1.LinkEnd, len(p.Servers)), make([]*Failure, len(p.Servers))
	var calls sync.WaitGroup
	for i := range p.Servers {
		calls.Go(func() {
			failures[i] = call{Peer: p, number: uint32(i)}.document(ctx, "/link?link="+url.QueryEscape(p.Name), nil, &ends[i])
		})
	}
	calls.Wait()
	first := slices.Index(failures, nil)
	works := slices.ContainsFunc(ends, func(end apiv1.LinkEnd) bool { return p.mismatch(&end, ownCluster) == "" })
	for i, f := range failures {
		if f != nil {
			r.Findings = append(r.Findings, apiv1.LinkFinding{Link: p.Name, Problem: f.Problem, Unreachable: f.Unreachable, OthersRespond: works})
			continue
		}
		problem := cmp.Or(p.mismatch(&ends[i], ownCluster), p.lendingMismatch(&ends[i]))
		if problem == "" && ends[i].Cluster != ends[first].Cluster {
			problem = "it belongs to another cluster than " + p.Servers[first]
		}
		if problem != "" {
			r.Findings = append(r.Findings, apiv1.LinkFinding{Link: p.Name, Problem: p.Servers[i] + ": " + problem, OthersRespond: works})
		}
	}
	if i := slices.IndexFunc(ends, func(end apiv1.LinkEnd) bool { return !end.TokenExpiresAt.IsZero() }); i >= 0 {
		r.Tokens = []apiv1.LinkToken{{Link: p.Name, ExpiresAt: ends[i].TokenExpiresAt}}
	}
	return r
}

// mismatch says why the two sides of a link do not fit, or is "".
func (l *Link) mismatch(other *apiv1.LinkEnd, ownCluster string) string {
	switch {
	case ownCluster != "" && other.Cluster == ownCluster:
		return Itself
	case !other.Ready:
		return "its cluster has a member without links, or limits its feature level with --max-feature-level: finish the upgrade there"
	case !other.Configured:
		return "it has no link called " + l.Name + ": add the link there too, under the same name"
	case other.Hidden > 0:
		return l.unreadable(other)
	}
	for _, m := range l.Mirror {
		if !slices.Contains(other.Lends, m.From) {
			return fmt.Sprintf("it does not export namespace %s, but %q: correct the setting mirror here, or lend there", m.From, other.Lends)
		}
	}
	return ""
}

// unreadable names what it can from these settings, because the other cluster tells no name that the token may not read.
func (l *Link) unreadable(other *apiv1.LinkEnd) string {
	for _, m := range l.Mirror {
		if !slices.Contains(other.Lends, m.From) {
			return "it exports no namespace " + m.From + " that the token may read: check the spelling in the setting mirror here and in lend there, and that the token has r for it"
		}
	}
	for _, id := range l.Lend {
		if !slices.Contains(other.Mirrors, id) {
			return "it has no mirror of namespace " + id + " that the token may read: check the spelling in the setting lend here and in mirror there, " +
				"and that the token has r for the namespace under to there"
		}
	}
	return fmt.Sprintf("the token may not read %d of the namespaces that it mirrors or exports, which the settings here lack: "+
		"rollcall doctor in that cluster names them", other.Hidden)
}

// lendingMismatch is about the other direction, and keeps no node from reading.
func (l *Link) lendingMismatch(other *apiv1.LinkEnd) string {
	for _, id := range l.Lend {
		if !slices.Contains(other.Mirrors, id) {
			return fmt.Sprintf("it does not mirror namespace %s, but %q: correct the setting lend here, or mirror there", id, other.Mirrors)
		}
	}
	for _, id := range other.Mirrors {
		if !slices.Contains(l.Lend, id) {
			return "it mirrors namespace " + id + ", which is not exported here: add it to the setting lend, or correct mirror there"
		}
	}
	return ""
}
