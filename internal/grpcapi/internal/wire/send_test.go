package wire

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
)

// gRPC frees no message of a closed connection, and the spare slots belong to the whole port.
func TestUnsentResponse_LeavesItsSlotWhenTheConnectionCloses(t *testing.T) {
	var overflow spareSlots
	peer := NewPeer(inflight.NewPort(nil).Connect("127.0.0.2"))
	loan := peer.Loan()
	new(outgoing).lend(peer, &payload.Payload{Type: "ErrorResponse"}, &loan, overflow.take(maxOverflow))
	if peer.Close(); overflow.taken.Load() != 0 {
		t.Errorf("%d spare slots stay taken", overflow.taken.Load())
	}
}
