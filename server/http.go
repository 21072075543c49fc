package server

import (
	"errors"
	"fmt"
	"net"
	"net/http"

	"github.com/rollcall-io/rollcall/httpapi/fastpath"
	"github.com/rollcall-io/rollcall/internal/console"
	"github.com/rollcall-io/rollcall/internal/limits/connlimit"
	"github.com/rollcall-io/rollcall/internal/system/quickio"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

// probePaths are answered also when all connections are taken, and without TLS.
var probePaths = []string{"/livez", "/readyz"}

// listenForClients opens the HTTP or the gRPC port.
func (n *Node) listenForClients(network, address string) (net.Listener, error) {
	if n.opts.PlainSockets {
		return sockets.Listen(network, address)
	}
	return quickio.Listen(network, address)
}

// listenHTTP opens the HTTP port and builds its server.
func (n *Node) listenHTTP() error {
	listener, err := n.listenForClients("tcp", n.opts.HTTPAddr)
	if err != nil {
		return fmt.Errorf("listen for clients: %w (--http-addr chooses another address)", err)
	}
	n.listener = connlimit.New(listener, connlimit.Options{Max: n.share.Clients, Probes: n.api.Handler(),
		ProbePaths: probePaths, Metrics: n.metrics})
	n.listener = n.hints.Log("HTTP", n.log.Named("http")).Listener(n.listener)
	general := n.api.HTTPServer(n.base)
	general.Handler = console.Mount(general.Handler, n.api.ContextPath())
	general.Handler = n.closeWhileLeaving(general.Handler)
	hangUpWithoutLeader(general, n.leaderless)
	var fastPaths []string
	if n.opts.HTTPFastPath {
		fastPaths = n.api.FastPaths()
	}
	n.general, n.server = general, fastpath.New(general, fastPaths, n.metrics)
	secure := n.opts.httpsSettings()
	secure.Files = n.certs.http
	n.listener, err = secure.Secure(n.listener, general, probePaths, n.mistakes, n.log)
	return err
}

func (n *Node) serveHTTP() error {
	err := n.server.Serve(n.listener)
	if n.stopping.Load() && errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return fmt.Errorf("serve clients on %s: %w", n.listener.Addr(), err)
}

// HTTPAddr is the address on which clients are served, with the real port.
func (n *Node) HTTPAddr() string { return n.listener.Addr().String() }
