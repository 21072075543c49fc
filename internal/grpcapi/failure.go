package grpcapi

import (
	"errors"

	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/refusal"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/grpcapi/publish"
	"github.com/rollcall-io/rollcall/internal/grpcapi/render"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// denied is an error of Access.
type denied struct{ error }

// loginCure is what an error of Access may offer besides.
type loginCure interface {
	error
	EndsWithLogin() bool
}

// endsWithLogin reports whether a call was denied for a token that the client's next login replaces.
func endsWithLogin(err error) bool {
	d, _ := errors.AsType[denied](err)
	cure, tells := errors.AsType[loginCure](d.error)
	return tells && cure.EndsWithLogin()
}

// badBody is a body that is JSON, but not of the request's form.
type badBody struct{ error }

// withheld is why a subscription gets no list yet. The connection has noted it, or the memory that it lacks.
type withheld struct{ error }

func (w withheld) Unwrap() error { return w.error }

// lacksMemory reports whether an error is of the kind that a pool returns.
func lacksMemory(err error) bool {
	return errors.Is(err, registry.ErrOverloaded) || errors.As(err, new(*inflight.TooLargeError))
}

// failure is the response to a call that met an error. What the node refuses goes by the client's SDK. Only a fault of
// the connection or the cluster, such as a timeout, is an ErrorResponse for all.
func (c *call) failure(err error) *payload.Payload {
	if isAI(c.in.Type) {
		return c.aiFailure(err)
	}
	kind, outcome := c.in.Type, outcomeFailed
	r := refusal.Refusal{Request: kind, Subject: c.subject, Code: message.ErrorServer, Text: err.Error()}
	switch {
	case errors.As(err, new(denied)):
		r.Cause, r.Code, outcome = refusal.Denied, message.ErrorDenied, outcomeDenied
		r.EndsWithLogin = endsWithLogin(err)
	case errors.Is(err, registry.ErrSessionClosed), errors.Is(err, conn.ErrEnded):
		return c.unregistered(kind, c.conn)
	case errors.As(err, new(render.Oversized)), errors.As(err, new(*inflight.TooLargeError)) && !largeTypes[kind].writes:
		r.Cause, r.Code = refusal.Deferred, refusal.CodeTooLarge
	case errors.As(err, new(withheld)), errors.Is(err, registry.ErrDiskFull):
		r.Cause = refusal.Deferred
	case errors.Is(err, registry.ErrOverloaded):
		r.Cause = refusal.Overloaded
	case errors.As(err, new(*configsyntax.Error)):
		c.metrics.count(kind, outcome)
		return message.Error(message.ErrorBadBody, err.Error())
	case publish.Permanent(err), errors.As(err, new(*badBody)):
		r.Cause, r.Code, outcome = refusal.Final, message.ErrorInvalid, outcomeRefused
	default:
		c.metrics.count(kind, outcome)
		return message.Error(message.ErrorServer, err.Error())
	}
	c.metrics.count(kind, outcome)
	return c.conn.Refusals().Respond(r)
}

// notReady turns a call away from a node that does not serve, so that its client takes another. The Go SDK would
// take that response for good health and stay, with its calls failing, so it loses its connection at once.
func (s *Server) notReady(kind string, c *conn.Conn) *payload.Payload {
	s.metrics.count(kind, outcomeStarting)
	if c != nil && c.IsSetUp() && c.SDK().StaysWhenNotReady {
		c.Close(conn.Fenced)
	}
	return message.Error(message.ErrorStarting, starting)
}
