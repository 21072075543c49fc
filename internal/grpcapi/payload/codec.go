package payload

import (
	"fmt"

	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/mem"
)

// Codec turns payloads into bytes for gRPC and back. Give it to a server with
// grpc.ForceServerCodecV2, to a client with grpc.ForceCodecV2. It has no state.
type Codec struct{}

var _ encoding.CodecV2 = Codec{}

// Marshal is the wire form of a *Payload. The parts of More are handed on, not copied. A
// *mem.BufferSlice is taken for a wire form already.
func (Codec) Marshal(v any) (mem.BufferSlice, error) {
	if encoded, is := v.(*mem.BufferSlice); is {
		return *encoded, nil
	}
	p, ok := v.(*Payload)
	if !ok {
		return nil, fmt.Errorf("payload: cannot encode a %T", v)
	}
	out := make(mem.BufferSlice, 0, 1+len(p.More))
	out = append(out, mem.SliceBuffer(p.head()))
	for _, part := range p.More {
		if len(part) > 0 {
			out = append(out, mem.SliceBuffer(part))
		}
	}
	return out, nil
}

// Unmarshal reads into a *Payload, which then owns its memory.
func (Codec) Unmarshal(data mem.BufferSlice, v any) error {
	p, ok := v.(*Payload)
	if !ok {
		return fmt.Errorf("payload: cannot decode into a %T", v)
	}
	got, err := Parse(data.Materialize())
	if err != nil {
		return err
	}
	*p = *got
	return nil
}

// Name is the name under which clients ask for protobuf.
func (Codec) Name() string { return "proto" }
