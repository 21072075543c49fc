package payload

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"math"
	"slices"
	"sync"

	"github.com/klauspost/compress/flate"
)

// GzipMagic begins every payload that Gzipped returns. No protobuf message begins so: 0x1f would be
// a tag of wire type 7.
const GzipMagic = "\x1f\x8b"

// gzipHeader says deflate, no name, no time, unknown system.
const gzipHeader = GzipMagic + "\x08\x00\x00\x00\x00\x00\x00\xff"

// lastBlock is an empty stored block that ends a deflate stream.
const lastBlock = "\x01\x00\x00\xff\xff"

var deflaters = sync.Pool{New: func() any {
	w, _ := flate.NewWriter(nil, flate.BestSpeed) // fails only for an unknown level
	return w
}}

// Deflate compresses a part that many messages share. The result refers to nothing before it and
// ends on a byte boundary, so it can stand anywhere in a deflate stream.
func Deflate(shared []byte) []byte {
	var out bytes.Buffer
	w := deflaters.Get().(*flate.Writer)
	defer deflaters.Put(w)
	w.Reset(&out)
	_, _ = w.Write(shared) // a bytes.Buffer does not fail
	_ = w.Flush()
	w.Reset(nil)
	return slices.Clone(out.Bytes())
}

// Gzipped returns a payload whose wire form is that of p as one gzip member, for a stream on which
// the switch to gzip succeeded. The compressor of package transport passes it on unchanged. deflated is
// Deflate(p.More[0]), or nil. Neither it nor p.More[0] is copied. The rest is stored without compression.
func (p *Payload) Gzipped(deflated []byte) *Payload {
	head := p.head()
	sum, size := crc32.ChecksumIEEE(head), len(head)
	var tail []byte
	more := [][]byte{deflated}
	for i, part := range p.More {
		sum, size = crc32.Update(sum, crc32.IEEETable, part), size+len(part)
		if i > 0 {
			tail = appendStored(tail, part)
		} else if deflated == nil {
			for block := range slices.Chunk(part, math.MaxUint16) {
				more = append(more, appendStoredHeader(nil, len(block)), block)
			}
		}
	}
	tail = binary.LittleEndian.AppendUint32(append(tail, lastBlock...), sum)
	tail = binary.LittleEndian.AppendUint32(tail, uint32(size))
	return &Payload{Type: p.Type, Body: appendStored([]byte(gzipHeader), head), More: append(more, tail), gzipped: true}
}

// appendStored appends data as deflate blocks without compression.
func appendStored(b, data []byte) []byte {
	for block := range slices.Chunk(data, math.MaxUint16) {
		b = append(appendStoredHeader(b, len(block)), block...)
	}
	return b
}

func appendStoredHeader(b []byte, size int) []byte {
	b = binary.LittleEndian.AppendUint16(append(b, 0), uint16(size))
	return binary.LittleEndian.AppendUint16(b, ^uint16(size))
}
