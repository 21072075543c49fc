package codec

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// SnapshotHeader is the first message of a snapshot file.
type SnapshotHeader struct {
	ClusterID string
	// Index and Term are those of the last entry that the state holds.
	Index uint64
	Term  uint64
	// Level is the feature level of the state: a build that knows less must not read on.
	Level uint32
	// Time is the highest entry time, in milliseconds.
	Time int64
}

// SnapshotTrailer is the last message: what must have been read before it.
type SnapshotTrailer struct {
	Records uint64
	Digest  registry.Digest
}

// AppendSnapshotHeader appends a header message to b.
func AppendSnapshotHeader(b []byte, h SnapshotHeader) []byte {
	e := &wire.Encoder{Buf: b}
	e.Str(1, h.ClusterID)
	e.Uint(2, h.Index)
	e.Uint(3, h.Term)
	e.Uint(4, uint64(h.Level))
	e.Int(5, h.Time)
	return e.Buf
}

// DecodeSnapshotHeader is the inverse of AppendSnapshotHeader.
func DecodeSnapshotHeader(b []byte) (SnapshotHeader, error) {
	d := wire.NewDecoder(string(b))
	h := SnapshotHeader{ClusterID: d.Str(1), Index: d.Uint64(2), Term: d.Uint64(3), Level: d.Uint32(4), Time: d.Int(5)}
	d.Close("SnapshotHeader")
	if d.Err != nil {
		return SnapshotHeader{}, d.Err
	}
	return h, nil
}

// AppendSnapshotTrailer appends a trailer message to b.
func AppendSnapshotTrailer(b []byte, t SnapshotTrailer) []byte {
	e := &wire.Encoder{Buf: b}
	e.Uint(1, t.Records)
	e.Digest(2, t.Digest)
	return e.Buf
}

// DecodeSnapshotTrailer is the inverse of AppendSnapshotTrailer.
func DecodeSnapshotTrailer(b []byte) (SnapshotTrailer, error) {
	d := wire.NewDecoder(string(b))
	t := SnapshotTrailer{Records: d.Uint64(1), Digest: d.Digest(2)}
	d.Close("SnapshotTrailer")
	if d.Err != nil {
		return SnapshotTrailer{}, d.Err
	}
	return t, nil
}

// NextRecord cuts the first length-prefixed record off a block's content.
func NextRecord(block string) (record, rest string, err error) { return wire.Cut(block) }

// AppendRecord appends a record to a block's content, behind its length.
func AppendRecord(block, record []byte) []byte { return protowire.AppendBytes(block, record) }
