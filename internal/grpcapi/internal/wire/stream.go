package wire

import (
	"context"
	"encoding/binary"
	"errors"
	"reflect"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
)

// maxAck bounds the messages of a stream after its first, in bytes.
const maxAck = 16 << 10

var errLongAck = errors.New("an acknowledgement is larger than the limit of 16 KiB")

// Stream is the stream of a connection, a payload.Stream.
type Stream struct {
	server grpc.ServerStream
	in     receiver
	begun  bool
	write  reflect.Value // see UseGzip
}

// Context ends with the stream.
func (s *Stream) Context() context.Context { return s.server.Context() }

// Memory holds the last message until the next Recv. It is for the goroutine that receives.
func (s *Stream) Memory() *inflight.Loan { return &s.in.Memory }

// Recv waits for the next payload. Of a refused one it returns only the type, unless it is the first.
func (s *Stream) Recv() (*payload.Payload, error) {
	first, r := !s.begun, &s.in
	if s.begun = true; !first {
		r.release()
		r.Refused = nil
	}
	err := r.receive(s.Context(), first)
	r.stopTimer()
	p := r.In
	switch r.In = nil; {
	case err != nil:
		return nil, err
	case first && r.Refused != nil:
		return nil, status.Error(codes.ResourceExhausted, r.Refused.Error())
	}
	return p, nil
}

// UseGzip switches the stream to gzip if its client offers that and nothing was sent yet. All that is
// sent must then come from Payload.Gzipped.
//
// SendMsg would copy such a message for each connection, and nothing would tell when the copy is freed.
// So it goes to the transport stream's Write, whose last parameter has an internal type.
func (s *Stream) UseGzip() bool {
	write := reflect.ValueOf(s.in.raw).MethodByName("Write")
	if !write.IsValid() {
		return false
	}
	if t := write.Type(); t.NumIn() != 3 || t.In(0) != reflect.TypeFor[[]byte]() || t.In(1) != reflect.TypeFor[mem.BufferSlice]() ||
		t.NumOut() != 1 || grpc.SetSendCompressor(s.Context(), "gzip") != nil {
		return false
	}
	s.write = write
	return true
}

// Send hands a small payload to gRPC, which takes 64 KiB of them for a client that does not read and then
// blocks.
func (s *Stream) Send(p *payload.Payload) error {
	buffers, _ := payload.Codec{}.Marshal(p) // it fails only for another type
	return s.send(&buffers)
}

// SendLent is Send for a payload that a loan holds. It takes the loan over, which is empty afterwards.
func (s *Stream) SendLent(p *payload.Payload, loan *inflight.Loan) error {
	o := new(outgoing)
	o.lend(s.in.peer, p, loan, nil)
	return o.sent(s.Context(), s.send(&o.buffers))
}

func (s *Stream) send(buffers *mem.BufferSlice) error {
	if !s.write.IsValid() {
		return s.server.SendMsg(buffers)
	}
	defer buffers.Free()
	prefix := binary.BigEndian.AppendUint32(append(make([]byte, 0, 5), 1), uint32(buffers.Len()))
	out := s.write.Call([]reflect.Value{reflect.ValueOf(prefix), reflect.ValueOf(*buffers), reflect.Zero(s.write.Type().In(2))})
	err, _ := out[0].Interface().(error)
	return err
}
