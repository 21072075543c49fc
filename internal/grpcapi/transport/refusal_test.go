package transport

import (
	"bytes"
	"net"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/net/http2"

	"github.com/rollcall-io/rollcall/internal/protocol/proxyhint"
)

func TestRefusePlain_NamesOnlyAClientThatCallsAndReadsLittle(t *testing.T) {
	frames := func(write func(*http2.Framer) error) string {
		var sent bytes.Buffer
		if err := write(http2.NewFramer(&sent, nil)); err != nil {
			t.Fatal(err)
		}
		return sent.String()
	}
	settings := frames(func(f *http2.Framer) error { return f.WriteSettings() })
	call := frames(func(f *http2.Framer) error {
		const post = 0x83 // in HPACK's static table
		return f.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, BlockFragment: []byte{post}, EndHeaders: true})
	})
	endless := strings.Repeat(settings, maxRefusedBytes)
	for name, row := range map[string]struct {
		sent  string
		named bool
	}{
		"a call":             {http2.ClientPreface + settings + call, true},
		"a call, and more":   {http2.ClientPreface + settings + call + endless, true},
		"a probe":            {http2.ClientPreface + settings, false},
		"half a preface":     {http2.ClientPreface[:15], false},
		"HTTP/1":             {"GET /readyz HTTP/1.1\r\n\r\n", false},
		"frames without end": {http2.ClientPreface + endless + call, false},
	} {
		from, named := strings.NewReader(row.sent), false
		refusePlain(&replayed{from: from}, new(proxyhint.Recent).Log("gRPC", hclog.NewNullLogger()), func(net.Addr, string) { named = true })
		if read := len(row.sent) - from.Len(); named != row.named || read > maxRefusedBytes {
			t.Errorf("%s: named %t after %d bytes", name, named, read)
		}
	}
}
