package sockets

import (
	"context"
	"crypto/tls"
	"net"
)

type connKey struct{}

// WithConn is a ConnContext for an http.Server, for EndedInOrder.
func WithConn(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, connKey{}, conn)
}

// EndedInOrder reports whether a client that has left a request has closed its connection. It is false after a reset
// or a timeout, and without WithConn. net/http does not tell these apart, but only a closed connection still takes an empty write.
// The connection's write deadline must not have passed.
func EndedInOrder(ctx context.Context) bool {
	conn, known := ctx.Value(connKey{}).(net.Conn)
	if !known {
		return false
	}
	if secure, isTLS := conn.(*tls.Conn); isTLS {
		conn = secure.NetConn()
	}
	_, err := conn.Write(nil)
	return err == nil
}
