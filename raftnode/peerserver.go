package raftnode

import (
	"context"
	"time"

	"github.com/hashicorp/raft"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/raftnode/internal/pastindex"
	"github.com/rollcall-io/rollcall/raftnode/leaderview"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/membership"
	"github.com/rollcall-io/rollcall/raftnode/proposer"
	"github.com/rollcall-io/rollcall/raftnode/readindex"
	"github.com/rollcall-io/rollcall/raftnode/transport"
	"github.com/rollcall-io/rollcall/raftnode/visibility"
)

// server answers the calls of other nodes.
type server struct {
	peerpb.UnimplementedPeerServer

	node *Node
}

func newServer(n *Node) *grpc.Server {
	s := grpc.NewServer(
		grpc.MaxRecvMsgSize(transport.MaxMessage),
		grpc.MaxHeaderListSize(16<<10),
		grpc.ConnectionTimeout(5*time.Second), // to the first frame
		grpc.MaxConcurrentStreams(256),
		grpc.StaticStreamWindowSize(transport.Window),
		grpc.StaticConnWindowSize(transport.Window),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 5 * time.Second}),
	)
	peerpb.RegisterPeerServer(s, &server{node: n})
	return s
}

// Propose proposes a batch of another node's commands. It never forwards.
func (s *server) Propose(ctx context.Context, req *peerpb.ProposeRequest) (*peerpb.ProposeResponse, error) {
	n := s.node
	commands, err := decodeBatch(req, time.Now())
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	if !s.awaitOpen(ctx, proposer.LastDeadline(commands)) {
		return &peerpb.ProposeResponse{NotLeader: true, Leader: n.observer.Load().Hint()}, nil
	}
	outcomes, err := n.router.ProposeHere(ctx, commands, req.SenderTerm)
	if err != nil {
		fault := proposer.AsError(err)
		outcomes = make([]peermsg.Outcome, len(commands))
		for i := range outcomes {
			outcomes[i].Err = fault
		}
	}
	resp := peermsg.EncodeOutcomes(outcomes)
	if refusedAll(outcomes) {
		resp.NotLeader, resp.Leader = true, n.observer.Load().Hint()
	}
	return resp, nil
}

// ProposeStream proposes the batches of a stream, one after the other.
func (s *server) ProposeStream(stream peerpb.Peer_ProposeStreamServer) error {
	return transport.ServeCalls(stream, s.Propose)
}

// decodeBatch takes a request apart. The commands are decoded here, before they are
// proposed: one that cannot be read would stop every node once it is in the log.
func decodeBatch(req *peerpb.ProposeRequest, now time.Time) ([]proposer.Pending, error) {
	if len(req.Lengths) == 0 || len(req.Lengths) != len(req.RemainingMs) || len(req.Lengths) > proposer.MaxCommands {
		return nil, registry.Invalid("commands", "", "columns of different length")
	}
	commands := make([]proposer.Pending, len(req.Lengths))
	rest := req.Commands
	for i, length := range req.Lengths {
		if uint64(length) > uint64(len(rest)) {
			return nil, registry.Invalid("commands", "", "shorter than their lengths")
		}
		encoded := rest[:length]
		rest = rest[length:]
		cmd, err := codec.DecodeCommand(encoded)
		if err != nil {
			return nil, err
		}
		remaining := time.Duration(req.RemainingMs[i]) * time.Millisecond
		commands[i] = proposer.Pending{Cmd: cmd, Encoded: encoded, Deadline: now.Add(remaining)}
		commands[i].Trace = req.Traceparents[uint32(i)]
	}
	if len(rest) > 0 {
		return nil, registry.Invalid("commands", "", "longer than their lengths")
	}
	return commands, nil
}

// refusedAll tells whether this node turned out not to lead before anything was proposed.
func refusedAll(outcomes []peermsg.Outcome) bool {
	for i := range outcomes {
		if outcomes[i].Err == nil || outcomes[i].Err.Code != registry.CodeNotLeader {
			return false
		}
	}
	return true
}

// ReadIndex answers with an index that a linearizable read must wait for.
func (s *server) ReadIndex(ctx context.Context, _ *peerpb.ReadIndexRequest) (*peerpb.ReadIndexResponse, error) {
	index, err := s.node.reader.Here(ctx)
	if err != nil {
		return &peerpb.ReadIndexResponse{NotLeader: true, Leader: s.node.observer.Load().Hint()}, nil
	}
	return &peerpb.ReadIndexResponse{Index: index}, nil
}

// Beats hands a batch of beats to the leader's table.
func (s *server) Beats(ctx context.Context, req *peerpb.BeatsRequest) (*peerpb.BeatsResponse, error) {
	n := s.node
	if n.leadership.leads() == 0 {
		return &peerpb.BeatsResponse{NotLeader: true, Leader: n.observer.Load().Hint()}, nil
	}
	batch, err := peermsg.DecodeBeats(req)
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	answer, err := n.opts.OnBeats(ctx, batch)
	if err != nil {
		return &peerpb.BeatsResponse{Fault: peermsg.EncodeFault(err)}, nil
	}
	return peermsg.EncodeBeatAnswer(answer), nil
}

// Progress tells how far this node has applied.
func (s *server) Progress(ctx context.Context, req *peerpb.ProgressRequest) (*peerpb.ProgressResponse, error) {
	s.node.callers.Located(req.From)
	s.node.noteCaller(ctx, req.From)
	return s.progress(), nil
}

func (s *server) progress() *peerpb.ProgressResponse {
	n := s.node
	term := n.leadership.leads()
	return &peerpb.ProgressResponse{
		Leads: term != 0, Term: term, Applied: n.fsm.Applied(), Leader: n.observer.Load().Hint(),
		Node: n.local.Node, Incarnation: n.local.Incarnation, Http: n.opts.HTTPAddr, Ready: n.Ready() == nil,
		DiskLow: n.disk.Low(), DiskRoom: !n.disk.RefusesWrites(),
		Version: n.opts.Version, Level: n.opts.Level, Condition: uint32(n.Condition()),
		ClockMs: n.opts.WallClock().UnixMilli(),
	}
}

// awaitOpen waits until this node has applied the first command of its term, if it
// leads at all; false when it does not, or not by the deadline.
func (s *server) awaitOpen(ctx context.Context, deadline time.Time) bool {
	for {
		v := s.node.observer.Load()
		if v.Self {
			return true
		}
		if !s.node.local.IsRaftLeader() || s.node.leadership.stalled() || time.Now().After(deadline) {
			return false
		}
		timer := time.NewTimer(leaderview.RetryPause)
		select {
		case <-v.Replaced():
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return false
		}
		timer.Stop()
	}
}

// Hello answers a node that looks for its cluster.
func (s *server) Hello(ctx context.Context, req *peerpb.HelloRequest) (*peerpb.HelloResponse, error) {
	s.node.noteCaller(ctx, req.Node)
	return s.node.bootstrap.Hello(), nil
}

// Join hands a request to the membership work of the leader.
func (s *server) Join(ctx context.Context, req *peerpb.JoinRequest) (*peerpb.JoinResponse, error) {
	n := s.node
	n.noteCaller(ctx, req.Node)
	if err := n.identity.Second(); err != nil {
		return &peerpb.JoinResponse{Refusal: "node " + n.local.Node + " is of a second cluster; its /readyz says more"}, nil
	}
	n.taken.note(n.local, member.IDOf(req.Node), raft.ServerAddress(req.Node.GetAddress()))
	if n.leadership.leads() == 0 {
		return &peerpb.JoinResponse{NotLeader: true, Leader: n.observer.Load().Hint()}, nil
	}
	n.core.transport.Returned(member.IDOf(req.Node))
	refusal, err := n.membership.Join(ctx, req)
	switch {
	case err != nil:
		return nil, err
	case refusal != nil:
		return &peerpb.JoinResponse{Refusal: refusal.Error()}, nil
	}
	return &peerpb.JoinResponse{}, nil
}

// Ask answers a question of another node from what this node alone knows.
func (s *server) Ask(ctx context.Context, req *peerpb.AskRequest) (*peerpb.AskResponse, error) {
	answer := s.node.opts.QueryHandlers[req.Topic]
	if req.Topic == membership.Topic {
		answer = s.node.membership.Answer
	}
	if req.Topic == pastindex.Topic {
		answer = s.node.core.history.Answer
	}
	if answer == nil {
		return nil, status.Errorf(codes.Unimplemented, "topic %q is not known here", req.Topic)
	}
	text, err := answer(ctx, req.Question)
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	return &peerpb.AskResponse{Answer: text}, nil
}

// Term tells this node's term.
func (s *server) Term(context.Context, *peerpb.TermRequest) (*peerpb.TermResponse, error) {
	return readindex.Term(s.node.local), nil
}

// TermStream tells this node's term for each request of a stream.
func (s *server) TermStream(stream peerpb.Peer_TermStreamServer) error {
	return transport.ServeCalls(stream, s.Term)
}

// Commits hears of commits from the leader, and answers how far this node has applied.
func (s *server) Commits(stream grpc.BidiStreamingServer[peerpb.CommitNotice, peerpb.CommitAnswer]) error {
	return visibility.Serve(stream, s.node.core.committed, s.node.position)
}
