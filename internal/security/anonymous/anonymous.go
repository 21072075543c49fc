// Package anonymous decides what a caller without credentials may do. The HTTP and gRPC ports both ask it.
package anonymous

import (
	"net/netip"

	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// Allowance is what one caller may do without a login. A higher one allows more. The first three allow only the
// routes that are open to all, such as the login, and differ in the advice that a refusal gives.
type Allowance uint8

// The allowances.
const (
	// Nothing is for every caller under --auth.
	Nothing Allowance = iota
	// Stranger is for another machine, in a cluster that has the default mode.
	Stranger
	// ForeignPage is for a browser that calls the node by a name which the node does not know. See Names.
	ForeignPage
	// Use is everything but administration.
	Use
	// All is everything.
	All
)

// Covers reports whether a request needs no login.
func (a Allowance) Covers(administration bool) bool {
	return a == All || a == Use && !administration
}

// ForwardingHeaders are those by which a proxy shows itself. Their values do not matter.
var ForwardingHeaders = []string{"Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-Ip"}

// Rule gives the allowance of a caller at the other end of a connection. forwarded says that the request
// has one of the ForwardingHeaders. It is cheap and safe for concurrent use.
type Rule func(peer netip.Addr, forwarded bool) Allowance

// istioSidecar is the source of the connections that Istio's sidecar passes on. Its address in IPv6, ::6, is not loopback.
var istioSidecar = netip.AddrFrom4([4]byte{127, 0, 0, 6})

// NewRule is the rule of a node. mode is the one in force, and isProxy tells the trusted proxies.
func NewRule(mode func() account.AuthMode, isProxy func(netip.Addr) bool) Rule {
	return func(peer netip.Addr, forwarded bool) Allowance {
		peer = peer.Unmap()
		proxied := forwarded || peer == istioSidecar || isProxy(peer)
		ownMachine := peer.IsLoopback() && !proxied
		switch mode := mode(); {
		case mode == account.AuthOn:
			return Nothing
		case ownMachine:
			return All
		case mode == account.AuthOff:
			return Use
		}
		return Stranger
	}
}
