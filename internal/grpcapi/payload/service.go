package payload

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
)

// The two methods' full names. The proto file has no package, hence one name before the
// slash.
const (
	MethodRequest = "/Request/request"
	MethodStream  = "/BiRequestStream/requestBiStream"
)

// Stream is the stream of one client. Send must not be called by two goroutines at a
// time, nor Recv; one may send while another receives.
type Stream interface {
	Send(*Payload) error
	Recv() (*Payload, error)
	// Context ends with the stream.
	Context() context.Context
}

// Handler serves what clients send. Both methods are called by many goroutines.
type Handler interface {
	// Request answers one call. ctx ends with it. What it returns is an answer always: the
	// protocol tells failures inside the payload, since clients take an error of gRPC for
	// a broken connection.
	Request(ctx context.Context, p *Payload) *Payload
	// Stream serves a stream until it ends.
	Stream(s Stream) error
}

// Register adds both services of the protocol to a gRPC server. The server must use Codec.
func Register(s grpc.ServiceRegistrar, h Handler) {
	s.RegisterService(&requestService, h)
	s.RegisterService(&streamService, h)
}

var requestService = grpc.ServiceDesc{
	ServiceName: "Request",
	HandlerType: (*Handler)(nil),
	Methods:     []grpc.MethodDesc{{MethodName: "request", Handler: handleRequest}},
	Metadata:    "nacos_grpc_service.proto",
}

var streamService = grpc.ServiceDesc{
	ServiceName: "BiRequestStream",
	HandlerType: (*Handler)(nil),
	Streams: []grpc.StreamDesc{{
		StreamName: "requestBiStream", Handler: handleStream, ServerStreams: true, ClientStreams: true,
	}},
	Metadata: "nacos_grpc_service.proto",
}

func handleRequest(srv any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	p := new(Payload)
	if err := decode(p); err != nil {
		return nil, err
	}
	// Who compresses is answered plainly all the same.
	if err := grpc.SetSendCompressor(ctx, encoding.Identity); err != nil {
		return nil, err
	}
	return srv.(Handler).Request(ctx, p), nil
}

func handleStream(srv any, s grpc.ServerStream) error {
	if err := grpc.SetSendCompressor(s.Context(), encoding.Identity); err != nil {
		return err
	}
	return srv.(Handler).Stream(serverStream{s})
}

// serverStream is a stream that carries payloads.
type serverStream struct{ grpc.ServerStream }

// Send hands a payload to the transport; it blocks while the client's window is full.
func (s serverStream) Send(p *Payload) error { return s.SendMsg(p) }

// Recv waits for the next payload.
func (s serverStream) Recv() (*Payload, error) {
	p := new(Payload)
	if err := s.RecvMsg(p); err != nil {
		return nil, err
	}
	return p, nil
}
