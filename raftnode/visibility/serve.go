package visibility

import (
	"context"
	"time"

	"google.golang.org/grpc"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/transport"
)

// answerWithin bounds how long a member keeps the leader waiting for its answer. The leader
// itself waits for less.
const answerWithin = 500 * time.Millisecond

// State is the state machine as far as it tells how much it has applied.
type State interface {
	// Applied is the index of the last entry applied; WaitApplied waits until it has reached
	// an index, at most as long as ctx.
	Applied() uint64
	WaitApplied(ctx context.Context, index uint64) error
}

// Serve answers a leader that tells of commits, until it ends the stream. committed is told
// of each.
func Serve(stream grpc.BidiStreamingServer[peerpb.CommitNotice, peerpb.CommitAnswer], committed func(transport.EntryID), state State) error {
	for {
		notice, err := stream.Recv()
		if err != nil {
			return err
		}
		last := notice.Last
		if state.Applied() < last.GetIndex() {
			committed(transport.EntryID{Index: last.GetIndex(), Term: last.GetTerm()})
			ctx, cancel := context.WithTimeout(stream.Context(), answerWithin)
			_ = state.WaitApplied(ctx, last.GetIndex()) // the answer tells how far it came
			cancel()
		}
		if err := stream.Send(&peerpb.CommitAnswer{Applied: state.Applied()}); err != nil {
			return err
		}
	}
}
