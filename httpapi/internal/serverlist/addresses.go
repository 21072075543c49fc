package serverlist

import (
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// endpointPort is where SDKs look for the address server by default.
const endpointPort = "8080"

// view is what a node knows of its cluster.
type view struct {
	self    string
	serves  bool
	members []report.Member
}

// client is how a request reached the node.
type client struct {
	peer string // its source address
	host string // its Host header
	port int    // the node's own port
}

// addresses are the sorted HTTP addresses that a client should use.
func (v view) addresses(c client) (list []string) {
	// A node without a majority may be the one that is cut off. If it listed only itself, its clients could not leave it.
	unsure := v.serves && !v.hearsMajority()
	for _, m := range v.members {
		if !alive(m) && !unsure {
			continue
		}
		// A single node advertises loopback by default, also behind a proxy on its own machine.
		if reachable(m.Address, isLoopback(c.peer) && len(v.members) > 1) {
			list = append(list, m.Address)
		} else if dialed, ok := c.dialed(); ok && m.ID == v.self {
			list = append(list, dialed)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// alive includes a member that is late, since SDKs leave a node as soon as it is not listed.
func alive(m report.Member) bool {
	return m.State == report.MemberUp || m.State == report.MemberSuspicious
}

func (v view) hearsMajority() bool {
	voters, up := 0, 0
	for _, m := range v.members {
		if m.Voter {
			voters++
			if m.State == report.MemberUp {
				up++
			}
		}
	}
	return 2*up > voters
}

// reachable reports whether an advertised address leads to its node, for a client on this or another machine.
func reachable(address string, sameMachine bool) bool {
	host, port, err := net.SplitHostPort(address)
	return err == nil && host != "" && port != "0" && !net.ParseIP(host).IsUnspecified() && (sameMachine || !isLoopback(host))
}

func isLoopback(host string) bool {
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}

// dialed is this node's address as the client knows it, which holds behind a container's port mapping too.
// A default port is taken to be forwarded for this list alone, without a gRPC port beside it.
func (c client) dialed() (address string, ok bool) {
	u := url.URL{Host: c.host}
	port := u.Port()
	if port == "" || port == endpointPort {
		port = strconv.Itoa(c.port)
	}
	return net.JoinHostPort(u.Hostname(), port), registry.ValidateIP(u.Hostname()) == nil
}
