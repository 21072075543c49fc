// Package udp has what pushes are made of on the wire: the socket, packets and their
// acknowledgements, and a bound on what goes to addresses that were named by others.
package udp

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

const (
	// socketBuffer is asked for in both directions; the system may give less.
	socketBuffer = 4 << 20
	// sendTimeout bounds one send: a neighbour that does not answer can fill the
	// system's buffer, and others must not wait for it.
	sendTimeout = 20 * time.Millisecond
	// maxAck is the longest acknowledgement that is read.
	maxAck = 2048
)

// Socket sends to both families and reads what comes back. It is safe for concurrent use.
type Socket struct{ conn sockets.UDPConn }

// Open opens a socket at "host:port". Errors name the address.
func Open(address string) (Socket, error) {
	addr, err := net.ResolveUDPAddr("udp", address)
	if err != nil {
		return Socket{}, fmt.Errorf("push address %q: %w", address, err)
	}
	c, err := sockets.ListenUDP("udp", addr)
	if err != nil {
		return Socket{}, fmt.Errorf("open push socket %q: %w", address, err)
	}
	// Smaller buffers work too.
	_ = c.SetWriteBuffer(socketBuffer)
	_ = c.SetReadBuffer(socketBuffer)
	return Socket{c}, nil
}

// Close ends reading and sending.
func (s Socket) Close() error { return s.conn.Close() }

// Addr is where the socket is.
func (s Socket) Addr() net.Addr { return s.conn.LocalAddr() }

// Send gives a packet to the system. It blocks for 40 ms at most.
func (s Socket) Send(b []byte, to netip.AddrPort) error { return send(s.conn, sendTimeout, b, to) }

// datagrams is what send needs of a socket.
type datagrams interface {
	SetWriteDeadline(t time.Time) error
	WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error)
}

// send tries twice, for as long as the limit each: the time of the first may be over before
// the system was asked at all, on a machine that let this goroutine stand still.
func send(c datagrams, limit time.Duration, b []byte, to netip.AddrPort) (err error) {
	for range 2 {
		if err = c.SetWriteDeadline(time.Now().Add(limit)); err != nil {
			return err
		}
		if _, err = c.WriteToUDPAddrPort(b, to); !errors.Is(err, os.ErrDeadlineExceeded) {
			return err
		}
	}
	return err
}

// Read gives each datagram to take until the socket is closed; its bytes are take's until
// it returns. A socket error that is about one peer, as some systems report them, is passed
// over. The error is that of ctx, or of a socket that broke.
func (s Socket) Read(ctx context.Context, take func(b []byte, from netip.AddrPort)) error {
	buffer := make([]byte, maxAck)
	for broken := 0; broken < 1000; {
		n, from, err := s.conn.ReadFromUDPAddrPort(buffer)
		switch {
		case err == nil:
			broken = 0
			take(buffer[:n], netip.AddrPortFrom(from.Addr().Unmap(), from.Port()))
		case ctx.Err() != nil || errors.Is(err, net.ErrClosed):
			return ctx.Err()
		default:
			broken++
		}
	}
	return fmt.Errorf("push socket %s cannot be read any more", s.Addr())
}
