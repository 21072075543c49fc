package transport

import (
	"errors"
	"io"
	"syscall"
)

// pastClosedConnections makes a call that is safe to repeat, and repeats it while it fails on
// connections that the peer has closed.
//
// The pool keeps idle connections to a peer that has restarted. Raft does not repeat the calls of an
// election, so each such connection would cost an election timeout.
func pastClosedConnections(call func() error) error {
	err := call()
	for range MaxPool {
		if !errors.Is(err, io.EOF) && !errors.Is(err, syscall.ECONNRESET) && !errors.Is(err, syscall.EPIPE) && !errors.Is(err, errReassigned) {
			break
		}
		err = call()
	}
	return err
}
