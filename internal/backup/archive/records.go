package archive

import (
	"io"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/fsm/snapshot"
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
)

// record is one encoded record. Its bytes are valid until the next one is read.
type record struct {
	kind  codec.RecordKind
	bytes []byte
	// decoded is nil unless somebody has needed it already.
	decoded *codec.Record
}

func recordOf(bytes []byte) record {
	kind, _, _ := protowire.ConsumeTag(bytes)
	return record{kind: codec.RecordKind(kind), bytes: bytes}
}

func (r record) decode() (codec.Record, error) {
	if r.decoded != nil {
		return *r.decoded, nil
	}
	return codec.DecodeRecord(string(r.bytes))
}

// eachRecord calls visit for the whole records of a snapshot, in order.
func eachRecord(from io.Reader, visit func(record) error) (codec.SnapshotHeader, error) {
	r, header, err := snapshot.NewReader(from)
	if err != nil {
		return header, err
	}
	defer r.Close()
	unpacker := codec.Unpacker{Level: header.Level}
	for {
		frame, block, err := r.Frame()
		if err != nil || frame != snapshot.FrameBlock {
			return header, err
		}
		for len(block) > 0 {
			bytes, n := protowire.ConsumeBytes(block)
			if n < 0 {
				return header, protowire.ParseError(n)
			}
			if whole, err := unpacker.Unpack(bytes); err != nil {
				return header, err
			} else if whole != nil {
				bytes = whole
			}
			if err := visit(recordOf(bytes)); err != nil {
				return header, err
			}
			block = block[n:]
		}
	}
}

// eachCaptured is eachRecord for a state in memory.
func eachCaptured(c *state.Capture, visit func(record) error) error {
	return c.EachRecord(func(bytes []byte) error { return visit(recordOf(bytes)) })
}
