package transport

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"

	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	grpcgzip "google.golang.org/grpc/encoding/gzip"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

// MaxUnzipped bounds what a compressed message unpacks to, in bytes. With MaxMessage as the
// only limit, ten kilobytes from a stranger would take ten megabytes on each stream. No Nacos
// client compresses by default.
const MaxUnzipped = 256 << 10

// boundUnzipped applies MaxUnzipped to one server. A bound in the global compressor would also
// apply to the lists that clients in this process receive.
func boundUnzipped() grpc.ServerOption {
	//lint:ignore SA1019 its replacement is global; gRPC supports it throughout 1.x
	return grpc.RPCDecompressor(boundedGunzip{})
}

type boundedGunzip struct{}

func (boundedGunzip) Type() string { return grpcgzip.Name }

// Do unpacks a message, and fails beyond MaxUnzipped.
func (boundedGunzip) Do(r io.Reader) ([]byte, error) {
	unzipped, err := gzip.NewReader(r)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(http.MaxBytesReader(nil, unzipped, MaxUnzipped))
}

// gRPC looks compressors up in a global table, which may be written during initialisation only.
func init() { encoding.RegisterCompressor(gzipOnce{encoding.GetCompressor(grpcgzip.Name)}) }

// gzipOnce is gRPC's compressor, but leaves alone what payload.Gzipped has compressed. gRPC has no
// other way to send bytes that were compressed for several streams.
type gzipOnce struct{ encoding.Compressor }

// Compress returns a writer for one message.
func (g gzipOnce) Compress(w io.Writer) (io.WriteCloser, error) {
	return &gzipWriter{compressor: g.Compressor, out: w}, nil
}

// gzipWriter decides by its first bytes whether to compress.
type gzipWriter struct {
	compressor encoding.Compressor
	out        io.Writer
	begun      bool
	zipper     io.WriteCloser // nil for a message that is compressed already
}

func (w *gzipWriter) Write(b []byte) (n int, err error) {
	if !w.begun && !bytes.HasPrefix(b, []byte(payload.GzipMagic)) {
		if w.zipper, err = w.compressor.Compress(w.out); err != nil {
			return 0, err
		}
		w.out = w.zipper
	}
	w.begun = true
	return w.out.Write(b)
}

func (w *gzipWriter) Close() error {
	if w.zipper == nil {
		return nil
	}
	return w.zipper.Close()
}
