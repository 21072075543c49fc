// Package proxyhint recognizes connections from a proxy that is set up in a way that cannot work, and
// logs and remembers what to change. It only looks: no connection is treated differently. It starts no goroutines.
package proxyhint

import (
	"net"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/time/rate"
)

// Hint is one mistake in the setup of a proxy.
type Hint uint8

// The mistakes.
const (
	ProxyProtocol Hint = iota
	CallProxy
	HTTP2OnHTTPPort
	HTTP1OnGRPCPort
)

// texts say what was seen, and after a semicolon what to change.
var texts = [...]string{
	ProxyProtocol: "a connection began with the PROXY protocol, which rollcall does not read; " +
		"remove send-proxy (HAProxy) or proxy_protocol (nginx)",
	CallProxy: "a proxy forwards gRPC call by call, but all calls of a client must share one connection; " +
		"use a stream section instead of grpc_pass (nginx), or mode tcp (HAProxy)",
	HTTP2OnHTTPPort: "a connection began with HTTP/2, but this port takes HTTP/1.1; " +
		"forward gRPC as TCP to the gRPC port, by default 1000 above the HTTP port",
	HTTP1OnGRPCPort: "a connection began with HTTP/1, but this port takes gRPC; " +
		"give clients and commands the HTTP port, and have a proxy forward the gRPC port as TCP, with a stream section (nginx) or mode tcp (HAProxy)",
}

// interval is the least time between two lines with the same hint.
const interval = time.Minute

// Log writes the hints of one port. It is safe for concurrent use.
type Log struct {
	log    hclog.Logger
	recent *Recent
	port   string
	limits [len(texts)]rate.Sometimes
}

// Warn logs a hint about a connection from peer, unless the same hint was logged within a minute.
func (l *Log) Warn(h Hint, peer net.Addr) {
	l.recent.add(l.port, h, peer)
	l.limits[h].Do(func() { l.log.Warn(texts[h], "peer", peer.String(), "see", "docs/proxies.md") })
}
