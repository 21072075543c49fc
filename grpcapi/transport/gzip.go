package transport

import (
	"io"
	"net/http"

	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/encoding/gzip"
)

// MaxUnzipped bounds what a compressed message unpacks to, in bytes. With MaxMessage as the
// only limit, ten kilobytes from a stranger would take ten megabytes on each stream. No Nacos
// client compresses by default.
const MaxUnzipped = 256 << 10

// gRPC looks compressors up in a global table, which may be written during initialisation only.
func init() { encoding.RegisterCompressor(boundedGzip{encoding.GetCompressor(gzip.Name)}) }

type boundedGzip struct{ encoding.Compressor }

// Decompress returns a reader that fails beyond MaxUnzipped.
func (g boundedGzip) Decompress(r io.Reader) (io.Reader, error) {
	unzipped, err := g.Compressor.Decompress(r)
	if err != nil {
		return nil, err
	}
	return http.MaxBytesReader(nil, io.NopCloser(unzipped), MaxUnzipped), nil
}
