package client

import (
	"context"
	"errors"
	"net"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/client/internal/registrations"
	"github.com/rollcall-io/rollcall/client/internal/router"
	"github.com/rollcall-io/rollcall/client/internal/rpc"
	"github.com/rollcall-io/rollcall/client/internal/session"
	"github.com/rollcall-io/rollcall/client/internal/subscription"
)

// Protocol is how a client talks to the servers. The API is the same for all.
type Protocol string

const (
	// Auto uses gRPC when a server offers it. When servers answer over HTTP only, the client changes
	// to HTTP for the rest of its life. With Options.Transport, Auto means HTTP.
	Auto Protocol = "auto"
	// HTTP is the protocol of Nacos 1: ephemeral instances live by beats.
	HTTP Protocol = "http"
	// GRPC is the protocol of Nacos 2 and 3: ephemeral instances live as long as one connection,
	// which also carries the pushes. What gRPC lacks, such as the login, still uses HTTP.
	GRPC Protocol = "grpc"
)

// grpcPortOffset is the distance of a server's gRPC port from its HTTP port, as in Nacos.
const grpcPortOffset = 1000

// servers is the registry behind either protocol.
type servers interface {
	registrations.Servers
	subscription.Servers
	ServiceNames(ctx context.Context, group, selector string) ([]string, error)
}

// Protocol returns the protocol in use. With Options.Protocol Auto it returns Auto before the first
// call and while no server can be reached. It does not block.
func (c *Client) Protocol() Protocol {
	if c.opts.Protocol != Auto {
		return c.opts.Protocol
	}
	for _, s := range c.sessions {
		switch conn, err := s.Last(); {
		case conn != nil:
			return GRPC
		case errors.Is(err, session.ErrNotOffered):
			return HTTP
		}
	}
	return Auto
}

// openProtocol sets c.servers and c.configs, and c.sessions unless the protocol is HTTP.
func (c *Client) openProtocol() {
	o := c.opts
	if o.Protocol == HTTP {
		c.servers, c.configs = c.api, c.newConfigs(c.api)
		return
	}
	var app string                                                  // without it, nodes name the application after the service that it registers
	if products := strings.Fields(o.UserAgent); len(products) > 1 { // the last is this package's
		app, _, _ = strings.Cut(products[0], "/")
	}
	options := session.Options{
		API: c.api, Optional: o.Protocol == Auto, Logger: o.Logger,
		Conn: rpc.Options{
			WhenHeld:  c.whenHeld,
			Namespace: o.Namespace, App: app, Version: Version, Addr: o.GRPCAddr, TLS: o.TLS,
			Timeout: o.AttemptTimeout, Credentials: c.api, Count: c.metrics.request,
		},
	}
	forNaming := session.New(options)
	options.Conn.Module = "config"
	forConfigs := session.New(options)
	c.sessions = []*session.Session{forNaming, forConfigs}
	c.configs = c.newConfigs(router.Configs{HTTP: c.api, GRPC: &session.Configs{Session: forConfigs}})
	c.servers = &router.Router{HTTP: c.api, GRPC: forNaming, Auto: o.Protocol == Auto, Timeout: o.Timeout}
}

func defaultGRPCAddr(hostPort string) string {
	host, text, _ := net.SplitHostPort(hostPort) // checked when the server was added
	port, _ := strconv.Atoi(text)
	return net.JoinHostPort(host, strconv.Itoa(port+grpcPortOffset))
}
