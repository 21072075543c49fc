package fastpath

import (
	"net"
	"net/http"
)

// handover is the listener of net/http. It yields the connections that the fast path gives up.
type handover struct {
	net.Listener
	accepted chan accepted
	done     <-chan struct{}
}

type accepted struct {
	conn net.Conn
	err  error
}

// Accept waits for a connection, or for an error of the real listener.
func (h *handover) Accept() (net.Conn, error) {
	select {
	case a := <-h.accepted:
		return a.conn, a.err
	case <-h.done:
		return nil, http.ErrServerClosed
	}
}

// offer blocks until Accept returns conn and err. It closes conn if the server stops first.
func (h *handover) offer(conn net.Conn, err error) {
	select {
	case h.accepted <- accepted{conn, err}:
	case <-h.done:
		if conn != nil {
			conn.Close()
		}
	}
}

// rewound is a connection whose reads begin with bytes that were taken from it before.
type rewound struct {
	net.Conn
	unread []byte
}

func (r *rewound) Read(b []byte) (int, error) {
	if len(r.unread) == 0 {
		r.unread = nil
		return r.Conn.Read(b)
	}
	n := copy(b, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}
