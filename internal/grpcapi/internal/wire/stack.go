package wire

// callStack makes the runtime choose a stack of 16 KiB, which a call does not outgrow.
const callStack = 10 << 10

// growStack grows the stack of a unary call once, while there are few frames to move. Left alone it
// doubles three times with ever more frames on it. Its own frame is large, and touched only if asked to.
//
// gRPC's stream workers would keep their stacks, but each client's stream would hold a worker for
// as long as it is connected.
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
