package grpcapi

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/refusal"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/wire"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// starting is what Nacos says while it starts.
const starting = "Server is starting, please try later."

// call is one unary call on a connection that is known.
type call struct {
	*Server
	ctx  context.Context
	conn *conn.Conn
	in   *payload.Payload
	wire *wire.Call
	// subject is what the call is about, as far as it has been parsed.
	subject refusal.Subject
	// access judges the caller. It is nil if the call needs no login.
	access Access
	// password is set once the call is admitted.
	password account.Verdict
}

// handlers serve the types of unary calls that need a known connection.
var handlers = map[string]func(*call) (*payload.Payload, error){
	message.TypeHealthCheck:        (*call).healthCheck,
	message.TypeInstance:           (*call).instance,
	message.TypeBatchInstance:      (*call).batch,
	message.TypePersistentInstance: (*call).persistent,
	message.TypeServiceQuery:       (*call).query,
	message.TypeSubscribe:          (*call).subscribe,
	message.TypeServiceList:        (*call).list,
	message.TypeFuzzyWatch:         (*call).fuzzyWatch,

	typeQueryServer:    withAI(aiCall.queryServer),
	typeReleaseServer:  withAI(aiCall.releaseServer),
	typeServerEndpoint: withAI(aiCall.serverEndpoint),
	typeQueryAgent:     withAI(aiCall.queryAgent),
	typeReleaseAgent:   withAI(aiCall.releaseAgent),
	typeAgentEndpoint:  withAI(aiCall.agentEndpoints),
	typeAgentEndpoints: withAI(aiCall.agentEndpoints),
}

// respond always answers with a payload, whatever happens.
func (s *Server) respond(ctx context.Context, in *wire.Call) (answer *payload.Payload) {
	p := in.In
	defer func() {
		if fault := recover(); fault != nil {
			s.metrics.panics.Inc()
			s.opts.Logger.Error("a gRPC call met a fault", "type", p.Type, "err", fmt.Sprint(fault), "stack", string(debug.Stack()))
			answer = message.Error(message.ErrorServer, "internal error")
		}
	}()
	if goesFirst(p.Type) {
		s.load.Called()
	}
	if s.configs != nil && configmsg.IsRequest(p.Type) {
		return s.configRequest(ctx, in)
	}
	handler, known := handlers[p.Type]
	c := conn.From(ctx)
	switch {
	case p.Type == "" && in.Refused != nil:
		s.metrics.count("other", outcomeFailed)
		return message.Error(message.ErrorServer, in.Refused.Error())
	case p.Type != message.TypeServerCheck && !known:
		s.metrics.count("other", outcomeUnknown)
		return unserved(p.Type)
	case !s.ready() || p.Type == message.TypeServerCheck && !s.welcome():
		return s.notReady(p.Type, c)
	}
	if p.Type == message.TypeServerCheck {
		// Our Go client recognizes rollcall by this header. Setting it fails only when the call is over.
		_ = grpc.SetHeader(ctx, metadata.Pairs("x-rollcall-node", s.opts.Node))
		return s.serverCheck(c, s.negotiates(ctx))
	}
	if c == nil || !setUp(ctx, c, s.opts.SetupWait) {
		return s.unregistered(p.Type, c)
	}
	c.Touch()
	naming := &call{Server: s, ctx: ctx, conn: c, in: p, wire: in}
	answer, err := naming.serve(handler)
	if err != nil {
		return naming.failure(err)
	}
	s.metrics.count(p.Type, outcomeOK)
	return answer
}

// serve runs a handler if the call is admitted. A health check is never refused for memory: it needs
// no body, and its failure would make the client give up its connection.
func (c *call) serve(handler func(*call) (*payload.Payload, error)) (*payload.Payload, error) {
	c.access = c.accessFor(c.ctx, c.conn)
	if err := c.admit(); err != nil && (c.in.Type != message.TypeHealthCheck || !lacksMemory(err)) {
		return nil, err
	}
	return handler(c)
}

// setUp tells whether a connection's client has told who it is, and waits a moment for it.
func setUp(ctx context.Context, c *conn.Conn, wait time.Duration) bool {
	if c.IsSetUp() {
		return !c.Ended()
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	return c.AwaitSetup(ctx) && !c.Ended()
}

// unregistered tells a client to make a new connection. It also closes this one, because some SDKs ignore that response.
// A health check must fail instead of getting the response: an SDK whose channel has reconnected by itself counts any
// response as healthy, even code 301, and would stay on a connection that serves nothing.
func (s *Server) unregistered(kind string, c *conn.Conn) *payload.Payload {
	s.metrics.count(kind, outcomeUnregistered)
	switch {
	case c == nil:
	case kind == message.TypeHealthCheck:
		c.Close(conn.Unregistered)
	default:
		c.CloseSoon(conn.Unregistered)
	}
	return message.Error(message.ErrorUnregistered, "Connection is unregistered.")
}

// decode reads the body of the call.
func (c *call) decode(into any) error {
	err := message.Decode(c.in.Body, into)
	var syntax *configsyntax.Error
	if err == nil || errors.As(err, &syntax) {
		return err
	}
	return &badBody{err}
}

// token is what the caller shows: the header accessToken, or Authorization.
func token(p *payload.Payload) string {
	bearer := ""
	for name, value := range p.Headers {
		switch {
		case strings.EqualFold(name, "accessToken") && value != "":
			return value
		case strings.EqualFold(name, "authorization"):
			bearer = value
		}
	}
	if len(bearer) > 7 && strings.EqualFold(bearer[:7], "bearer ") {
		return strings.TrimSpace(bearer[7:])
	}
	return bearer
}

// proof collects the credentials of the call.
func (c *call) proof() account.Proof {
	h := c.in.Headers
	return account.Proof{Token: token(c.in), Password: c.password, Address: c.address(),
		Signature: account.Signature{AccessKey: h["ak"], Data: h["data"], MAC: h["signature"]}}
}

// may asks whether the caller may read or write a service.
func (c *call) may(key registry.ServiceKey, write bool) error {
	if c.access == nil {
		c.Rehearse(mistakes.Service(key, write))
		return nil
	}
	grant, err := c.access.Service(c.proof(), key, write)
	if err != nil {
		c.Refused(mistakes.Service(key, write), err)
	}
	return c.judged(grant, err)
}

// mayScan asks whether the caller may read a namespace.
func (c *call) mayScan(namespace string) error {
	if c.access == nil {
		return nil
	}
	return c.judged(c.access.Namespace(c.proof(), namespace))
}

func (c *call) judged(grant account.Grant, err error) error {
	if err != nil {
		return denied{err}
	}
	c.conn.Authorized(grant)
	c.identify()
	return nil
}
