package archive

import (
	"io"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/fsm/snapshot"
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
)

// record is one encoded record. Its bytes are valid until the next one is read.
type record struct {
	kind  codec.RecordKind
	bytes []byte
}

func (r record) decode() (codec.Record, error) { return codec.DecodeRecord(string(r.bytes)) }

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
			kind, _, _ := protowire.ConsumeTag(bytes)
			if err := visit(record{codec.RecordKind(kind), bytes}); err != nil {
				return header, err
			}
			block = block[n:]
		}
	}
}

// eachCaptured is eachRecord for a state in memory.
func eachCaptured(c *state.Capture, visit func(record) error) error {
	r, w := io.Pipe()
	var writer sync.WaitGroup
	writer.Go(func() { w.CloseWithError(c.Write(w)) })
	defer writer.Wait()
	defer r.Close()
	_, err := eachRecord(r, visit)
	return err
}

// recordWriter writes a snapshot and keeps the digest that its trailer needs.
type recordWriter struct {
	file *snapshot.Writer
	sum  state.Sum
}

func newRecordWriter(to io.Writer, h codec.SnapshotHeader) (*recordWriter, error) {
	file, err := snapshot.NewWriter(to, h)
	return &recordWriter{file: file}, err
}

func (w *recordWriter) add(record []byte) {
	w.sum.Add(state.HashOf(record))
	w.file.Record(record)
}

func (w *recordWriter) finish() error { return w.file.Finish(w.sum.Digest()) }
