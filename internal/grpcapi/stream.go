package grpcapi

import (
	"context"
	"fmt"
	"runtime/debug"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
)

// Abilities of a node, by the names that clients look for.
const (
	abilityPersistent = "supportPersistentInstanceByGrpc"
	abilityFuzzyWatch = "fuzzyWatch"
	abilityMCP        = "mcp"
	abilityAgent      = "agent"
)

// lackedAbilities are the locks, cards of A2A 1.0 without the fields of 0.3, drafts, and the agent API of Nacos 3.3.
var lackedAbilities = []string{"lock", "agentCardV1", "mcpDraftRelease", "radV1", "radWatchV1"}

// serveStream is the stream of a connection, whose first message tells who the client is; loan holds
// that message. Nothing here waits for anything but the client: a first call that comes before the
// connection is known would be answered 301.
func (s *Server) serveStream(stream conn.Stream, loan *inflight.Loan) error {
	c := conn.From(stream.Context())
	if c == nil {
		return status.Error(codes.FailedPrecondition, "the connection is not known")
	}
	defer s.survive(c)
	first, err := stream.Recv()
	if status.Code(err) == codes.ResourceExhausted {
		return err
	} else if err != nil {
		return nil
	}
	var setup message.ConnectionSetup
	if first.Type != message.TypeConnectionSetup {
		c.Close(conn.Unregistered)
		return status.Error(codes.InvalidArgument, "the first message must be a "+message.TypeConnectionSetup)
	}
	if err = checkSize(first.Type, len(first.Body)); err == nil {
		err = reserveParsed(stream.Context(), first, loan)
	}
	if err != nil {
		if !c.IsSetUp() {
			c.Close(conn.Unregistered)
		}
		return status.Error(codes.ResourceExhausted, err.Error())
	}
	if err := message.Decode(first.Body, &setup); err != nil {
		c.Close(conn.Unregistered)
		return status.Error(codes.InvalidArgument, err.Error())
	}
	if !s.welcome() {
		c.Close(conn.NotReady) // without a word, as Nacos does
		return status.Error(codes.Unavailable, starting)
	}
	s.accessFor(stream.Context(), c) // an idle connection that needs no login must not count against Conn.MaxAnonymous
	info := conn.NewInfo(setup, first.ClientIP)
	if !c.Secure() {
		s.opts.Mistakes.ServePlain(mistakenAs(c, info), mistakes.OverGRPC)
	}
	if s.configs != nil {
		defer s.configs.Join(c, info, setup.Labels)()
	}
	begun := func() {}
	if setup.AbilityTable != nil {
		begun = func() { s.acknowledge(c, info) }
	}
	if err := c.Serve(stream, info, begun, func(p *payload.Payload) { s.took(c, p, loan) }); err != nil {
		return status.Error(codes.FailedPrecondition, err.Error())
	}
	return nil
}

// acknowledge ends the negotiation with a client that began one. Watching by pattern is a
// promise for configurations too, so their clients hear of it only if they are served.
func (s *Server) acknowledge(c *conn.Conn, info conn.Info) {
	// Java 3.2 tries a feature unless its ability is explicitly false.
	abilities := map[string]bool{abilityPersistent: true, abilityMCP: s.ai != nil, abilityAgent: s.ai != nil}
	for _, name := range lackedAbilities {
		abilities[name] = false
	}
	if info.Module == conn.ModuleNaming || info.Module == conn.ModuleConfig && s.configs != nil {
		abilities[abilityFuzzyWatch] = true
	}
	c.Send(func(id string) *payload.Payload { return message.SetupAck(id, abilities) }, nil)
}

// took takes what a client sends after the first message: acknowledgements. Whatever it is,
// it shows that the client is there; what cannot be read is nothing more.
func (s *Server) took(c *conn.Conn, p *payload.Payload, loan *inflight.Loan) {
	defer loan.Release()
	if !strings.HasSuffix(p.Type, "Response") || checkSize(p.Type, len(p.Body)) != nil || reserveParsed(context.Background(), p, loan) != nil {
		return
	}
	var ack message.Ack
	if err := message.Decode(p.Body, &ack); err != nil {
		s.opts.Logger.Debug("acknowledgement that cannot be read", "connection", c.ID(), "type", p.Type, "err", err)
		return
	}
	c.Ack(ack)
}

// survive ends the connection of a stream that met a fault of this program.
func (s *Server) survive(c *conn.Conn) {
	if fault := recover(); fault != nil {
		s.metrics.panics.Inc()
		s.opts.Logger.Error("a gRPC stream met a fault", "connection", c.ID(), "err", fmt.Sprint(fault), "stack", string(debug.Stack()))
		c.Close(conn.ClientGone)
	}
}
