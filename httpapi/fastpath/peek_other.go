//go:build !unix

package fastpath

import "net"

// endCheck is nil: on this system only a read finds the end of a connection.
func endCheck(net.Conn) func() bool { return nil }
