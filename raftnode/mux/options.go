package mux

import (
	"context"
	"crypto/tls"
	"net"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/raftnode/internal/hints"
)

// Options make a Mux.
type Options struct {
	// Listener is the peer port. Nil keeps the port closed: the node is alone.
	Listener net.Listener
	// Advertise is the host:port under which others reach this node.
	Advertise string
	// Secret is the cluster secret. It may be empty only together with TLS.
	Secret []byte
	// TLS, if set, demands certificates on both sides. Without it, connections are encrypted with a throwaway key.
	TLS *tls.Config
	// Reload, if set, is asked at each handshake for what has replaced Secret and TLS.
	Reload func() Credentials
	// Self is asked at each handshake, since the cluster id comes later than the port.
	Self func() Identity
	// Admit judges a peer that has authenticated; an error refuses it and tells it why.
	// Nil admits all. It must not block.
	Admit func(kind Kind, peer, target Identity) error
	// AdmitsOld reports whether a peer may still run 1.4.0, which encrypts only with certificates. Nil means never.
	AdmitsOld func() bool
	// Greeted, if set, is told of each peer that has authenticated, also of one that is then refused.
	Greeted func(peer, target Identity)
	// Referee, if set, is asked before the cluster ids are compared.
	Referee Referee
	// Dial makes outgoing TCP connections; nil means a net.Dialer, which looks the name
	// up each time unless that is too slow. Tests put faulty links here.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	// Hints, if set, are tried when a member's name does not lead to it.
	Hints *hints.Table
	// Addresses are those that this node has; nil means net.InterfaceAddrs.
	Addresses func() ([]net.Addr, error)
	Log       hclog.Logger
	// Refused counts refused connections by reason; may be nil.
	Refused *prometheus.CounterVec
}

// Credentials are what one handshake is made with.
type Credentials struct {
	Secret []byte
	// AltSecret, unless empty, is accepted too while the secret is rotated. It is never dialled with.
	AltSecret []byte
	TLS       *tls.Config
}

func (o *Options) credentials() Credentials {
	if o.Reload != nil {
		return o.Reload()
	}
	return Credentials{Secret: o.Secret, TLS: o.TLS}
}

// Bounds of the port.
const (
	// proofTimeout is how long a connection may take to authenticate.
	proofTimeout = time.Second
	// dialTimeout bounds a dial with its lookup and its handshake.
	dialTimeout = 2 * proofTimeout
	// maxUnproven bounds the connections that have not authenticated.
	maxUnproven = 1024
	// maxProven bounds the accepted connections of both kinds together; a node needs a
	// dozen for each peer.
	maxProven = 512
	// acceptQueue bounds the connections that wait for their listener.
	acceptQueue = 64
)
