package sdkmodel

import (
	"context"

	"google.golang.org/grpc"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

// register adds the protocol's two services to the node's server.
func (n *node) register() {
	request := func(_ any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
		p := new(payload.Payload)
		if err := decode(p); err != nil {
			return nil, err
		}
		return n.Request(ctx, p), nil
	}
	n.RegisterService(&grpc.ServiceDesc{ServiceName: "Request", Methods: []grpc.MethodDesc{{MethodName: "request", Handler: request}}}, nil)

	stream := grpc.StreamDesc{StreamName: "requestBiStream", ServerStreams: true, ClientStreams: true}
	stream.Handler = func(_ any, s grpc.ServerStream) error { return n.Stream(serverStream{s}) }
	n.RegisterService(&grpc.ServiceDesc{ServiceName: "BiRequestStream", Streams: []grpc.StreamDesc{stream}}, nil)
}

// serverStream is a payload.Stream.
type serverStream struct{ grpc.ServerStream }

func (s serverStream) Send(p *payload.Payload) error { return s.SendMsg(p) }

func (s serverStream) Recv() (*payload.Payload, error) {
	p := new(payload.Payload)
	return p, s.RecvMsg(p)
}
