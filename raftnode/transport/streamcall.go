package transport

import (
	"context"
	"errors"
	"io"

	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
)

// idleStreams is how many streams of one method are kept to a member.
const idleStreams = 4

// streamingClient makes the frequent unary calls over streams that stay open, which saves the
// headers, trailers and goroutine of each call. It belongs to one TCP connection: on a stream of an
// earlier one, a call would fail with an unknown outcome although nothing was sent.
type streamingClient struct {
	peerpb.PeerClient
	propose *streamCaller[peerpb.ProposeRequest, peerpb.ProposeResponse]
	term    *streamCaller[peerpb.TermRequest, peerpb.TermResponse]
	// close releases all streams.
	close context.CancelFunc
}

func newStreamingClient(c peerpb.PeerClient) *streamingClient {
	ctx, cancel := context.WithCancel(context.Background())
	return &streamingClient{
		PeerClient: c, close: cancel,
		propose: newStreamCaller(ctx, c.ProposeStream), term: newStreamCaller(ctx, c.TermStream),
	}
}

func (c *streamingClient) Propose(ctx context.Context, req *peerpb.ProposeRequest, _ ...grpc.CallOption) (*peerpb.ProposeResponse, error) {
	return c.propose.call(ctx, req)
}

func (c *streamingClient) Term(ctx context.Context, req *peerpb.TermRequest, _ ...grpc.CallOption) (*peerpb.TermResponse, error) {
	return c.term.call(ctx, req)
}

type streamMethod[Q, A any] func(context.Context, ...grpc.CallOption) (grpc.BidiStreamingClient[Q, A], error)

// streamCaller makes the calls of one method. A stream carries one call at a time and is used again
// only after its answer, so an answer cannot be taken for that of a later call.
type streamCaller[Q, A any] struct {
	base context.Context
	open streamMethod[Q, A]
	idle chan *callStream[Q, A]
}

type callStream[Q, A any] struct {
	grpc.BidiStreamingClient[Q, A] // nil before the first call
	ctx                            context.Context
	cancel                         context.CancelFunc
}

func newStreamCaller[Q, A any](base context.Context, open streamMethod[Q, A]) *streamCaller[Q, A] {
	return &streamCaller[Q, A]{base: base, open: open, idle: make(chan *callStream[Q, A], idleStreams)}
}

// call blocks for the answer or the end of ctx. It never repeats a request that may have been handled.
func (c *streamCaller[Q, A]) call(ctx context.Context, req *Q) (*A, error) {
	if err := ctx.Err(); err != nil {
		return nil, status.FromContextError(err).Err()
	}
	s := c.take()
	uncancelled := context.AfterFunc(ctx, s.cancel)
	answer, err := c.exchange(s, req)
	if uncancelled() && err == nil {
		c.keep(s)
		return answer, nil
	}
	s.cancel()
	return answer, err
}

func (c *streamCaller[Q, A]) exchange(s *callStream[Q, A], req *Q) (_ *A, err error) {
	if s.BidiStreamingClient == nil {
		if s.BidiStreamingClient, err = c.open(s.ctx); err != nil {
			return nil, err
		}
	}
	if err := s.Send(req); err != nil && !errors.Is(err, io.EOF) { // after EOF, Recv has the reason
		return nil, err
	}
	return s.Recv()
}

func (c *streamCaller[Q, A]) take() *callStream[Q, A] {
	select {
	case s := <-c.idle:
		return s
	default:
		ctx, cancel := context.WithCancel(c.base)
		return &callStream[Q, A]{ctx: ctx, cancel: cancel}
	}
}

func (c *streamCaller[Q, A]) keep(s *callStream[Q, A]) {
	select {
	case c.idle <- s:
	default:
		s.cancel()
	}
}

// ServeCalls answers each request of a stream with a unary handler, until the stream or the handler
// fails. The handler's context has no deadline; it ends when the caller gives up.
func ServeCalls[Q, A any](stream grpc.BidiStreamingServer[Q, A], handle func(context.Context, *Q) (*A, error)) error {
	for {
		req, err := stream.Recv()
		if err != nil {
			return err
		}
		answer, err := handle(stream.Context(), req)
		if err != nil {
			return err
		}
		if err := stream.Send(answer); err != nil {
			return err
		}
	}
}
