package tlsconf

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"sync"
	"syscall"
	"time"
)

// recordHandshake is the first byte of a TLS connection; HTTP begins with a letter.
const recordHandshake = 0x16

// Sniff waits for the first byte of a connection and tells whether it begins TLS. The
// connection that it returns reads from the start.
func Sniff(raw net.Conn) (conn net.Conn, isTLS bool, err error) {
	var first [1]byte
	if _, err := io.ReadFull(raw, first[:]); err != nil {
		return nil, false, err
	}
	return &prefixed{Conn: raw, first: first[0], unread: true}, first[0] == recordHandshake, nil
}

// prefixed gives back the byte that was looked at. It is read by one goroutine.
type prefixed struct {
	net.Conn
	first  byte
	unread bool
}

// Read is the byte that was looked at, then the rest.
func (p *prefixed) Read(b []byte) (int, error) {
	if p.unread && len(b) > 0 {
		p.unread = false
		b[0] = p.first
		return 1, nil
	}
	return p.Conn.Read(b)
}

// SyscallConn gives access to the socket, where the HTTP fast path looks whether a client has left.
// Do not read from it: the first byte is no longer there.
func (p *prefixed) SyscallConn() (syscall.RawConn, error) {
	if socket, ok := p.Conn.(syscall.Conn); ok {
		return socket.SyscallConn()
	}
	return nil, errors.ErrUnsupported
}

// NewListener serves TLS and plain text on one port: Accept returns a *tls.Conn, before its
// handshake, for a client that begins one. A client that sends nothing for timeout is closed
// and holds up no other. inner must bound the connections. Close waits for all goroutines.
func NewListener(inner net.Listener, certs *Certificates, timeout time.Duration) net.Listener {
	l := &listener{Listener: inner, certs: certs, timeout: timeout, conns: make(chan net.Conn), errs: make(chan error)}
	l.ctx, l.cancel = context.WithCancel(context.Background())
	l.group.Go(l.run)
	return l
}

type listener struct {
	net.Listener
	certs   *Certificates
	timeout time.Duration
	conns   chan net.Conn
	errs    chan error

	ctx    context.Context
	cancel context.CancelFunc
	group  sync.WaitGroup
}

func (l *listener) run() {
	for {
		raw, err := l.Listener.Accept()
		if err == nil {
			l.group.Go(func() { l.classify(raw) })
			continue
		}
		select {
		case l.errs <- err: // the caller of Accept decides whether and when to go on
		case <-l.ctx.Done():
			return
		}
	}
}

func (l *listener) classify(raw net.Conn) {
	waiting, cancel := context.WithTimeout(l.ctx, l.timeout)
	defer cancel()
	keep := context.AfterFunc(waiting, func() { raw.Close() })
	conn, isTLS, err := Sniff(raw)
	if !keep() || err != nil {
		raw.Close()
		return
	}
	if isTLS {
		conn = tls.Server(conn, l.certs.Get())
	}
	select {
	case l.conns <- conn:
	case <-l.ctx.Done():
		raw.Close()
	}
}

// Accept waits for a connection that has sent its first byte.
func (l *listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case err := <-l.errs:
		return nil, err
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	}
}

// Close closes the port and the connections that Accept has not returned.
func (l *listener) Close() error {
	l.cancel()
	defer l.group.Wait()
	return l.Listener.Close()
}
