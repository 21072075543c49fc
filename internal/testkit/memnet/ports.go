package memnet

import (
	"net"
	"net/netip"
	"syscall"
)

// firstPort leaves the ports below it to tests, for example as addresses where nobody listens.
const firstPort = 20_000

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// ports are the sockets of one protocol. Network.mu guards them.
type ports[S any] map[netip.AddrPort]*S

// parse reads host:port. It looks up no names but localhost; an empty host is all addresses.
func parse(address string) (netip.AddrPort, error) {
	host, port, err := net.SplitHostPort(address)
	switch {
	case err != nil:
		return netip.AddrPort{}, err
	case host == "localhost":
		host = loopback.String()
	case host == "" || host == "::":
		host = "0.0.0.0"
	case net.ParseIP(host) == nil:
		return netip.AddrPort{}, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
	}
	return netip.ParseAddrPort(net.JoinHostPort(host, port))
}

// bind gives a socket an address, and stores that in at before anybody can find the socket.
func bind[S any](n *Network, p *ports[S], address string, socket *S, at *netip.AddrPort) (err error) {
	if *at, err = parse(address); err != nil {
		return err
	}
	if at.Port() == 0 {
		*at = netip.AddrPortFrom(at.Addr(), n.next().Port())
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if (*p)[*at] != nil {
		return syscall.EADDRINUSE
	}
	if *p == nil {
		*p = ports[S]{}
	}
	(*p)[*at] = socket
	return nil
}

func unbind[S any](n *Network, p *ports[S], at netip.AddrPort, socket *S) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if (*p)[at] == socket {
		delete(*p, at)
	}
}

// find returns the socket that an address reaches, or nil. One that is bound to all addresses has those of loopback.
func find[S any](n *Network, p *ports[S], to netip.AddrPort) *S {
	n.mu.Lock()
	defer n.mu.Unlock()
	ip := to.Addr().Unmap()
	if socket := (*p)[netip.AddrPortFrom(ip, to.Port())]; socket != nil || !ip.IsLoopback() {
		return socket
	}
	return (*p)[netip.AddrPortFrom(netip.IPv4Unspecified(), to.Port())]
}
