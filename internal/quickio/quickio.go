// Package quickio reads and writes TCP sockets without entering the scheduler's state for system calls.
// Go's sockets never block, but a write that lasts over 20 µs loses its processor to another thread, and
// keeps the runtime's monitor thread polling at that rate. Waiting and deadlines stay with package net.
// It starts no goroutines.
package quickio

import "net"

// Wrap returns a TCP connection with cheaper reads and writes on Linux, and any other connection as it is.
// Under the race detector it changes nothing: only package syscall tells it that a write precedes its read.
func Wrap(c net.Conn) net.Conn {
	if raceDetector {
		return c
	}
	return wrap(c)
}
