package transport

import (
	"errors"
	"io"
	"net"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/protocol/proxyhint"
)

func frame(kind, stream byte, body []byte) []byte {
	return append([]byte{0, byte(len(body) >> 8), byte(len(body)), kind, 0, 0, 0, 0, stream}, body...)
}

func TestFrames_AreFollowedHoweverTheyAreSplit(t *testing.T) {
	wire := slices.Concat(make([]byte, prefaceSize), frame(1, 1, make([]byte, 40)), frame(0, 1, make([]byte, 300)), frame(0, 1, nil),
		frame(8, 0, []byte{0, 0, 1, 2}), frame(8, 1, []byte{0, 0, 9, 9}), frame(6, 0, make([]byte, 8)), frame(0, 1, make([]byte, 7)))
	for size := 1; size <= len(wire); size++ {
		f, data, opened := frames{left: prefaceSize}, int64(0), int64(0)
		for part := range slices.Chunk(wire, size) {
			d, o := f.scan(part)
			data, opened = data+d, opened+o
		}
		if data != 307 || opened != 258 {
			t.Fatalf("parts of %d bytes: %d bytes of data and %d of window, want 307 and 258", size, data, opened)
		}
	}
}

// script is a connection whose client has sent some bytes.
type script struct {
	net.Conn
	sent []byte
}

func (s *script) Write(b []byte) (int, error) { return len(b), nil }

func (s *script) Read(b []byte) (int, error) {
	n := copy(b, s.sent)
	if s.sent = s.sent[n:]; n == 0 {
		return 0, io.EOF
	}
	return n, nil
}

func TestMetered_EndsAConnectionThatExceedsItsWindow(t *testing.T) {
	for frames, want := range map[int]error{4: nil, 5: errWindow} {
		client := &script{sent: append(make([]byte, prefaceSize), slices.Repeat(frame(0, 1, make([]byte, 16<<10)), frames)...)}
		m := newMetered(client, &Socket{dropped: new(atomic.Uint64)}, new(proxyhint.Recent).Log("gRPC", hclog.NewNullLogger()).GRPCOpening())
		if _, err := m.Write(frame(8, 0, []byte{0, 0, 0, 1})); err != nil {
			t.Fatal(err)
		}
		if _, err := io.ReadAll(m); !errors.Is(err, want) {
			t.Errorf("%d frames of 16 KiB in a window of 64 KiB: %v, want %v", frames, err, want)
		}
	}
}
