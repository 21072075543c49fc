// Package wire receives and sends the messages of the gRPC port within the node's request memory.
//
// gRPC's own RecvMsg opens the stream's window for a whole message as soon as it has read the length, and
// buffers all of it before anybody is asked. This package reads from gRPC's transport stream instead: it
// reserves a message before it accepts its bytes, and skips one that finds no room. The other streams of
// the connection and its pings are not held up. What is sent stays reserved until gRPC frees it.
//
// It starts no goroutine but the timer of an incomplete message, and those of Check.
package wire

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
)

// Handler serves what clients send. Its methods are called by many goroutines.
type Handler interface {
	// Peer is the connection of a call or stream.
	Peer(ctx context.Context) *Peer
	// CheckSize refuses a body that is too long for its type.
	CheckSize(kind string, bytes int) error
	// Respond returns the response to a call, also to a refused one.
	Respond(ctx context.Context, c *Call) *payload.Payload
	// Stream serves a stream until it ends.
	Stream(s *Stream) error
}

// Call is a message that was received.
type Call struct {
	// In has only its Type if Refused is set, and not even that if the message does not begin with it.
	In *payload.Payload
	// Refused is the error of CheckSize or of the pool.
	Refused error
	// Memory holds the message. The handler adds what it needs, and shares the first part of its
	// response's More.
	Memory inflight.Loan
}

// Limits bound a message on the wire and after decompression, in bytes.
type Limits struct{ Message, Unzipped int }

type service struct {
	handler  Handler
	limits   Limits
	overflow spareSlots
}

// Register adds both services of the protocol to a gRPC server that uses payload.Codec.
func Register(to grpc.ServiceRegistrar, h Handler, limits Limits) {
	s := &service{handler: h, limits: limits}
	const proto = "nacos_grpc_service.proto"
	to.RegisterService(&grpc.ServiceDesc{ServiceName: "Request", Metadata: proto, Streams: []grpc.StreamDesc{
		{StreamName: "request", Handler: s.unary},
	}}, nil)
	to.RegisterService(&grpc.ServiceDesc{ServiceName: "BiRequestStream", Metadata: proto, Streams: []grpc.StreamDesc{
		{StreamName: "requestBiStream", Handler: s.stream, ServerStreams: true, ClientStreams: true},
	}}, nil)
}

// exchange is a unary call in one allocation.
type exchange struct {
	receiver
	out outgoing
}

func (s *service) unary(_ any, stream grpc.ServerStream) error {
	growStack(false)
	ctx, x := stream.Context(), new(exchange)
	defer x.release()
	if err := x.open(ctx, s); err != nil {
		return err
	}
	if err := x.receiveOnly(ctx); err != nil {
		return err
	}
	response := s.handler.Respond(ctx, &x.Call)
	// The goroutine is about to end, so a small response takes the place of its stack.
	if err := x.Memory.Resize(x.overhead + ownBytes(response, &x.Memory)); err != nil && x.Refused == nil {
		x.In, x.Refused = &payload.Payload{Type: x.In.Type}, err
		response = s.handler.Respond(ctx, &x.Call)
	}
	x.In = nil
	x.out.lend(x.peer, response, &x.Memory, x.slot)
	x.slot = nil
	return x.out.sent(ctx, stream.SendMsg(&x.out.buffers))
}

func (s *service) stream(_ any, stream grpc.ServerStream) error {
	st := &Stream{server: stream}
	defer st.in.release()
	if err := st.in.open(stream.Context(), s); err != nil {
		return err
	}
	return s.handler.Stream(st)
}

// plainResponses keeps gRPC from compressing for a client that compresses.
func plainResponses(ctx context.Context, raw rawStream) error {
	if raw.RecvCompress() == "" {
		return nil
	}
	return grpc.SetSendCompressor(ctx, encoding.Identity)
}
