package transport

import (
	"context"

	"google.golang.org/grpc/metadata"
)

const (
	// usualHeaders is more than the HTTP/2 headers of an SDK's call cost, in bytes.
	usualHeaders = 2 << 10
	// headerOverhead is the cost of a header without its name and value.
	headerOverhead = 128
)

type headerBytesKey struct{}

// HeaderBytes is the memory that a call's HTTP/2 headers take, 0 if that is no more than usual.
func HeaderBytes(ctx context.Context) int64 {
	bytes, _ := ctx.Value(headerBytesKey{}).(int64)
	return bytes
}

func withHeaderBytes(ctx context.Context, headers metadata.MD) context.Context {
	bytes := 0
	for name, values := range headers {
		for _, value := range values {
			bytes += headerOverhead + len(name) + len(value)
		}
	}
	if bytes <= usualHeaders {
		return ctx
	}
	return context.WithValue(ctx, headerBytesKey{}, 2*int64(bytes)) // gRPC copies them for its hooks
}
