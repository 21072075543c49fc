package wire

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/grpcapi/transport"
)

const (
	// streamBytes is what gRPC keeps of an open stream, stackBytes the stack of its handler.
	streamBytes, stackBytes = 4 << 10, 16 << 10
	// Small is the size up to which a message needs no reservation of its own, in bytes.
	Small = 1 << 10
	// window is what gRPC accepts on a stream that nobody reads.
	window = 64 << 10
	// chunk is how far a stream's window is opened at a time.
	chunk = 256 << 10
	// envelope is the most that a message holds besides its body.
	envelope = 65 << 10
	// headerBytes is the cost of one entry of a payload's headers, without its texts.
	headerBytes = 192
	// MessageTimeout is how long a message that draws on the pool may take to arrive.
	MessageTimeout = 30 * time.Second
)

// rawStream is the part of gRPC's transport stream that RecvMsg is built on.
type rawStream interface {
	// ReadMessageHeader fills b, whatever its length, and opens the window for no more than that.
	ReadMessageHeader(b []byte) error
	RecvCompress() string
	// WriteStatus ends the stream and a read that waits. Any goroutine may call it.
	WriteStatus(*status.Status) error
}

var errVersion = status.Error(codes.Internal, "this program was built with a version of google.golang.org/grpc that rollcall does not support")

// receiver reads the messages of one stream.
type receiver struct {
	Call
	*service
	raw      rawStream
	peer     *Peer
	overhead int64       // what the stream costs without its handler
	slot     *spareSlots // what it has instead of a reservation, or nil
	timer    *time.Timer
	prefix   [5]byte
}

// open reserves the stream itself. The error is a gRPC status.
func (r *receiver) open(ctx context.Context, s *service) error {
	r.service, r.peer = s, s.handler.Peer(ctx)
	r.Memory, r.overhead = r.peer.Loan(), streamBytes+transport.HeaderBytes(ctx)
	var known bool
	if r.raw, known = grpc.ServerTransportStreamFromContext(ctx).(rawStream); !known {
		return errVersion
	}
	if r.Refused = r.reserveStream(ctx); r.Refused == nil {
		r.leaveSlot()
	} else if r.slot == nil {
		if r.slot = r.peer.spare.take(1); r.slot == nil {
			return status.Error(codes.Unavailable, r.Refused.Error())
		}
	}
	return plainResponses(ctx, r.raw)
}

// reserveStream takes one of the connection's stream slots, or else room in the pool, or else a spare slot on which it
// waits for a stream slot.
func (r *receiver) reserveStream(ctx context.Context) error {
	bytes := r.overhead + stackBytes
	if !r.Memory.TryPlace() {
		if r.Memory.TryPool(bytes) {
			return nil
		}
		if r.slot = r.overflow.take(maxOverflow); r.slot != nil {
			r.Memory.WaitPlace(ctx)
		}
	}
	return r.Memory.Take(bytes)
}

// stepAside leaves the stream slot of a refused call to others, since skipping its message may take long.
func (r *receiver) stepAside() {
	if r.slot == nil && !r.Memory.Counted() {
		if r.slot = r.overflow.take(maxOverflow); r.slot != nil {
			r.Memory.Release()
		}
	}
}

func (r *receiver) leaveSlot() {
	r.slot.leave()
	r.slot = nil
}

// release returns all that the receiver holds.
func (r *receiver) release() {
	r.stopTimer()
	r.Memory.Release()
	r.leaveSlot()
}

// limitTime ends the stream if it holds a spare slot or a part of the pool for too long.
func (r *receiver) limitTime() {
	if raw := r.raw; r.timer == nil && (r.slot != nil || r.Memory.Counted()) {
		r.timer = time.AfterFunc(MessageTimeout, func() {
			// It fails only if the stream has ended anyway.
			_ = raw.WriteStatus(status.Newf(codes.DeadlineExceeded, "the message was not complete after %v", MessageTimeout))
		})
	}
}

func (r *receiver) stopTimer() {
	if r.timer != nil {
		r.timer.Stop()
		r.timer = nil
	}
}

// receiveOnly reads the one message of a unary call. gRPC drops what follows the end of a stream, but
// would buffer what follows a message, so the call is served only after that end.
func (r *receiver) receiveOnly(ctx context.Context) error {
	defer r.stopTimer()
	if err := r.receive(ctx, true); err != nil {
		return asStatus(err)
	}
	switch err := r.raw.ReadMessageHeader(r.prefix[:1]); {
	case err == nil:
		return status.Error(codes.Internal, "a unary call has more than one message")
	case !errors.Is(err, io.EOF):
		return err
	}
	return nil
}

func asStatus(err error) error {
	if _, is := status.FromError(err); is {
		return err
	}
	return status.Errorf(codes.Internal, "read the message: %v", err)
}

// receive reads the next message into In, or skips it and sets Refused. The first of a stream has
// MessageTimeout; later ones must be as short as acknowledgements, since their stream must not end.
func (r *receiver) receive(ctx context.Context, first bool) error {
	if first {
		r.limitTime()
	}
	if err := r.raw.ReadMessageHeader(r.prefix[:]); err != nil {
		return err
	}
	size, zipped, err := r.announced()
	if err != nil {
		return err
	}
	b := make([]byte, min(size, Small))
	if err := r.raw.ReadMessageHeader(b); err != nil {
		return err
	}
	if size > Small {
		if r.Refused == nil {
			r.Refused = r.reserve(ctx, b, size, zipped, first)
		}
		if first {
			if r.Refused != nil {
				r.stepAside()
			}
			r.limitTime()
		}
		if r.Refused != nil {
			r.refuse(b, zipped)
			return r.skip(b, size-Small)
		}
		if b, err = r.readRest(b, size); err != nil {
			return err
		}
	}
	return r.decode(b, zipped)
}

// announced reads the prefix of a message.
func (r *receiver) announced() (size int, zipped bool, err error) {
	length, limit := int64(binary.BigEndian.Uint32(r.prefix[1:])), r.limits.Message
	if zipped = r.prefix[0] != 0; zipped {
		if r.prefix[0] != 1 || r.raw.RecvCompress() != "gzip" {
			return 0, false, status.Error(codes.Internal, "the message is marked as compressed, but grpc-encoding is not gzip")
		}
		limit = r.limits.Unzipped + Small
	}
	if length > int64(limit) {
		return 0, false, status.Errorf(codes.ResourceExhausted, "grpc: received message larger than max (%d vs. %d)", length, limit)
	}
	return int(length), zipped, nil
}

// reserve takes the memory for a message that begins with head, and for the frames that gRPC reads ahead.
func (r *receiver) reserve(ctx context.Context, head []byte, size int, zipped, first bool) error {
	if !first && size > maxAck {
		return errLongAck
	}
	if kind := typeOf(head); kind != "" && !zipped {
		if err := r.handler.CheckSize(kind, size-envelope); err != nil {
			return err
		}
	}
	bytes := int64(size + min(size, chunk))
	if size <= window {
		return r.Memory.Take(bytes)
	}
	if err := r.Memory.Take(window); err != nil { // which fills while the call waits
		return err
	}
	if err := r.Memory.Wait(ctx, bytes-window); err != nil {
		r.Memory.Give(window)
		return err
	}
	return nil
}

// refuse leaves only the type of a message in In.
func (r *receiver) refuse(head []byte, zipped bool) {
	if r.In = new(payload.Payload); !zipped {
		r.In.Type = typeOf(head)
	}
}

// skip drops the rest of a message. Like readRest it yields, so that a flood does not delay small calls.
func (r *receiver) skip(scratch []byte, bytes int) error {
	for ; bytes > 0; bytes -= len(scratch) {
		if bytes >= window && bytes%window < len(scratch) {
			runtime.Gosched()
		}
		if err := r.raw.ReadMessageHeader(scratch[:min(bytes, len(scratch))]); err != nil {
			return err
		}
	}
	return nil
}

func (r *receiver) readRest(head []byte, size int) ([]byte, error) {
	b := make([]byte, size)
	for part := range slices.Chunk(b[copy(b, head):], chunk) {
		if err := r.raw.ReadMessageHeader(part); err != nil {
			return nil, err
		}
		if len(part) >= window {
			runtime.Gosched()
		}
	}
	r.Memory.Give(int64(min(size, chunk)))
	return b, nil
}

func (r *receiver) decode(b []byte, zipped bool) (err error) {
	if zipped {
		size, err := unzippedSize(b, r.limits.Unzipped)
		if err != nil {
			return err
		}
		if !r.take(size, size) {
			r.refuse(b, true)
			return nil
		}
		if b, err = unzip(b, size); err != nil {
			return fmt.Errorf("decompress: %w", err)
		}
	}
	o, err := outlineOf(b)
	if err != nil {
		return err
	}
	if !r.take(o.metadata, min(o.metadata, envelope)+min(o.headers, envelope/2)*headerBytes) {
		r.refuse(b, false)
		return nil
	}
	r.In, err = payload.Parse(b)
	return err
}

// take reserves the cost of a part of a message unless that part is small, and reports whether to go on.
func (r *receiver) take(size, cost int) bool {
	if size <= Small {
		return true
	}
	if r.Refused == nil {
		r.Refused = r.Memory.Take(int64(cost))
	}
	return r.Refused == nil
}
