// Package ipaddr compares the addresses of instances and clients by value. An SDK registers [fd00:0:0:0:0:0:0:5] where
// Kubernetes and an operator write fd00::5.
//
// It is for requests only. The state is keyed by the registered text, so Apply must not use it.
package ipaddr

import (
	"net/netip"
	"strings"
)

// Same reports whether two texts, without ports, name the same host. Brackets, case and the way in which an IPv6 address is
// shortened do not count, and an IPv4-mapped address is its IPv4 address. A zone counts only on a link-local address,
// because Java also appends the interface to others. Host names are not resolved.
func Same(a, b string) bool {
	if strings.EqualFold(a, b) && !strings.Contains(a, "%") {
		return true
	}
	if !strings.Contains(a, ":") && !strings.Contains(b, ":") {
		return a == b
	}
	x, ok := Parse(a)
	if !ok {
		return a == b
	}
	y, _ := Parse(b)
	return x == y
}

// Canonical is the one spelling of all addresses or host names that are the Same, for use as a key. It has no brackets.
func Canonical(text string) string {
	if strings.Contains(text, ":") {
		if ip, ok := Parse(text); ok {
			return ip.String()
		}
	}
	if strings.Contains(text, "%") {
		return text
	}
	return strings.ToLower(text)
}

// Parse is the value that Same compares. ok is false for a text that is no IP address, such as a host name.
func Parse(text string) (ip netip.Addr, ok bool) {
	if strings.HasPrefix(text, "[") && strings.HasSuffix(text, "]") && strings.Contains(text, ":") {
		text = text[1 : len(text)-1]
	}
	ip, err := netip.ParseAddr(text)
	if err != nil {
		return netip.Addr{}, false
	}
	if !ip.IsLinkLocalUnicast() {
		ip = ip.WithZone("")
	}
	return ip.Unmap(), true
}
