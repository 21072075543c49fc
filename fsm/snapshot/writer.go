// Package snapshot is the frame of a snapshot file: blocks of records with checksums between
// a header and a trailer, as docs/formats.md describes it. What the records say is for its
// callers.
package snapshot

import (
	"bufio"
	"encoding/binary"
	"hash/crc32"
	"io"

	"github.com/klauspost/compress/zstd"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// The frame of a snapshot file: the magic, the format version, then frames of
//
//	type (1 byte), stored length (4), length (4), content, CRC-32C (4) of all before
//
// with numbers big-endian: one header, any number of blocks, whose content is
// zstd-compressed records, and one trailer, with nothing behind it.
const (
	magic = "ROLLCALL"
	// newest is the newest format version: each feature level has the format of its number.
	newest = codec.Level

	frameHeader = 'H'

	// blockSize is the length at which a block is closed; a single record may be longer.
	blockSize = 64 << 10
	// maxFrame bounds both lengths of a frame: the longest record, a service with all the
	// clusters and settings that the limits allow, fits.
	maxFrame = 48 << 20
)

// The types of the frames that follow the header.
const (
	FrameBlock   = 'B'
	FrameTrailer = 'T'
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Writer writes records in blocks. After its first error it ignores what follows. It is
// not safe for concurrent use.
type Writer struct {
	to      *bufio.Writer
	zip     *zstd.Encoder
	packer  codec.Packer
	block   []byte
	stored  []byte
	records uint64
	err     error
}

// NewWriter writes the beginning of a file up to its header. The error is that of to.
func NewWriter(to io.Writer, h codec.SnapshotHeader) (*Writer, error) {
	zip, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	w := &Writer{to: bufio.NewWriterSize(to, 1<<20), zip: zip, packer: codec.Packer{Level: h.Level}}
	_, w.err = w.to.WriteString(magic)
	w.write(binary.BigEndian.AppendUint32(nil, versionOf(h.Level)))
	content := codec.AppendSnapshotHeader(nil, h)
	w.frame(frameHeader, content, len(content))
	return w, w.err
}

// versionOf is the format version of a state of a feature level: members that do not know
// a level yet read the files of those that do, for as long as the level is not reached.
func versionOf(level uint32) uint32 { return min(max(level, 1), newest) }

// Err is the first error, which Finish returns as well.
func (w *Writer) Err() error { return w.err }

// Record adds one whole record.
func (w *Writer) Record(r []byte) {
	w.block = codec.AppendRecord(w.block, w.packer.Pack(r))
	w.records++
	if len(w.block) >= blockSize {
		w.closeBlock()
	}
}

func (w *Writer) closeBlock() {
	if len(w.block) == 0 {
		return
	}
	w.stored = w.zip.EncodeAll(w.block, w.stored[:0])
	w.frame(FrameBlock, w.stored, len(w.block))
	w.block = w.block[:0]
}

// Finish writes the trailer and whatever is still in memory.
func (w *Writer) Finish(d registry.Digest) error {
	w.closeBlock()
	content := codec.AppendSnapshotTrailer(nil, codec.SnapshotTrailer{Records: w.records, Digest: d})
	w.frame(FrameTrailer, content, len(content))
	if w.err == nil {
		w.err = w.to.Flush()
	}
	return w.err
}

func (w *Writer) frame(kind byte, content []byte, length int) {
	head := make([]byte, 0, 16)
	head = append(head, kind)
	head = binary.BigEndian.AppendUint32(head, uint32(len(content)))
	head = binary.BigEndian.AppendUint32(head, uint32(length))
	sum := crc32.Update(crc32.Update(0, castagnoli, head), castagnoli, content)
	w.write(head)
	w.write(content)
	w.write(binary.BigEndian.AppendUint32(head[:0], sum))
}

func (w *Writer) write(b []byte) {
	if w.err == nil {
		_, w.err = w.to.Write(b)
	}
}
