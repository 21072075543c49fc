package transport

import (
	"encoding/binary"
	"errors"
	"net"
	"runtime"
	"sync/atomic"

	"github.com/rollcall-io/rollcall/internal/protocol/proxyhint"
)

// Framing of HTTP/2 (RFC 9113, sections 3.4, 4.1 and 6.9).
const (
	prefaceSize, frameHeaderSize, incrementSize = 24, 9, 4
	frameData, frameWindowUpdate                = 0, 8
	firstWindow                                 = 1<<16 - 1
)

// yieldBytes is how much DATA a connection's reader takes before it lets other goroutines run. With a socket
// that is never empty it would use whole time slices.
const yieldBytes = 64 << 10

var errWindow = errors.New("the client sent more than the connection's window allows")

// metered enforces the flow control window of a connection, which gRPC announces but does not check.
// A client that reads nothing could otherwise fill the buffers of all its streams after their handlers
// have ended. It sits above TLS; one goroutine reads it and one writes.
type metered struct {
	net.Conn
	socket  *Socket
	opening proxyhint.Opening
	in, out frames
	window  atomic.Int64
	streak  int64 // bytes of DATA since the reader last yielded
}

func newMetered(c net.Conn, s *Socket, opening proxyhint.Opening) *metered {
	m := &metered{Conn: c, socket: s, opening: opening, in: frames{left: prefaceSize}}
	m.window.Store(firstWindow)
	return m
}

// Read is net.Conn.Read.
func (m *metered) Read(b []byte) (int, error) {
	n, err := m.Conn.Read(b)
	m.opening.Saw(m.Conn, b[:n])
	data, _ := m.in.scan(b[:n])
	if data > 0 && m.window.Add(-data) < 0 {
		m.socket.dropped.Add(1)
		return 0, errWindow
	}
	if m.streak += data; m.streak >= yieldBytes {
		m.streak = 0
		runtime.Gosched()
	}
	return n, err
}

// Write is net.Conn.Write.
func (m *metered) Write(b []byte) (int, error) {
	if _, opened := m.out.scan(b); opened > 0 {
		m.window.Add(opened)
	}
	return m.Conn.Write(b)
}

// frames follows the frame boundaries of one direction.
type frames struct {
	start  [frameHeaderSize + incrementSize]byte
	filled int // bytes of start that have come
	left   int // bytes of the present frame, or of the preface, that are to come
}

// scan returns the length of the DATA frames that begin in b, and by how much b opens the connection's window.
func (f *frames) scan(b []byte) (data, opened int64) {
	for len(b) > 0 {
		if n := min(f.left, len(b)); n > 0 {
			f.left, b = f.left-n, b[n:]
			continue
		}
		want := frameHeaderSize
		if f.filled >= frameHeaderSize {
			want += incrementSize
		}
		n := copy(f.start[f.filled:want], b)
		if f.filled, b = f.filled+n, b[n:]; f.filled < want {
			break
		}
		length, kind := int(f.start[0])<<16|int(f.start[1])<<8|int(f.start[2]), f.start[3]
		switch {
		case want > frameHeaderSize:
			opened += int64(binary.BigEndian.Uint32(f.start[frameHeaderSize:]))
			f.filled = 0
		case kind == frameWindowUpdate && length == incrementSize && binary.BigEndian.Uint32(f.start[5:]) == 0:
		case kind == frameData:
			data += int64(length)
			fallthrough
		default:
			f.filled, f.left = 0, length
		}
	}
	return data, opened
}
