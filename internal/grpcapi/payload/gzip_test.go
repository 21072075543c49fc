package payload

import (
	"bytes"
	"compress/gzip"
	"io"
	"math/rand/v2"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/longform"
)

func TestGzipped_IsOneMemberThatUnpacksToTheWireForm(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	text := func() (b []byte) {
		for size := []int{0, 1, 100, 65_535, 65_536, 200_000}[random.IntN(6)]; len(b) < size; {
			b = append(b, '0'+byte(random.IntN(10)))
		}
		return b
	}
	for range longform.Either(15, 50) {
		p := &Payload{Type: "NotifySubscriberRequest", Body: text(), More: [][]byte{text(), text()}}
		for _, deflated := range [][]byte{nil, Deflate(p.More[0])} {
			wire, err := Codec{}.Marshal(p.Gzipped(deflated))
			if err != nil {
				t.Fatal(err)
			}
			in := bytes.NewReader(wire.Materialize())
			r, err := gzip.NewReader(in)
			if err != nil {
				t.Fatal(err)
			}
			r.Multistream(false)
			if got, err := io.ReadAll(r); err != nil || !bytes.Equal(got, p.Append(nil)) || in.Len() > 0 {
				t.Fatalf("%d bytes unpack to %d, and %d are left: %v", p.size(), len(got), in.Len(), err)
			}
		}
	}
}
