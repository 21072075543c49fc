package dnsapi

import (
	"context"

	"github.com/miekg/dns"
)

// maxAliases bounds a chain of CNAME records inside the zone. Services may name each other in a circle.
const maxAliases = 4

// followAlias adds the addresses behind a reply that ends in a CNAME, from the zone or from a recursor.
// Stub resolvers do not follow one themselves. Without them the CNAME stands alone.
func (s *Server) followAlias(ctx context.Context, reply, query *dns.Msg, network string) {
	kind := query.Question[0].Qtype
	if kind != dns.TypeA && kind != dns.TypeAAAA {
		return
	}
	for range maxAliases {
		if len(reply.Answer) == 0 {
			return
		}
		alias, is := reply.Answer[len(reply.Answer)-1].(*dns.CNAME)
		if !is || hasOwner(reply.Answer, alias.Target) {
			return
		}
		next := new(dns.Msg).SetQuestion(alias.Target, kind)
		if name, ours := s.zone.relative(alias.Target); ours {
			s.zone.answer(next, next.Question[0], name)
			if reply.Answer = append(reply.Answer, next.Answer...); len(next.Answer) > 0 {
				continue
			}
		} else if query.RecursionDesired {
			if found := s.forward(ctx, next.SetEdns0(defaultUDPSize, false), network); found != nil {
				reply.Answer, reply.Truncated = append(reply.Answer, found.Answer...), found.Truncated
			}
		}
		return
	}
}

func hasOwner(records []dns.RR, name string) bool {
	for _, rr := range records {
		if dns.CanonicalName(rr.Header().Name) == dns.CanonicalName(name) {
			return true
		}
	}
	return false
}
