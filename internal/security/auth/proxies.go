package auth

import (
	"fmt"
	"net/netip"
	"strings"
)

// Proxies are the networks whose word for where a request came from is taken. The zero
// value trusts nobody. A value is immutable.
type Proxies struct{ networks []netip.Prefix }

// ParseProxies reads networks (`10.0.0.0/8`, `2001:db8::/32`) and single addresses. The
// error names the one that is neither.
func ParseProxies(networks []string) (Proxies, error) {
	var p Proxies
	for _, text := range networks {
		network, err := netip.ParsePrefix(text)
		if err != nil {
			ip, ipErr := netip.ParseAddr(text)
			if ipErr != nil || ip.Zone() != "" {
				return Proxies{}, fmt.Errorf("%q is neither a network such as 10.0.0.0/8 nor an address", text)
			}
			network = netip.PrefixFrom(ip, ip.BitLen())
		}
		if ip := network.Addr(); ip.Is4In6() {
			if network.Bits() < 96 {
				return Proxies{}, fmt.Errorf("%q: write networks of IPv4 as such", text)
			}
			network = netip.PrefixFrom(ip.Unmap(), network.Bits()-96)
		}
		p.networks = append(p.networks, network.Masked())
	}
	return p, nil
}

// Client is the address of the client behind a peer. forwarded are the lines of the header
// X-Forwarded-For: each proxy adds at its right end who spoke to it. So it is read from
// there, as long as a proxy that is trusted says so, and ends at the first that is not
// trusted. What is no address ends it too, at the proxy that said it. From a peer that is
// not trusted nothing of it counts.
func (p Proxies) Client(peer string, forwarded []string) string {
	if len(p.networks) == 0 || !p.trusts(peer) {
		return peer
	}
	client := peer
	for i := len(forwarded) - 1; i >= 0; i-- {
		for rest, more := forwarded[i], true; more; {
			var hop string
			if at := strings.LastIndexByte(rest, ','); at >= 0 {
				rest, hop = rest[:at], rest[at+1:]
			} else {
				rest, hop, more = "", rest, false
			}
			ip, ok := hopAddress(strings.TrimSpace(hop))
			if !ok {
				return client
			}
			if client = ip.String(); !p.Trusts(ip) {
				return client
			}
		}
	}
	return client
}

// hopAddress reads an address as proxies write it: bare, in brackets, or with a port.
func hopAddress(text string) (netip.Addr, bool) {
	if withPort, err := netip.ParseAddrPort(text); err == nil {
		return withPort.Addr().Unmap().WithZone(""), true
	}
	if inside, found := strings.CutPrefix(text, "["); found {
		text = strings.TrimSuffix(inside, "]")
	}
	ip, err := netip.ParseAddr(text)
	return ip.Unmap().WithZone(""), err == nil
}

func (p Proxies) trusts(peer string) bool {
	ip, err := netip.ParseAddr(peer)
	return err == nil && p.Trusts(ip.Unmap().WithZone(""))
}

// Trusts reports whether an address is that of a trusted proxy. An address of IPv4 must not be mapped to IPv6.
func (p Proxies) Trusts(ip netip.Addr) bool {
	for _, network := range p.networks {
		if network.Contains(ip) {
			return true
		}
	}
	return false
}
