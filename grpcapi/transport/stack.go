package transport

import (
	"context"

	"google.golang.org/grpc/stats"

	"github.com/rollcall-io/rollcall/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/proxyhint"
)

// callStack makes the runtime choose a stack of 16 KiB, which a call does not outgrow.
const callStack = 10 << 10

// roomyCalls grows the stack of a unary call once, at gRPC's first hook, where there are three frames
// to move. Left alone it doubles three times with ever more frames on it.
//
// gRPC's stream workers would keep their stacks, but each client's stream would hold a worker for
// as long as it is connected.
type roomyCalls struct {
	stats.Handler
	hints *proxyhint.Log
}

// TagRPC is that of stats.Handler.
func (r roomyCalls) TagRPC(ctx context.Context, info *stats.RPCTagInfo) context.Context {
	if info.FullMethodName == payload.MethodRequest {
		growStack(false)
	} else { // a client opens one stream
		hintAtCallProxy(ctx, r.hints)
	}
	return r.Handler.TagRPC(ctx, info)
}

// growStack has a large frame, which it touches only if asked to.
//
//go:noinline
func growStack(touch bool) {
	if touch {
		var frame [callStack]byte
		keep(&frame)
	}
}

//go:noinline
func keep(*[callStack]byte) {}
