//go:build unix

package fastpath

import (
	"errors"
	"net"
	"syscall"
)

// endCheck returns a function that tells whether the next read of c would find its end. That neither
// blocks nor consumes anything. It is nil if c does not give access to its socket.
func endCheck(c net.Conn) func() bool {
	socket, ok := c.(syscall.Conn)
	if !ok {
		return nil
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return nil
	}
	var ended bool
	peek := func(fd uintptr) {
		var b [1]byte
		n, _, err := syscall.Recvfrom(int(fd), b[:], syscall.MSG_PEEK) // Go's sockets do not block
		ended = n == 0 && err == nil || errors.Is(err, syscall.ECONNRESET)
	}
	return func() bool { return raw.Control(peek) != nil || ended }
}
