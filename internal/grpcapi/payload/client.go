package payload

import (
	"context"

	"google.golang.org/grpc"
)

// Client calls a server of the protocol over one gRPC connection, for probes and tests. The
// connection must use Codec: grpc.WithDefaultCallOptions(grpc.ForceCodecV2(payload.Codec{})).
type Client struct{ Conn grpc.ClientConnInterface }

// Request makes one call; it blocks until the answer or until ctx ends. The error is one
// of gRPC: failures that the protocol tells are in the answer.
func (c Client) Request(ctx context.Context, p *Payload) (*Payload, error) {
	answer := new(Payload)
	if err := c.Conn.Invoke(ctx, MethodRequest, p, answer); err != nil {
		return nil, err
	}
	return answer, nil
}

// Stream opens the stream; it ends with ctx.
func (c Client) Stream(ctx context.Context) (Stream, error) {
	s, err := c.Conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, MethodStream)
	if err != nil {
		return nil, err
	}
	return clientStream{s}, nil
}

type clientStream struct{ grpc.ClientStream }

// Send is Stream.Send.
func (s clientStream) Send(p *Payload) error { return s.SendMsg(p) }

// Recv is Stream.Recv.
func (s clientStream) Recv() (*Payload, error) {
	p := new(Payload)
	if err := s.RecvMsg(p); err != nil {
		return nil, err
	}
	return p, nil
}
