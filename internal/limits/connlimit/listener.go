// Package connlimit bounds the connections of clients: a listener that refuses one too many
// in clear words and still answers probes, and how many connections the descriptors of the
// process allow. It owns the goroutines that look at what is refused; Close waits for them.
package connlimit

import (
	"errors"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/prometheus/client_golang/prometheus"
)

// refusal is what a client gets that comes when all connections are taken: a clear answer
// at once, rather than a wait in the kernel's queue.
const refusal = "HTTP/1.1 503 Service Unavailable\r\nContent-Type: text/plain;charset=UTF-8\r\n" +
	"Content-Length: 21\r\nRetry-After: 1\r\nConnection: close\r\n\r\ntoo many connections\n"

// Options configure a Listener.
type Options struct {
	// Max is how many connections there are at a time, at least 1.
	Max int
	// Probes answers what asks for one of ProbePaths over a connection that is refused; nil
	// answers none.
	Probes     http.Handler
	ProbePaths []string
	// Metrics is where the two metrics go.
	Metrics prometheus.Registerer
}

// Listener hands out at most so many connections at a time and refuses the rest. Accept is
// called by one goroutine; Close may be called by any.
type Listener struct {
	net.Listener
	opts    Options
	open    atomic.Int64
	refused prometheus.Counter

	looks   chan struct{} // a place for each connection that is looked at
	looking sync.WaitGroup
	closing sync.Mutex // held while a look begins, so that none does after Close
	closed  bool
}

// New bounds a listener. It panics when its metrics are registered already.
func New(l net.Listener, o Options) *Listener {
	lim := &Listener{Listener: l, opts: o, looks: make(chan struct{}, looksAtOnce),
		refused: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "rollcall_http_connections_refused_total", Help: "Client connections refused because all were taken.",
		})}
	o.Metrics.MustRegister(lim.refused, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "rollcall_http_connections", Help: "Client connections that are open.",
	}, func() float64 { return float64(lim.open.Load()) }))
	return lim
}

// Accept waits for a connection that still fits.
func (l *Listener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if l.open.Add(1) <= int64(l.opts.Max) {
			return &counted{Conn: c, open: &l.open}, nil
		}
		l.open.Add(-1)
		l.refuse(c)
	}
}

// refuse answers one too many, without waiting for anything.
func (l *Listener) refuse(c net.Conn) {
	if l.opts.Probes != nil && l.look(c) {
		return
	}
	l.turnAway(c)
}

func (l *Listener) turnAway(c net.Conn) {
	l.refused.Inc()
	// A few bytes into a fresh socket's buffer: this does not block.
	_, _ = c.Write([]byte(refusal))
	_ = c.Close()
}

// Close closes the listener and waits for what is looked at, a second at most.
func (l *Listener) Close() error {
	err := l.Listener.Close()
	l.closing.Lock()
	l.closed = true
	l.closing.Unlock()
	l.looking.Wait()
	return err
}

// counted gives its place back when it is closed.
type counted struct {
	net.Conn
	once sync.Once
	open *atomic.Int64
}

// SyscallConn gives access to the socket, where the HTTP fast path looks whether a client has left.
func (c *counted) SyscallConn() (syscall.RawConn, error) {
	if socket, ok := c.Conn.(syscall.Conn); ok {
		return socket.SyscallConn()
	}
	return nil, errors.ErrUnsupported
}

// Close closes the connection and frees its place, once.
func (c *counted) Close() error {
	c.once.Do(func() { c.open.Add(-1) })
	return c.Conn.Close()
}
