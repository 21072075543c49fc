package sockets

import (
	"net"
	"net/netip"
)

// OnLoopback reports whether only this machine can reach a listener on host:port.
func OnLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}
