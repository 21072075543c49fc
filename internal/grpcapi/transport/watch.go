package transport

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"

	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/stats"
)

// ConnWatcher is the part of a stats.Handler that is about connections. Given a whole one, gRPC would
// copy the headers of every call and make six events for it. The values of TagConn's context are those of
// the connection's calls, and HandleConn gets only the ConnEnd.
type ConnWatcher interface {
	TagConn(context.Context, *stats.ConnTagInfo) context.Context
	HandleConn(context.Context, stats.ConnStats)
}

// watched tells a ConnWatcher of a connection, from when it has sent more than HTTP/2's preface: the probe
// of a load balancer is no client. One goroutine reads it.
type watched struct {
	net.Conn
	socket  *Socket
	watcher ConnWatcher
	read    int         // bytes, counted until the preface is past
	hungUp  atomic.Bool // by the client

	mu     sync.Mutex
	closed bool
}

// Read is net.Conn.Read.
func (w *watched) Read(b []byte) (int, error) {
	n, err := w.Conn.Read(b)
	if err != nil && (errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET)) {
		w.hungUp.Store(true)
	}
	w.noteReset(err)
	if w.read <= prefaceSize {
		if w.read += n; w.read > prefaceSize {
			w.begin()
		}
	}
	return n, err
}

// Write is net.Conn.Write.
func (w *watched) Write(b []byte) (int, error) {
	n, err := w.Conn.Write(b)
	w.noteReset(err)
	return n, err
}

// noteReset sees the errors of both directions, because Linux reports a reset only to the first call after it.
func (w *watched) noteReset(err error) {
	if err != nil && errors.Is(err, syscall.ECONNRESET) {
		w.socket.reset.Store(true)
	}
}

func (w *watched) begin() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.closed {
		w.socket.tagged = w.watcher.TagConn(context.Background(), &stats.ConnTagInfo{RemoteAddr: w.RemoteAddr(), LocalAddr: w.LocalAddr()})
	}
}

// Close is net.Conn.Close.
func (w *watched) Close() error {
	w.socket.abandoned.Store(!w.hungUp.Load())
	err := w.Conn.Close()
	w.mu.Lock()
	tagged, first := w.socket.tagged, !w.closed
	w.closed = true
	w.mu.Unlock()
	if first && tagged != nil {
		w.watcher.HandleConn(tagged, &stats.ConnEnd{})
	}
	return err
}

// withConnValues adds the values of its connection to the context of a call. It is for the goroutine that reads.
func withConnValues(call context.Context) context.Context {
	if from, known := peer.FromContext(call); known {
		if p, ours := from.Addr.(*Peer); ours && p.Socket.tagged != nil {
			return &callContext{call, p.Socket.tagged}
		}
	}
	return call
}

type callContext struct {
	context.Context
	conn context.Context
}

// Value is that of context.Context.
func (c *callContext) Value(key any) any {
	if v := c.conn.Value(key); v != nil {
		return v
	}
	return c.Context.Value(key)
}
