package configplan

import (
	"net/netip"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
)

// A listener has two addresses, and a beta matches either: the one that it reports, and that of its connection. Behind
// NAT only the first tells listeners apart. With Docker's bridge, which has the same address on every host, only the second does.

// addressesOf holds the reported one first, and leaves out a text that is no IP address.
func addressesOf(c config.Client) []netip.Addr {
	both := slices.Compact([]netip.Addr{addressOf(c.Claimed), addressOf(c.Address)})
	return slices.DeleteFunc(both, func(address netip.Addr) bool { return !address.IsValid() })
}

// addressOf is the zero value for a text that is no IP address.
func addressOf(text string) netip.Addr {
	address, _ := netip.ParseAddr(text)
	return address.Unmap()
}

// crowd counts the listeners that a rule with one address would reach.
type crowd map[netip.Addr]int

func (n crowd) add(c config.Client) {
	for _, address := range addressesOf(c) {
		n[address]++
	}
}

// narrowest is the reported address, unless fewer listeners have the connection's, or as many and the next host may well
// report the same. It is zero if there is none.
func (n crowd) narrowest(c config.Client) (best netip.Addr) {
	for _, address := range addressesOf(c) {
		fewer := n[address] < n[best]
		if !best.IsValid() || fewer || hostLocal(best) && n[address] == n[best] {
			best = address
		}
	}
	return best
}

// Docker's default network, and the range of its further ones.
var dockerBridge, dockerNetworks = netip.MustParsePrefix("172.17.0.0/16"), netip.MustParsePrefix("172.16.0.0/12")

// hostLocal recognizes the addresses that mean nothing outside their host.
func hostLocal(address netip.Addr) bool {
	dockerGateway := dockerNetworks.Contains(address) && address.As4()[3] == 1
	return dockerGateway || dockerBridge.Contains(address) || address.IsLinkLocalUnicast() || address.IsLoopback()
}
