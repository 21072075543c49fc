// Package quickio reads and writes TCP sockets without entering the scheduler's state for system calls.
// Go's sockets never block, but a write that lasts over 20 µs loses its processor to another thread, and
// keeps the runtime's monitor thread polling at that rate. Waiting and deadlines stay with package net.
// It starts no goroutines.
package quickio

import (
	"net"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

// Listen is sockets.Listen, whose TCP connections have cheaper reads and writes on Linux.
// Under the race detector it changes nothing: only package syscall tells it that a write precedes its read.
func Listen(network, address string) (net.Listener, error) {
	l, err := sockets.Listen(network, address)
	if err != nil || raceDetector {
		return l, err
	}
	return listener{l}, nil
}

type listener struct{ net.Listener }

// Accept is net.Listener.Accept.
func (l listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return wrap(c), nil
}

// Wrap gives a TCP connection the cheaper reads and writes of Listen.
func Wrap(c net.Conn) net.Conn {
	if raceDetector {
		return c
	}
	return wrap(c)
}
