package conn

import "github.com/rollcall-io/rollcall/internal/grpcapi/payload"

// fakeStream is a stream on which nothing happens.
type fakeStream struct{ payload.Stream }
