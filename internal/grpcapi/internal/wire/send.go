package wire

import (
	"context"
	"sync/atomic"

	"google.golang.org/grpc/mem"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
)

// outgoing is a message that gRPC has. It stands in for the message's last buffer, and returns the loan
// when gRPC frees that: after writing it to the socket, or when the stream is reset.
type outgoing struct {
	mem.Buffer
	buffers  mem.BufferSlice
	refs     atomic.Int32
	released atomic.Bool
	peer     *Peer
	loan     inflight.Loan
	slot     *spareSlots
}

// ownBytes is what a message keeps besides the buffer that its loan shares.
func ownBytes(p *payload.Payload, loan *inflight.Loan) int64 {
	bytes := len(p.Body)
	for i, part := range p.More {
		if i > 0 || !loan.Shares() {
			bytes += cap(part)
		}
	}
	return int64(bytes)
}

// lend encodes a message and takes its loan over, which is empty afterwards.
func (o *outgoing) lend(peer *Peer, p *payload.Payload, loan *inflight.Loan, slot *spareSlots) {
	o.buffers, _ = payload.Codec{}.Marshal(p) // it fails only for another type
	last := &o.buffers[len(o.buffers)-1]
	o.Buffer, *last = *last, o
	o.refs.Store(1)
	o.peer, o.loan, o.slot, *loan = peer, *loan, slot, peer.Loan()
	if o.holdsShared() && !peer.add(o) {
		o.release()
	}
}

// sent passes on the outcome of handing the message to gRPC, which drops a message without freeing it
// if the stream is reset at that moment.
func (o *outgoing) sent(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		o.release()
	}
	return err
}

// Ref implements mem.Buffer.
func (o *outgoing) Ref() { o.refs.Add(1) }

// Free implements mem.Buffer.
func (o *outgoing) Free() {
	if o.refs.Add(-1) == 0 {
		o.release()
	}
}

func (o *outgoing) release() {
	if o.released.Swap(true) {
		return
	}
	if o.holdsShared() {
		o.peer.remove(o)
	}
	o.loan.Release()
	o.slot.leave()
}

// holdsShared reports whether the message keeps something that other connections need: a part of the pool, or a spare slot.
func (o *outgoing) holdsShared() bool { return o.loan.Counted() || o.slot != nil }
