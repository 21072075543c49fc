package wire

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"io"
	"sync"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

var errZippedSize = errors.New("the message is not one gzip member of the size that it states")

var gzipReaders = sync.Pool{New: func() any { return new(gzip.Reader) }}

// unzippedSize is the size that a gzip member states in its last four bytes.
func unzippedSize(b []byte, limit int) (int, error) {
	if len(b) < 4 {
		return 0, io.ErrUnexpectedEOF
	}
	size := int64(binary.LittleEndian.Uint32(b[len(b)-4:]))
	if size > int64(limit) {
		return 0, status.Errorf(codes.ResourceExhausted, "the message has %d bytes after decompression, the limit is %d", size, limit)
	}
	return int(size), nil
}

// unzip unpacks exactly size bytes.
func unzip(b []byte, size int) ([]byte, error) {
	in, z := bytes.NewReader(b), gzipReaders.Get().(*gzip.Reader)
	defer gzipReaders.Put(z)
	defer in.Reset(nil) // the pooled reader must not keep the message
	if err := z.Reset(in); err != nil {
		return nil, err
	}
	z.Multistream(false)
	out := make([]byte, size+1)
	switch n, err := io.ReadFull(z, out); {
	case err != nil && !errors.Is(err, io.ErrUnexpectedEOF) && !errors.Is(err, io.EOF):
		return nil, err
	case n != size || in.Len() > 0:
		return nil, errZippedSize
	}
	if _, err := z.Read(out[size:]); !errors.Is(err, io.EOF) { // ReadFull does not tell a cut member from its end
		return nil, errZippedSize
	}
	return out[:size], nil
}
