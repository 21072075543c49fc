package grpcapi

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/wire"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// admit decides whether the body of a call is parsed, and reserves the memory for that.
func (c *call) admit() error {
	if c.wire.Refused != nil {
		return c.wire.Refused
	}
	if err := checkSize(c.in.Type, len(c.in.Body)); err != nil {
		return err
	}
	if err := c.checkPassword(); err != nil {
		return err
	}
	if err := c.awaitKey(); err != nil {
		return err
	}
	if len(c.in.Body) > smallBody {
		if err := c.authenticate(); err != nil {
			return err
		}
	}
	return reserveParsed(c.ctx, c.in, &c.wire.Memory)
}

// authenticate identifies the caller of a large body. The permission for what the body names is checked later.
func (c *call) authenticate() error {
	if c.access == nil {
		return nil
	}
	if isAI(c.in.Type) {
		return c.authenticateAI()
	}
	proof, configs := c.proof(), configmsg.IsRequest(c.in.Type)
	if configs {
		proof.Signature = c.configSignature(proof.Token)
	}
	who, err := c.access.Caller(proof)
	if err == nil && largeTypes[c.in.Type].writes {
		err = c.access.WritesAny(proof, configs)
	}
	if err != nil {
		return denied{err}
	}
	c.conn.Memory().Identify(who.Name())
	return nil
}

// configSignature reads the body only for a caller who shows an access key, and then only what that signs.
func (c *call) configSignature(token string) account.Signature {
	header := configmsg.Headers(c.in.Headers).Get
	if token != "" || account.ConfigSignature(header, "", "").AccessKey == "" {
		return account.Signature{}
	}
	tenant, group := configmsg.Signed(c.in.Type, c.in.Body)
	return account.ConfigSignature(header, tenant, group)
}

// identify has the connection's memory charged to the user of a call that was allowed.
func (c *call) identify() {
	memory := c.conn.Memory()
	if memory.Identified() {
		return
	}
	if who, err := c.access.Caller(c.proof()); err == nil {
		memory.Identify(who.Name())
	}
}

// port is the Server as a wire.Handler.
type port struct{ *Server }

// Peer has no limit for a connection that is not of our listener.
func (port) Peer(ctx context.Context) *wire.Peer {
	if c := conn.From(ctx); c != nil {
		return c.Memory()
	}
	return wire.NewPeer(inflight.NewPort(nil).Connect(""))
}

func (port) CheckSize(kind string, bytes int) error { return checkSize(kind, bytes) }

func (p port) Respond(ctx context.Context, c *wire.Call) *payload.Payload { return p.respond(ctx, c) }

func (p port) Stream(s *wire.Stream) error { return p.serveStream(s, s.Memory()) }

// awaitKey keeps a node that lags from refusing a token that another node has just signed. A health check needs no account.
func (c *call) awaitKey() error {
	if c.access == nil || c.in.Type == message.TypeHealthCheck {
		return nil
	}
	if shown := token(c.in); shown != "" {
		return c.access.AwaitKey(c.ctx, shown)
	}
	return nil
}
