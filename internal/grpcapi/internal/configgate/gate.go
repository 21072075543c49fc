// Package configgate authenticates the callers of gRPC requests about configurations, and binds the configuration
// service to them. It is all that the handlers of those requests can reach. Gate.Run is its only goroutine.
package configgate

import (
	"context"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/fuzzy"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// Accounts authenticates callers. It does not block.
type Accounts interface {
	Caller(p account.Proof) (account.Caller, error)
}

// Gate is safe for concurrent use.
type Gate struct {
	service  *configservice.Service
	gate     *configservice.Gate
	accounts Accounts
	patterns *fuzzy.Configs
}

// New makes a gate.
func New(s *configservice.Service, via configservice.Proposer, accounts Accounts, o fuzzy.Options) *Gate {
	return &Gate{s, s.Gate(via, nil), accounts, fuzzy.NewConfigs(o, s)}
}

// Anonymous binds the service to a caller who needs no login.
func (g *Gate) Anonymous(from *conn.Conn) configservice.Access {
	return g.gate.For(configservice.Principal{Connection: from})
}

// Authenticate binds the service to the caller of a request. The connection ends when a permission that it has
// used is revoked. The error is a *configservice.Denied.
func (g *Gate) Authenticate(from *conn.Conn, p account.Proof) (configservice.Access, error) {
	caller, err := g.accounts.Caller(p)
	if err != nil {
		return configservice.Access{}, &configservice.Denied{Cause: err}
	}
	if memory := from.Memory(); !memory.Identified() {
		memory.Identify(caller.Name())
	}
	return g.gate.For(configservice.Principal{Connection: from, Caller: caller}), nil
}

// Available is configservice.Service.Available.
func (g *Gate) Available() error { return g.service.Available() }

// Listen is configservice.Gate.Listen.
func (g *Gate) Listen(client config.Client, n configservice.Notifier) *configservice.Listener {
	return g.gate.Listen(client, n)
}

// WatchPattern tells a connection which configurations exist, among those that the caller may read.
// It ignores w.Readable. The error is that of fuzzy.Watches.Watch, or a *configservice.Denied if the caller
// may read nothing that could match.
func (g *Gate) WatchPattern(ctx context.Context, who configservice.Access, to *conn.Conn, w fuzzy.ConfigWatch) error {
	_, names, _ := strings.Cut(w.Pattern.Text, ">>")
	group, dataID, _ := strings.Cut(names, ">>")
	if err := who.Reaches(w.Pattern.Namespace, group, dataID); err != nil {
		return err
	}
	w.Readable = who.Readable
	err := g.patterns.Watch(ctx, to, w)
	if to.Ended() { // it may have left before the watch was added
		g.patterns.Leave(to)
	}
	return err
}

// CancelPattern ends one fuzzy watch of a connection.
func (g *Gate) CancelPattern(to *conn.Conn, pattern string) { g.patterns.Cancel(to, pattern) }

// Leave ends all fuzzy watches of a connection.
func (g *Gate) Leave(to *conn.Conn) { g.patterns.Leave(to) }

// Run sends the pushes of fuzzy watches until ctx ends, and returns its error.
func (g *Gate) Run(ctx context.Context) error { return g.patterns.Run(ctx) }
