package transport

import (
	"net"
	"sync"
	"sync/atomic"

	"github.com/rollcall-io/rollcall/internal/proxyhint"
)

// gRPC buffers a message until it is complete, and the token is inside the message. Without
// these limits anybody could hold MaxMessage bytes on each of a connection's streams.
const (
	// freeBacklog is what a connection may hold without drawing on the shared budget, in bytes.
	freeBacklog = 16 << 10
	// maxBacklog bounds one connection, sharedBacklog all of a port together.
	maxBacklog, sharedBacklog = 2*MaxMessage + window, 128 << 20
)

// backlogs accounts for the bytes of messages that clients have begun and the server has not
// decoded. Over the limit it closes the connection that holds most, so an attacker cannot
// crowd out ordinary clients. It is safe for concurrent use.
type backlogs struct {
	limit   int64
	dropped atomic.Uint64

	mu    sync.Mutex
	total int64
	held  map[*Socket]int64 // beyond freeBacklog
}

// update records a socket's present backlog and returns the socket to close, if any.
func (b *backlogs) update(s *Socket) (victim *Socket) {
	b.mu.Lock()
	defer b.mu.Unlock()
	held := s.backlog.Load() - freeBacklog
	b.total -= b.held[s]
	if held <= 0 || s.closed.Load() {
		delete(b.held, s)
		return nil
	}
	b.held[s] = held
	b.total += held
	if held <= maxBacklog && b.total <= b.limit {
		return nil
	}
	for other, n := range b.held {
		if victim == nil || n > b.held[victim] {
			victim = other
		}
	}
	b.dropped.Add(1)
	return victim
}

// Dropped is how many connections were closed for holding too much in unfinished messages.
func (l *Listener) Dropped() uint64 { return l.backlogs.dropped.Load() }

// Decoded takes a message of so many bytes on the wire out of the connection's backlog.
func (s *Socket) Decoded(bytes int) { s.addBacklog(-int64(bytes)) }

func (s *Socket) addBacklog(bytes int64) {
	if now := s.backlog.Add(bytes); max(now, now-bytes) <= freeBacklog {
		return
	}
	if victim := s.backlogs.update(s); victim != nil {
		_ = victim.Close() // its reader reports the end
	}
}

// Framing of HTTP/2 (RFC 9113, sections 3.4 and 4.1).
const (
	prefaceSize     = 24
	frameHeaderSize = 9
	frameData       = 0
)

// metered adds the payload of the DATA frames that are read to its socket's backlog. It sits
// above TLS, and one goroutine reads it.
type metered struct {
	net.Conn
	socket  *Socket
	opening proxyhint.Opening

	header [frameHeaderSize]byte
	filled int  // bytes of the next frame's header that have come
	left   int  // bytes of the present frame, or of the preface, that are to come
	data   bool // the present frame is DATA
}

// Read is net.Conn.Read.
func (m *metered) Read(b []byte) (int, error) {
	n, err := m.Conn.Read(b)
	m.opening.Saw(m.Conn, b[:n])
	if data := m.scan(b[:n]); data > 0 {
		m.socket.addBacklog(int64(data))
	}
	return n, err
}

// scan follows the frame boundaries and returns how many bytes of b are DATA payload.
func (m *metered) scan(b []byte) (data int) {
	for len(b) > 0 {
		if n := min(m.left, len(b)); n > 0 {
			m.left, b = m.left-n, b[n:]
			if m.data {
				data += n
			}
			continue
		}
		n := copy(m.header[m.filled:], b)
		m.filled, b = m.filled+n, b[n:]
		if h := m.header; m.filled == frameHeaderSize {
			m.filled, m.left, m.data = 0, int(h[0])<<16|int(h[1])<<8|int(h[2]), h[3] == frameData
		}
	}
	return data
}
