package dnsapi

import (
	"context"
	"slices"
	"time"

	"github.com/miekg/dns"

	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

const (
	// defaultUDPSize passes any IPv6 link unfragmented; maxUDPSize is all that an IPv4 datagram holds.
	defaultUDPSize, maxUDPSize = 1232, 65507
	// maxForwards bounds the queries that wait for a recursor, forwardTimeout each try.
	maxForwards    = 64
	forwardTimeout = 2 * time.Second
)

// handle answers one query. Beyond maxQueries at once it drops it, and the resolver asks again.
func (s *Server) handle(ctx context.Context, w dns.ResponseWriter, query *dns.Msg) {
	if !s.queries.TryAcquire(1) {
		s.answers.WithLabelValues("dropped").Inc()
		return
	}
	defer s.queries.Release(1)
	network := w.LocalAddr().Network()
	reply := s.reply(ctx, query, network)
	fit(reply, s.sizeLimit(query, network))
	outcome := dns.RcodeToString[reply.Rcode]
	if w.WriteMsg(reply) != nil {
		outcome = "dropped"
		_ = w.Close() // a stream may hold half an answer
	}
	s.answers.WithLabelValues(outcome).Inc()
}

func (s *Server) reply(ctx context.Context, query *dns.Msg, network string) *dns.Msg {
	reply := new(dns.Msg).SetReply(query)
	reply.RecursionAvailable = len(s.opts.Recursors) > 0
	if edns := query.IsEdns0(); edns != nil {
		reply.SetEdns0(uint16(s.opts.UDPSize), edns.Do()) // RFC 3225, 3
	}
	if reply.Rcode = check(query); reply.Rcode != dns.RcodeSuccess {
		return reply
	}
	q := query.Question[0]
	switch name, ours := s.zone.relative(q.Name); {
	case ours && !s.ready(): // not NXDOMAIN, which would be cached
		fail(reply, dns.ExtendedErrorCodeNotReady, "this node is not ready: ask another")
	case ours:
		s.opts.AwaitCurrent(ctx)
		s.zone.answer(reply, q, name)
		s.followAlias(ctx, reply, query, network)
	case reply.RecursionAvailable && query.RecursionDesired:
		if answer := s.forward(ctx, query, network); answer != nil {
			return answer
		}
		fail(reply, dns.ExtendedErrorCodeNetworkError, "no recursor answered")
	default:
		reply.Rcode = dns.RcodeRefused
	}
	return reply
}

// ready tells whether the zone is served.
func (s *Server) ready() bool {
	if !s.opts.Condition().Serves() {
		s.synced.Store(false)
		return false
	}
	if !s.synced.Load() {
		// The change feed may still be working through the log that the node caught up with.
		s.ServiceChanged(notify.ChangeTask{Kind: notify.TaskResync})
		s.synced.Store(true)
	}
	return true
}

// check returns the response code for a query that is not served whatever its name.
func check(query *dns.Msg) int {
	switch edns := query.IsEdns0(); {
	case query.Opcode != dns.OpcodeQuery:
		return dns.RcodeNotImplemented
	case len(query.Question) != 1, countOPT(query) > 1: // RFC 6891, 6.1.1
		return dns.RcodeFormatError
	case edns != nil && edns.Version() != 0:
		return dns.RcodeBadVers // RFC 6891, 6.1.3
	}
	if q := query.Question[0]; q.Qclass != dns.ClassINET || q.Qtype == dns.TypeAXFR || q.Qtype == dns.TypeIXFR {
		return dns.RcodeRefused
	}
	return dns.RcodeSuccess
}

func countOPT(query *dns.Msg) (n int) {
	for _, rr := range query.Extra {
		if rr.Header().Rrtype == dns.TypeOPT {
			n++
		}
	}
	return n
}

// forward returns the answer of the first recursor that has one, else nil.
func (s *Server) forward(ctx context.Context, query *dns.Msg, network string) *dns.Msg {
	if !s.forwards.TryAcquire(1) {
		return nil
	}
	defer s.forwards.Release(1)
	client := dns.Client{Net: network, Timeout: forwardTimeout}
	for _, recursor := range s.opts.Recursors {
		answer, _, err := client.ExchangeContext(ctx, query, recursor)
		if err == nil && answer.Rcode != dns.RcodeServerFailure && answer.Rcode != dns.RcodeRefused {
			return answer
		}
	}
	return nil
}

// fail makes a reply a SERVFAIL, with the reason for clients that speak EDNS (RFC 8914).
func fail(reply *dns.Msg, code uint16, reason string) {
	reply.Rcode = dns.RcodeServerFailure
	if edns := reply.IsEdns0(); edns != nil {
		edns.Option = append(edns.Option, &dns.EDNS0_EDE{InfoCode: code, ExtraText: reason})
	}
}

// sizeLimit is the longest answer that the sender of a query takes, in bytes.
func (s *Server) sizeLimit(query *dns.Msg, network string) int {
	if network == "tcp" {
		return dns.MaxMsgSize
	}
	if edns := query.IsEdns0(); edns != nil {
		return min(max(int(edns.UDPSize()), dns.MinMsgSize), s.opts.UDPSize)
	}
	return dns.MinMsgSize
}

// fit shortens a reply. Additional records go first, and without TC (RFC 2181, 9).
func fit(reply *dns.Msg, limit int) {
	if reply.Compress = false; reply.Len() <= limit {
		return
	}
	if reply.Compress = true; reply.Len() <= limit {
		return
	}
	reply.Extra = slices.DeleteFunc(reply.Extra, func(rr dns.RR) bool { return rr.Header().Rrtype != dns.TypeOPT })
	reply.Truncate(limit)
}
