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

// WriteAccess is what a ConfigAccess may offer besides. With it, a large write is refused before it is
// parsed if its caller may write nothing of the kind.
type WriteAccess interface {
	// WritesAny is nil if the caller may write some configuration, or else some service. It does not block.
	WritesAny(p account.Proof, configs bool) error
}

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

// authenticate proves the caller of a large body. The permission for what the body names is checked later.
func (c *call) authenticate() error {
	callers, proves := c.access.(ConfigAccess)
	if !proves {
		return nil
	}
	if isAI(c.in.Type) {
		return c.authenticateAI()
	}
	proof, configs := c.proof(), configmsg.IsRequest(c.in.Type)
	if configs {
		proof.Signature = c.configSignature(proof.Token)
	}
	who, err := callers.Caller(proof)
	if writers, tells := callers.(WriteAccess); err == nil && tells && largeTypes[c.in.Type].writes {
		err = writers.WritesAny(proof, configs)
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
	if memory := c.conn.Memory(); !memory.Identified() {
		if callers, proves := c.access.(ConfigAccess); proves {
			if who, err := callers.Caller(c.proof()); err == nil {
				memory.Identify(who.Name())
			}
		}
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

// Request is payload.Handler. It always answers with a payload, whatever happens.
func (s *Server) Request(ctx context.Context, p *payload.Payload) *payload.Payload {
	c := wire.Call{In: p, Memory: port{s}.Peer(ctx).Loan()}
	defer c.Memory.Release()
	return s.respond(ctx, &c)
}

// Stream is payload.Handler: the stream of a connection, whose first message tells who the client is.
func (s *Server) Stream(stream payload.Stream) error {
	loan := port{s}.Peer(stream.Context()).Loan()
	defer loan.Release()
	return s.serveStream(stream, &loan)
}

// keyAwaiter is what an Access may offer besides: it blocks while a token may be of a signing key that this node has yet to learn.
type keyAwaiter interface {
	AwaitKey(ctx context.Context, token string) error
}

// awaitKey keeps a node that lags from refusing a token that another node has just signed. A health check needs no account.
func (c *call) awaitKey() error {
	keys, awaits := c.access.(keyAwaiter)
	if !awaits || c.in.Type == message.TypeHealthCheck {
		return nil
	}
	if shown := token(c.in); shown != "" {
		return keys.AwaitKey(c.ctx, shown)
	}
	return nil
}
