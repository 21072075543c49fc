package transport

import (
	"net"
	"slices"
	"sync/atomic"
	"testing"
)

func TestMetered_CountsDataFramesHoweverTheyAreSplit(t *testing.T) {
	frame := func(kind byte, size int) []byte {
		return append([]byte{0, byte(size >> 8), byte(size), kind, 0, 0, 0, 0, 1}, make([]byte, size)...)
	}
	wire := slices.Concat(make([]byte, prefaceSize), frame(1, 40), frame(0, 300), frame(0, 0), frame(6, 8), frame(0, 7))
	for size := 1; size <= len(wire); size++ {
		m, data := metered{left: prefaceSize}, 0
		for part := range slices.Chunk(wire, size) {
			data += m.scan(part)
		}
		if data != 307 {
			t.Fatalf("reads of %d bytes: counted %d, want 307", size, data)
		}
	}
}

func TestBacklogs_TheLargestHolderIsClosed(t *testing.T) {
	b, open := &backlogs{limit: 1000, held: make(map[*Socket]int64)}, new(atomic.Int64)
	near, far := net.Pipe()
	defer far.Close()
	hog, honest := &Socket{Conn: near, open: open, backlogs: b}, &Socket{Conn: far, open: open, backlogs: b}
	hog.addBacklog(freeBacklog + 900)
	honest.addBacklog(freeBacklog + 200)
	if !hog.closed.Load() || honest.closed.Load() {
		t.Errorf("closed: hog %t, honest client %t", hog.closed.Load(), honest.closed.Load())
	}
	hog.addBacklog(50) // read before the close
	honest.Decoded(freeBacklog + 200)
	if b.total != 0 || len(b.held) != 0 {
		t.Errorf("%d bytes of %d sockets are left", b.total, len(b.held))
	}
}
