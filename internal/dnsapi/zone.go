package dnsapi

import (
	"encoding/hex"
	"math"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"

	"github.com/miekg/dns"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// addrLabel holds a name for every IP address: the target of an SRV record must be a name.
	addrLabel = "addr"
	// maxRecords bounds an answer. A larger service is answered with a random sample.
	maxRecords = 200
	// topWeight is the SRV weight of the heaviest instance; the others keep their ratio to it.
	topWeight = 10_000
)

// zone makes the answers for names in the domain.
type zone struct {
	origin string // in lower case, with the final dot
	ttl    uint32
	server string // this node's host name or IP address
	state  State
	names  *names
}

// relative returns a name in lower case without the origin; false when it is outside the zone.
func (z *zone) relative(name string) (string, bool) {
	if name = strings.ToLower(name); name == z.origin {
		return "", true
	}
	return strings.CutSuffix(name, "."+z.origin)
}

// answer fills in the reply to a question for a relative name.
func (z *zone) answer(reply *dns.Msg, q dns.Question, name string) {
	if q.Qtype == dns.TypeANY {
		z.answerAny(reply, q, name)
		return
	}
	keys, exists := z.names.lookup(name)
	if len(keys) > 1 {
		keys = slices.DeleteFunc(slices.Clone(keys), z.empty)
	}
	if len(keys) > 1 && slices.ContainsFunc(keys, z.owned) {
		keys = slices.DeleteFunc(keys, func(k registry.ServiceKey) bool { return !z.owned(k) })
	}
	switch ip, isAddress := parseAddressName(name); {
	case len(keys) > 1:
		fail(reply, dns.ExtendedErrorCodeOther, "several services have this name when case is ignored: rename one")
		return
	case len(keys) == 1 && q.Qtype == dns.TypeSRV:
		z.addServices(reply, q, z.serving(keys[0]))
	case len(keys) == 1:
		z.addAddresses(reply, q, z.serving(keys[0]))
	case isAddress && typeOf(ip) == q.Qtype:
		reply.Answer = []dns.RR{z.address(q.Name, ip)}
	case name == "" && q.Qtype == dns.TypeSOA:
		reply.Answer = []dns.RR{z.soa()}
	case name == "" && q.Qtype == dns.TypeNS:
		if target, ok := z.target(reply, z.server); ok {
			reply.Answer = []dns.RR{&dns.NS{Hdr: z.header(q.Name, dns.TypeNS), Ns: target}}
		}
	case !exists && !isAddress && name != "" && name != addrLabel:
		reply.Rcode = dns.RcodeNameError
	}
	reply.Authoritative = true
	if len(reply.Answer) == 0 { // the SOA says how long that may be cached (RFC 2308, 3)
		reply.Ns = []dns.RR{z.soa()}
	}
}

// answerAny gives the first set of records that the name has (RFC 8482, 4.1).
func (z *zone) answerAny(reply *dns.Msg, q dns.Question, name string) {
	for _, q.Qtype = range []uint16{dns.TypeA, dns.TypeAAAA, dns.TypeSOA} {
		reply.Ns = nil
		if z.answer(reply, q, name); len(reply.Answer) > 0 || reply.Rcode != dns.RcodeSuccess {
			return
		}
	}
}

func (z *zone) empty(key registry.ServiceKey) bool {
	service := z.state.Service(key).Served()
	return service == nil || service.Len() == 0
}

// owned keeps a borrowed name from making one of the namespace ambiguous.
func (z *zone) owned(key registry.ServiceKey) bool { return !z.state.Service(key).OnlyBorrows() }

// serving returns, shuffled, the instances that are healthy, enabled and have a weight.
func (z *zone) serving(key registry.ServiceKey) []*registry.Instance {
	service := z.state.Service(key).Served()
	if service == nil {
		return nil
	}
	hosts := registry.SelectV2(service, registry.Query{HealthyOnly: true}).Hosts
	instances := make([]*registry.Instance, 0, len(hosts))
	for _, host := range hosts {
		if host.Weight > 0 {
			instances = append(instances, host.Instance)
		}
	}
	rand.Shuffle(len(instances), func(i, j int) { instances[i], instances[j] = instances[j], instances[i] })
	return instances
}

// addAddresses names each address of the family asked for once (RFC 2181, 5). If all instances have
// host names, the name is an alias of one.
func (z *zone) addAddresses(reply *dns.Msg, q dns.Question, instances []*registry.Instance) {
	if !slices.ContainsFunc(instances, func(in *registry.Instance) bool { _, ok := ipOf(in.IP); return ok }) {
		z.addAlias(reply, q, instances)
		return
	}
	seen := map[netip.Addr]bool{}
	for _, in := range instances {
		if len(seen) == maxRecords {
			return
		}
		if ip, ok := ipOf(in.IP); ok && typeOf(ip) == q.Qtype && !seen[ip] {
			seen[ip] = true
			reply.Answer = append(reply.Answer, z.address(q.Name, ip))
		}
	}
}

// addServices adds an SRV record for each instance, and the addresses of their targets.
func (z *zone) addServices(reply *dns.Msg, q dns.Question, instances []*registry.Instance) {
	instances = instances[:min(len(instances), maxRecords)]
	var heaviest float64
	for _, in := range instances {
		heaviest = max(heaviest, in.Weight)
	}
	for _, in := range instances {
		target, ok := z.target(reply, in.IP)
		if !ok {
			continue
		}
		reply.Answer = append(reply.Answer, &dns.SRV{Hdr: z.header(q.Name, dns.TypeSRV), Priority: 1,
			Weight: uint16(math.Ceil(in.Weight / heaviest * topWeight)), Port: in.Port, Target: target})
	}
	reply.Answer, reply.Extra = dns.Dedup(reply.Answer, nil), dns.Dedup(reply.Extra, nil)
}

func (z *zone) addAlias(reply *dns.Msg, q dns.Question, instances []*registry.Instance) {
	if q.Qtype != dns.TypeA && q.Qtype != dns.TypeAAAA && q.Qtype != dns.TypeCNAME {
		return
	}
	for _, in := range instances {
		if target, ok := z.target(reply, in.IP); ok {
			reply.Answer = []dns.RR{&dns.CNAME{Hdr: z.header(q.Name, dns.TypeCNAME), Target: target}}
			return
		}
	}
}

// target is the domain name of a host, if it can have one. For an IP address it adds the additional record.
func (z *zone) target(reply *dns.Msg, host string) (name string, ok bool) {
	if ip, isIP := ipOf(host); isIP {
		name = hex.EncodeToString(ip.AsSlice()) + "." + addrLabel + "." + z.origin
		reply.Extra = append(reply.Extra, z.address(name, ip))
		return name, true
	}
	_, ok = dns.IsDomainName(dns.Fqdn(host))
	return dns.Fqdn(host), ok
}

func (z *zone) address(name string, ip netip.Addr) dns.RR {
	if ip.Is4() {
		return &dns.A{Hdr: z.header(name, dns.TypeA), A: ip.AsSlice()}
	}
	return &dns.AAAA{Hdr: z.header(name, dns.TypeAAAA), AAAA: ip.AsSlice()}
}

// soa has the applied index as its serial. The zone is never transferred, so the timers of
// secondaries are only customary values.
func (z *zone) soa() dns.RR {
	return &dns.SOA{Hdr: z.header(z.origin, dns.TypeSOA), Ns: z.origin, Mbox: "hostmaster." + z.origin,
		Serial: uint32(z.state.Applied()), Refresh: 3600, Retry: 600, Expire: 86400, Minttl: z.ttl}
}

func (z *zone) header(name string, kind uint16) dns.RR_Header {
	return dns.RR_Header{Name: name, Rrtype: kind, Class: dns.ClassINET, Ttl: z.ttl}
}

// ipOf is false for a host name.
func ipOf(host string) (netip.Addr, bool) {
	ip, err := netip.ParseAddr(registry.BareIP(host))
	return ip.Unmap().WithZone(""), err == nil
}

func typeOf(ip netip.Addr) uint16 {
	if ip.Is4() {
		return dns.TypeA
	}
	return dns.TypeAAAA
}

// parseAddressName reads a relative name such as 0a000001.addr.
func parseAddressName(name string) (netip.Addr, bool) {
	digits, found := strings.CutSuffix(name, "."+addrLabel)
	if !found {
		return netip.Addr{}, false
	}
	raw, err := hex.DecodeString(digits)
	ip, ok := netip.AddrFromSlice(raw)
	return ip, ok && err == nil
}
