package mux

import (
	"errors"
	"net"
)

// What a connection may send before it has authenticated. The TLS library alone would keep 256 KiB for each stranger.
const (
	maxHandshake = 16 << 10
	// maxCertifiedHandshake has room for a certificate file to which a bundle of CAs was appended.
	maxCertifiedHandshake = 320 << 10
)

var errLongHandshake = errors.New("the handshake is too long")

// budgeted is an accepted connection that reads only so many bytes until it is proven.
type budgeted struct {
	net.Conn
	left   int
	proven bool
}

func newBudgeted(raw net.Conn, own Credentials) *budgeted {
	if own.TLS != nil {
		return &budgeted{Conn: raw, left: maxCertifiedHandshake}
	}
	return &budgeted{Conn: raw, left: maxHandshake}
}

// Read fails once the budget is spent.
func (b *budgeted) Read(p []byte) (int, error) {
	if b.proven {
		return b.Conn.Read(p)
	}
	if b.left == 0 {
		return 0, errLongHandshake
	}
	n, err := b.Conn.Read(p[:min(len(p), b.left)])
	b.left -= n
	return n, err
}
