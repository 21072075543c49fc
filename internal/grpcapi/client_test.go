package grpcapi_test

import (
	"context"
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

// object is a JSON object.
type object = grpcclient.Object

// open connects without a stream.
func (w *world) open(creds ...credentials.TransportCredentials) *grpcclient.Client {
	w.tb.Helper()
	var options []grpc.DialOption
	if len(creds) > 0 {
		options = append(options, grpc.WithTransportCredentials(creds[0]))
	}
	if w.memory != nil {
		options = append(options, grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			return w.memory.DialContext(ctx)
		}))
	}
	return grpcclient.Open(w.tb, w.server.Addr().String(), nil, options...)
}

// dial is a Go client that is set up.
func (w *world) dial() *grpcclient.Client {
	w.tb.Helper()
	return w.dialAs(grpcclient.GoSetup)
}

// dialAs is a client that is set up with that message.
func (w *world) dialAs(setup string) *grpcclient.Client {
	w.tb.Helper()
	c := w.open()
	c.SetUp(setup)
	return c
}
