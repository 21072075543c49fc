package mux

import (
	"errors"
	"net"
)

// maxHandshake bounds what a connection may send before it has authenticated, with room for a long chain of
// certificates. The TLS library alone would keep 256 KiB for each stranger.
const maxHandshake = 16 << 10

var errLongHandshake = errors.New("the handshake is longer than 16 KiB")

// budgeted is an accepted connection that reads at most maxHandshake bytes until it is proven.
type budgeted struct {
	net.Conn
	read   int
	proven bool
}

// Read fails once the budget is spent.
func (b *budgeted) Read(p []byte) (int, error) {
	if b.proven {
		return b.Conn.Read(p)
	}
	if b.read == maxHandshake {
		return 0, errLongHandshake
	}
	n, err := b.Conn.Read(p[:min(len(p), maxHandshake-b.read)])
	b.read += n
	return n, err
}
