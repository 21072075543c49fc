package server

import (
	"context"
	"net/netip"

	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

func (n *Node) mistakesTopic() gather.Topic[mistakes.Question, mistakes.Report] {
	return topicOf(n, "mistakes", func(q mistakes.Question) mistakes.Report {
		report := n.mistakes.Report(q)
		report.AddAbsent(q, n.configs)
		if q.Claims != nil {
			report.Claims = n.claims(*q.Claims)
			report.Windows = n.windows(n.state.Service(q.Claims.Service))
		}
		return report
	})
}

func (n *Node) claims(q mistakes.Claims) []mistakes.Claim {
	return n.mistakes.Claims(q, n.opts.isProxy())
}

// isProxy returns the test of whether a host is a trusted proxy.
func (o Options) isProxy() func(host string) bool {
	proxies, _ := auth.ParseProxies(o.TrustedProxies) // the node would not have started
	return func(host string) bool {
		ip, _ := netip.ParseAddr(host) // what is no address is in no network
		return proxies.Trusts(ip.Unmap().WithZone(""))
	}
}

// windows are those of the sessions behind the instances of a service, which may be nil.
func (n *Node) windows(service *registry.Service) map[string]mistakes.Window {
	if service == nil {
		return nil
	}
	windows := map[string]mistakes.Window{}
	for _, in := range service.Instances() {
		session, found := n.state.Session(in.Session)
		if !found {
			continue
		}
		w := mistakes.Window{Ended: session.Node == n.raft.ID() && !n.mistakes.IsOpen(session.ID)}
		left, silent, runs := n.sessions.Window(session)
		if runs {
			w.Left = left
		}
		if silent {
			w.SilentNode = session.Node
		}
		if w != (mistakes.Window{}) {
			windows[session.ID] = w
		}
	}
	return windows
}

// gatherMistakes waits up to a second for the other members, and another if it follows up on logins.
func (n *Node) gatherMistakes(ctx context.Context, q mistakes.Question) (all mistakes.Report) {
	reports, unheard := n.mistakesTopic().From(ctx, q, n.otherMembers())
	for _, r := range reports {
		all.Add(r)
	}
	if next := all.FollowUp(); len(next.Hosts) > 0 && len(unheard) == 0 {
		reports, unheard = n.mistakesTopic().From(ctx, next, n.otherMembers())
		for _, r := range reports {
			all.Add(mistakes.Report{Silences: r.Silences})
		}
	}
	all.Unheard = unheard
	return all
}
