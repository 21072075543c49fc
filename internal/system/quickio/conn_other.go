//go:build !linux

package quickio

import "net"

func wrap(c net.Conn) net.Conn { return c }
